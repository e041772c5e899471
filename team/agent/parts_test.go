package agent

import "testing"

func TestQuotedHeadingDisplacesNoSection(t *testing.T) {
	headings := []heading{
		{Text: "[Style](style.md) [![Build](a.svg)](b)", Level: 2, Line: 1},
		{Text: "Backups", Level: 2, Line: 3, nested: true},
		{Text: "Example", Level: 1, Line: 5, nested: true},
		{Text: "Backups", Level: 2, Line: 8},
	}
	for name, want := range map[string][2]int{"Style": {1, 7}, "Backups": {8, 10}, "Example": {5, 7}} {
		from, to, err := sectionOf(headings, 10, name)
		if got := [2]int{from, to}; got != want || err != nil {
			t.Errorf("%s: got the lines %v and %v, want %v", name, got, err, want)
		}
	}
}
