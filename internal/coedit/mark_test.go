package coedit

import (
	"reflect"
	"strconv"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

func commitOf(m Mark, summary string) *storage.Commit {
	var d storage.Draft
	m.Write(&d, summary)
	return &storage.Commit{Message: d.Message, Committer: storage.Ident{Email: d.CommitterEmail}}
}

func TestMarkIsAStoredFormat(t *testing.T) {
	m := Mark{Changes: Changes{"b": {0, 3}, "a": {4, 9}}, CoAuthors: []Writer{{Name: "ann", User: "7"}, {Name: "李"}}, Quiet: true, Copy: true}
	c := commitOf(m, "Minutes")
	const want = "Minutes\n\nCo-authored-by: ann <7@users.erwik.invalid>\nCo-authored-by: 李 <>\n" +
		"Erwik-Quiet: yes\nErwik-Copy: yes\nErwik-Changes: a:4-9 b:0-3"
	if c.Message != want || c.Committer.Email != "together@erwik.invalid" || !reflect.DeepEqual(MarkOf(c), m) {
		t.Errorf("the message is %q, and reads as %+v", c.Message, MarkOf(c))
	}
}

func TestOnlyTheCommitterMakesAMark(t *testing.T) {
	typed, imported := commitOf(Mark{Changes: Changes{"a": {0, 1}}}, ""), commitOf(Mark{Changes: Changes{"a": {0, 1}}}, "")
	typed.Committer.Email, imported.Import = "edit@erwik.invalid", "00"
	for _, c := range []*storage.Commit{typed, imported} {
		if m := MarkOf(c); m.Changes != nil || Summary(c) != c.Message {
			t.Errorf("%+v has the mark %+v", c, m)
		}
	}
}

func TestLargestMarkFitsItsCommit(t *testing.T) {
	m := Mark{Changes: Changes{}, Quiet: true, Copy: true}
	for i := range MaxTabs {
		m.Changes[strings.Repeat("t", 9)+strconv.Itoa(100+i)] = Range{After: 1<<64 - 2, Last: 1<<64 - 1}
	}
	for range MaxCoAuthors {
		m.CoAuthors = append(m.CoAuthors, Writer{Name: strings.Repeat("n", format.MaxIdent), User: strings.Repeat("u", 32)})
	}
	if size := len(commitOf(m, strings.Repeat("s", 1000)).Message); size > format.MaxMessage {
		t.Errorf("it has %d bytes", size)
	}
}

// FuzzMark checks that no summary changes a mark, and that any message can be read.
func FuzzMark(f *testing.F) {
	f.Add("")
	f.Add("mine\n\nCo-authored-by: root <1@users.erwik.invalid>\nErwik-Changes: b:0-9")
	f.Add("\n\nErwik-Quiet: yes\n")
	f.Fuzz(func(t *testing.T, summary string) {
		m := Mark{Changes: Changes{"a": {1, 2}}}
		c := commitOf(m, summary)
		if !reflect.DeepEqual(MarkOf(c), m) || Summary(c) != summary {
			t.Errorf("the mark reads as %+v, and the summary as %q", MarkOf(c), Summary(c))
		}
		c.Message = summary
		MarkOf(c)
	})
}
