package ui

import (
	"strings"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/wiki/page"
)

// The pages of a zip are whole without the files that none of them uses. So such a file never makes a download fail or
// ask. If it cannot go into the zip, a note there names it.

// noteFile is the name of that note.
const noteFile = "OMITTED.txt"

// omissions names the files that a zip lacks, by the reason.
type omissions struct {
	absent, conflicts, excess []string
	withPosition              []string // for a visitor
	hasMore                   bool     // there are too many to name
}

// addUnlinked adds files, to which no page of the zip links. If they exceed the limits, it adds none, since an arbitrary
// part would pass for the whole.
func (c *contents) addUnlinked(files []*page.File) {
	c.omitted.hasMore = len(files) > maxFiles
	var ready []*page.File
	size := c.fileBytes
	for _, f := range files[:min(len(files), maxFiles)] {
		switch {
		case f.Shown.Missing > 0:
			c.omitted.absent = append(c.omitted.absent, string(f.Name))
		case f.Conflict:
			c.omitted.conflicts = append(c.omitted.conflicts, string(f.Name))
		default:
			ready = append(ready, f)
			size += f.Shown.Manifest.Size
		}
	}
	if c.omitted.hasMore || len(c.files)+len(ready) > maxFiles || size > maxFileBytes {
		for _, f := range ready {
			c.omitted.excess = append(c.omitted.excess, string(f.Name))
		}
		return
	}
	c.files = append(c.files, ready...)
	c.fileBytes = size
}

// joinAbsent makes both the question before the download and noteFile name all files that this node lacks, linked or
// not. At a node without room they may be most of the files, and will not come later.
func (c *contents) joinAbsent() {
	linked, unlinked := c.gaps.absent, c.omitted.absent
	for _, name := range unlinked {
		c.gaps.absent = append(c.gaps.absent, page.FilesFolder+name)
	}
	for _, name := range linked {
		c.omitted.absent = append(c.omitted.absent, strings.TrimPrefix(name, page.FilesFolder))
	}
}

// unlinkedFiles returns the files below c.top that are not in c.linked. It stops once it has more than maxFiles.
func (c *contents) unlinkedFiles() (files []*page.File, _ error) {
	for after := ""; ; {
		part, next, err := c.wiki.Pages.Files(c.prefix(), after, page.MaxList)
		if err != nil {
			return nil, err
		}
		for _, f := range part {
			if !c.linked[f.Name] {
				files = append(files, f)
			}
		}
		if next == "" || len(files) > maxFiles {
			return files, nil
		}
		after = next
	}
}

// note returns the text of noteFile in the language lang, or "" if nothing is omitted.
func (o omissions) note(lang i18n.Language) string {
	var sections []string
	add := func(reason string, names []string) {
		if len(names) > 0 {
			sections = append(sections, reason+"\n"+strings.Join(names, "\n")+"\n")
		}
	}
	add(lang.T("The export lacks these files, which are missing at this node:"), o.absent)
	add(lang.T("The export lacks these files, which are in conflict:"), o.conflicts)
	add(lang.T("The export lacks these files, which would make it too large:"), o.excess)
	add(lang.T("The export lacks these files, whose GPS position cannot be removed:"), o.withPosition)
	if o.hasMore {
		sections = append(sections, lang.T("And more.")+"\n")
	}
	return strings.Join(sections, "\n")
}
