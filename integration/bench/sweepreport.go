//go:build linux

package main

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"
)

// Costs below these count as these: they are noise, and nobody would notice them.
const (
	leastCallCPU       = 2 * time.Millisecond
	leastCallAllocated = 1e6
)

const shownFirstCalls = 5

// callKind tells how much more a call may cost in a wiki of ten times the size.
type callKind struct {
	name  string
	bound float64
}

func flatKind() callKind     { return callKind{"calls whose answer does not grow", 2} }
func matchesKind() callKind  { return callKind{"calls whose matches grow", 5} }
func wholeKind() callKind    { return callKind{"calls whose job is the whole wiki", 12} }
func sweepKinds() []callKind { return []callKind{flatKind(), matchesKind(), wholeKind()} }

// kindOf looks a call up by its name, and then by its source.
func kindOf(c sweepCall) callKind {
	for _, name := range []string{c.String(), c.source + " *"} {
		if slices.Contains(callsWithMatches(), name) {
			return matchesKind()
		}
		if slices.Contains(callsOfWholeWiki(), name) {
			return wholeKind()
		}
	}
	return flatKind()
}

// sweepMeasure is one cost of a timing, in a unit.
type sweepMeasure struct {
	name, unit string
	of         func(timing) float64
}

func laterMeasures() []sweepMeasure {
	return []sweepMeasure{
		{"CPU", "ms", func(t timing) float64 { return ms(max(t.later.cpu, leastCallCPU)) }},
		{"allocated", "MB", func(t timing) float64 { return max(float64(t.later.allocated), leastCallAllocated) / 1e6 }},
	}
}

func (m sweepMeasure) growth(r sweepResult) float64 { return m.of(r.large) / m.of(r.small) }

// isLaterMet reports whether the later calls meet the target of their kind.
func (r sweepResult) isLaterMet() bool {
	return !slices.ContainsFunc(laterMeasures(), func(m sweepMeasure) bool { return m.growth(r) > kindOf(r.call).bound })
}

// addSweep adds the rows of each kind and measure, and the lists of calls.
func (b sweepBench) addSweep(results []sweepResult) {
	timed := slices.DeleteFunc(slices.Clone(results), func(r sweepResult) bool { return !r.isTimed() })
	for _, kind := range sweepKinds() {
		ofKind := slices.DeleteFunc(slices.Clone(timed), func(r sweepResult) bool { return kindOf(r.call) != kind })
		for _, m := range laterMeasures() {
			b.addWorst(kind, m, ofKind)
		}
	}
	b.addDearestFirst(timed)
	b.add(row{work: "pairs of a call and a user that were timed", figure: float64(len(timed))})
	b.addText(fmt.Sprintf("`~` stands for `/-/api/v1/`, and `*` for any query or arguments.\n\n- **Matches grow** for %s.\n- **The whole wiki** is the job of %s.\n",
		codeList(callsWithMatches()), codeList(callsOfWholeWiki())))
	b.addText("| not timed | reason |\n|---|---|\n" + untimed(results))
}

// addWorst adds the result that grows most, and all others that miss the target.
func (b sweepBench) addWorst(kind callKind, m sweepMeasure, results []sweepResult) {
	slices.SortStableFunc(results, func(x, y sweepResult) int { return cmp.Compare(m.growth(y), m.growth(x)) })
	for i, r := range results {
		if i > 0 && m.growth(r) <= kind.bound {
			return
		}
		work := fmt.Sprintf("%s, %s: `%s`, %s", kind.name, m.name, r.call, r.role)
		b.add(row{work, m.of(r.large), m.unit, "a tenth of the pages", m.of(r.small), atMost(kind.bound)})
	}
}

// addDearestFirst adds the reads whose first call has cost most beyond a later one. They fill an index or a cache.
func (b sweepBench) addDearestFirst(timed []sweepResult) {
	reads := slices.DeleteFunc(slices.Clone(timed), func(r sweepResult) bool { return r.call.isChange || kindOf(r.call) == wholeKind() })
	surplus := func(r sweepResult) time.Duration { return r.large.first.cpu - r.large.later.cpu }
	slices.SortStableFunc(reads, func(x, y sweepResult) int { return cmp.Compare(surplus(y), surplus(x)) })
	for _, r := range reads[:min(len(reads), shownFirstCalls)] {
		work := fmt.Sprintf("first call, CPU: `%s`, %s", r.call, r.role)
		b.add(row{work, ms(r.large.first.cpu), "ms", "a tenth of the pages", ms(r.small.first.cpu), target{}})
	}
}

// untimed returns rows of Markdown with the sources of which no call was timed, by the reason that the operator got.
func untimed(results []sweepResult) string {
	isListed := map[string]bool{}
	for _, r := range results {
		isListed[r.call.source] = isListed[r.call.source] || r.isTimed()
	}
	sources := map[string][]string{}
	for _, r := range results {
		if !isListed[r.call.source] && (r.role == operatorRole || r.call.skip != "") {
			isListed[r.call.source] = true
			reason := r.refusal
			if r.call.skip == "" {
				reason = "refused: `" + strings.NewReplacer("`", "'", "|", "/", "\n", " ").Replace(reason) + "`"
			}
			sources[reason] = append(sources[reason], r.call.source)
		}
	}
	var rows strings.Builder
	for _, reason := range slices.Sorted(maps.Keys(sources)) {
		fmt.Fprintf(&rows, "| %s | %s |\n", codeList(sources[reason]), reason)
	}
	return rows.String()
}

func codeList(names []string) string { return "`" + strings.Join(names, "`, `") + "`" }

// writeCalls writes all results to the file that -calls names.
func (b sweepBench) writeCalls(results []sweepResult) error {
	if b.sweepFile == "" {
		return nil
	}
	head := []string{"call", "user", "target", "refusal"}
	for _, size := range []string{"small", "large"} {
		for _, column := range []string{"first ms", "first MB", "later ms", "later MB", "answer bytes"} {
			head = append(head, size+": "+column)
		}
	}
	records := [][]string{head}
	for _, r := range results {
		record := []string{r.call.String(), r.role, threeDigits(kindOf(r.call).bound), r.refusal}
		for _, t := range []timing{r.small, r.large} {
			for _, c := range []cost{t.first, t.later} {
				record = append(record, threeDigits(ms(c.cpu)), threeDigits(float64(c.allocated)/1e6))
			}
			record = append(record, fmt.Sprint(t.first.answer))
		}
		records = append(records, record)
	}
	var text bytes.Buffer
	err := csv.NewWriter(&text).WriteAll(records)
	return errors.Join(err, os.WriteFile(b.sweepFile, text.Bytes(), 0o644))
}
