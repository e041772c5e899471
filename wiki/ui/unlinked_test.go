package ui

import (
	"testing"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

func TestUnlinkedFilesAreAddedOrNamed(t *testing.T) {
	file := func(name page.FileName, size int64) *page.File {
		return &page.File{Name: name, Shown: &page.FileVersion{Manifest: &storage.Manifest{Size: size}}}
	}
	small, absent, forked := file("small", 1), file("absent", 1), file("forked", 1)
	absent.Shown.Missing = 1
	forked.Conflict = true
	const tooLarge = "The export lacks these files, which would make it too large:\nsmall\nother\n"
	for name, test := range map[string]struct {
		linked int
		second *page.File
		added  int
		note   string
	}{
		"at the limits":  {maxFiles - 2, file("other", maxFileBytes-1), 2, ""},
		"too many bytes": {1, file("other", maxFileBytes), 0, tooLarge},
		"too many files": {maxFiles - 1, file("other", 1), 0, tooLarge},
		"absent":         {1, absent, 1, "The export lacks these files, which are missing at this node:\nabsent\n"},
		"conflict":       {1, forked, 1, "The export lacks these files, which are in conflict:\nforked\n"},
	} {
		c := &contents{files: make([]*page.File, test.linked)}
		c.addUnlinked([]*page.File{small, test.second})
		added, note := len(c.files)-test.linked, c.omitted.note(i18n.English)
		if added != test.added || note != test.note {
			t.Errorf("%s: got %d files and the note %q, want %d and %q", name, added, note, test.added, test.note)
		}
	}
}
