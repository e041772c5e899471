package catalog

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/erwik/erwik/wiki/markdown"
)

func TestPagesByBeginningOfMention(t *testing.T) {
	long := strings.Repeat("李", maxMentionKey)
	x := newTaskIndex()
	for page, prose := range map[string]string{"A": "@Ann, @bob", "B": "请@ａｎｎ写", "C": "@" + long, "D": "@kim@example.org", "E": "@bob"} {
		x.Add(page, []markdown.Task{{Prose: prose}})
	}
	x.Remove("E", []markdown.Task{{Prose: "@bob"}})
	for name, want := range map[string]string{"ann": "AB", "bob": "A", long: "C", "kim@example.org": "D", "anna": "", "": "ABCD"} {
		if have := strings.Join(x.Pages([]string{name}), ""); have != want {
			t.Errorf("%q is in %q, want %q", name, have, want)
		}
	}
}

func TestAssignedIsBounded(t *testing.T) {
	kept := assignedTasks(slices.Repeat([]markdown.Task{{Prose: "@ann", Text: strings.Repeat("李", maxTaskText)}}, maxTasks+1))
	if text := kept[0].Text; len(kept) != maxTasks || len(text) > maxTaskText+len("…") || !utf8.ValidString(text) {
		t.Errorf("%d tasks like %q", len(kept), text)
	}
}
