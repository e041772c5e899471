package session

import (
	"errors"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/team/together/changeset"
)

// The simulation in node/togethersim tests the rules as a whole.

func insert(l *Log, tab string, seq, version uint64, at int, text string) error {
	change := Change{Tab: tab, Seq: seq, Version: version, Changes: changeset.Set{{From: at, To: at, Insert: text}}}
	return l.Submit(change, coedit.Writer{Name: tab})
}

func TestLateAndRepeatedChanges(t *testing.T) {
	l := Begin("id", coedit.Draft{Text: "one two"})
	err := errors.Join(insert(l, "ann", 1, 0, 0, "zero "), insert(l, "bob", 1, 0, 3, "!"), insert(l, "ann", 1, 0, 0, "zero "))
	if err != nil || l.Text() != "zero one! two" {
		t.Errorf("the text is %q: %v", l.Text(), err)
	}
	if writers := l.Writers(); len(writers) != 2 || writers[0].Name != "ann" {
		t.Errorf("the writers are %v", writers)
	}
}

func TestChangesThatCross(t *testing.T) {
	const text = "40\nb\n\nc\n"
	to45, move := changeset.Set{{From: 1, To: 2, Insert: "5"}}, changeset.Set{{Insert: "b\n"}, {From: 3, To: 5}}
	gap := changeset.Set{{From: 2, To: 5, Insert: "\n"}}
	up, down := append(changeset.Set{{Insert: "b\n"}}, gap...), append(gap, changeset.Set{{From: 8, To: 8, Insert: "b\n"}}...)
	key := func(at int) changeset.Set { return changeset.Set{{From: at, To: at, Insert: "!"}} }
	for title, c := range map[string]struct {
		first, second changeset.Set
		late, dropped bool
		want          string
	}{
		"equal replacements":     {first: to45, second: to45, want: "45\nb\n\nc\n"},
		"the same, and a key":    {first: to45, second: append(to45, key(7)...), want: "45\nb\n\nc!\n"},
		"equal moves":            {first: move, second: move, want: "b\n40\n\nc\n"},
		"opposite moves":         {first: up, second: down, dropped: true, want: "b\n40\n\nc\n"},
		"equal keys":             {first: key(4), second: key(4), want: "40\nb!!\n\nc\n"},
		"different replacements": {first: to45, second: changeset.Set{{To: 2, Insert: "50"}}, dropped: true, want: "45\nb\n\nc\n"},
		"late, in the next line": {first: to45, second: key(4), late: true, dropped: true, want: "45\nb\n\nc\n"},
		"late, in a moved line":  {first: move, second: key(4), late: true, dropped: true, want: "b\n40\n\nc\n"},
		"late, of a moved line":  {first: move, second: move[1:], late: true, dropped: true, want: "b\n40\n\nc\n"},
		"late, in another block": {first: key(4), second: key(7), late: true, want: "40\nb!\n\nc!\n"},
	} {
		l := Begin("id", coedit.Draft{Text: text})
		err := errors.Join(
			l.Submit(Change{Tab: "ann", Seq: 1, Changes: c.first}, coedit.Writer{}),
			l.Submit(Change{Tab: "bob", Seq: 1, Changes: c.second, Late: c.late}, coedit.Writer{}),
		)
		if dropped := l.Seq("bob") == 0; err != nil || l.Text() != c.want || dropped != c.dropped {
			t.Errorf("%s: the text is %q, and the second was dropped: %v: %v", title, l.Text(), dropped, err)
		}
	}
}

func TestLogsOfTwoHostsDiffer(t *testing.T) {
	first := Begin("id", coedit.Draft{})
	start := first.Position()
	second := Restore(first.Snapshot(0))
	if err := errors.Join(insert(first, "ann", 1, 0, 0, "a"), insert(second, "bob", 1, 0, 0, "b")); err != nil {
		t.Fatal(err)
	}
	if _, err := second.Resume("ann", first.Position(), 1); !errors.Is(err, ErrStranded) || !second.Has(start) {
		t.Errorf("the second log continues the first: %v", err)
	}
}

func TestRecentEntriesAreBounded(t *testing.T) {
	l := Begin("id", coedit.Draft{})
	start, long := l.Position(), strings.Repeat("x", 100_000)
	for seq := uint64(1); seq <= 100; seq++ {
		change := Change{Tab: "ann", Seq: seq, Version: seq - 1, Changes: changeset.Set{{To: l.Len(), Insert: long}}}
		if err := l.Submit(change, coedit.Writer{Name: "ann"}); err != nil {
			t.Fatal(err)
		}
	}
	if l.cost > MaxRecent || l.Has(start) || !errors.Is(insert(l, "bob", 1, 0, 0, "late"), ErrStranded) {
		t.Errorf("the log keeps %d bytes", l.cost)
	}
	if copied := Restore(l.Snapshot(300_000)); copied.Position() != l.Position() || len(copied.recent) != 2 {
		t.Errorf("a copy is at %v with %d entries, and the log at %v", copied.Position(), len(copied.recent), l.Position())
	}
}
