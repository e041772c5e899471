//go:build linux

package main

import (
	"strings"
	"testing"
)

func TestRowsShowTheirTargetOrGuard(t *testing.T) {
	for _, c := range []struct {
		row    row
		want   string
		missed int
	}{
		{row{"plain", 5, "s", "", 0, target{}}, "5 s |  |  | ", 0},
		{row{"bound", 5, "s", "", 0, atMost(5)}, "5 s |  |  | target: ≤ 5 s", 0},
		{row{"ratio", 5, "/s", "git", 10, atLeast(1)}, "5 /s | git: 10 /s | 0.5 | target: ≥ 1, **missed**", 1},
		{rates{90, 100, 900}.row("a tenth slower", "git"), "90 /s | git: 900 /s | 0.1 | guard: ≥ 0.9 × OLD (100 /s), is 0.9", 0},
		{rates{89, 100, 1}.row("slower", "git"), "89 /s | git: 1 /s | 89 | guard: ≥ 0.9 × OLD (100 /s), is 0.89, **failed**", 1},
		{rates{5, 0, 5}.row("no release", "git"), "5 /s | git: 5 /s | 1 | guard: ≥ 0.9 × OLD (0 /s), is +Inf, **failed**", 1},
		{row{"no peer", 0.5, "", "", 0, rateGuard(0.4)}, "0.5 |  |  | guard: ≥ 0.9 × OLD (0.4), is 1.25", 0},
		{guardedCost("a tenth dearer", 11, 10, "ms"), "11 ms | OLD: 10 ms | 1.1 | guard: ≤ 1.1", 0},
		{guardedCost("dearer", 11.1, 10, "ms"), "11.1 ms | OLD: 10 ms | 1.11 | guard: ≤ 1.1, **failed**", 1},
		{guardedCost("aimed", 10, 10, "ms").inPlaceOf("≤ 5 ms"), "10 ms | OLD: 10 ms | 1 | guard: ≤ 1.1; aim: ≤ 5 ms", 0},
		{row{"fixed", 6, "s", "", 0, atMost(5).inPlaceOf("≤ 3 s")}, "6 s |  |  | guard: ≤ 5 s, **failed**; aim: ≤ 3 s", 1},
		{guardedCost("no figure", 0, 10, "ms"), "0 ms | OLD: 10 ms | 0 | guard: ≤ 1.1, **failed**", 1},
	} {
		var b bench
		b.add(c.row)
		want := "| " + c.row.work + " | " + strings.ReplaceAll(c.want, "OLD", lastRelease) + " |\n"
		if got := b.rows.String(); got != want || b.missed != c.missed {
			t.Errorf("got %q and %d missed, want %q and %d", got, b.missed, want, c.missed)
		}
	}
}

func TestReportHasEachRowOnce(t *testing.T) {
	b := bench{part: "saves", rounds: 3}
	b.add(rates{1, 2, 3}.row("saves at concurrency 32", "limit"))
	b.add(rates{2, 2, 3}.row("saves at concurrency 128", "limit"))
	b.endSection(part{name: "saves"}, false)
	head, section, _ := strings.Cut(b.report(), "## saves")
	if !strings.Contains(head, "**failed** | [saves](#saves) |") || strings.Contains(head, "%!") {
		t.Errorf("the head is:\n%s", head)
	}
	if !strings.Contains(section, "concurrency 128") || strings.Contains(section, "concurrency 32") {
		t.Errorf("the section is:\n%s", section)
	}
}
