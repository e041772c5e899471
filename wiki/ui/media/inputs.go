package media

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// Inputs are the facts about files that went into a page's HTML.
type Inputs struct {
	files  []shownFile
	absent []*page.FileVersion // pictures whose shape was not known
	cards  []shownCard
}

type shownCard struct {
	name  string // of its file, with page.FilesFolder
	claim string // what it says about who has the file open
}

type shownFile struct {
	name     string       // with page.FilesFolder
	commit   storage.Hash // zero if the file could not be read
	conflict bool
}

// Bytes estimates the memory of the inputs.
func (in Inputs) Bytes() int { return 128*(len(in.files)+len(in.cards)) + 1024*len(in.absent) }

// HasNewRevision reports whether a file of in has changed. It reads the store, so ask only after a commit to one of them.
func (p Presenter) HasNewRevision(in Inputs) bool {
	return slices.ContainsFunc(in.files, func(f shownFile) bool { return shownAs(f.name, p.current(f.name)) != f })
}

// HasNewState reports whether a picture of in has arrived at this node, or somebody has opened or closed the file of a card.
// No commit tells of either, so ask at each use. It reads no store for a page whose pictures were all here.
func (p Presenter) HasNewState(in Inputs) bool {
	hasArrived := func(v *page.FileVersion) bool {
		_, isKnown := p.Shapes.Shape(v)
		return isKnown
	}
	hasOtherClaim := func(card shownCard) bool { return p.claimText(card.name) != card.claim }
	return slices.ContainsFunc(in.absent, hasArrived) || slices.ContainsFunc(in.cards, hasOtherClaim)
}

// current returns the file to which an address leads, also after a rename. It has no shown revision if it cannot be
// read. The page is then shown with a plain picture or link, whose own request reports the error.
func (p Presenter) current(name string) page.File {
	if f := p.read(name); f.Shown != nil {
		return f
	}
	if renamed := p.Files.RenamedTo(page.Name(name)); renamed != "" {
		return p.read(string(renamed))
	}
	return page.File{}
}

func (p Presenter) read(name string) page.File {
	f, err := p.Files.File(page.FileName(strings.TrimPrefix(name, page.FilesFolder)))
	if err != nil {
		return page.File{}
	}
	return *f
}

// shownAs returns what a page's HTML depends on if name leads to the file f.
func shownAs(name string, f page.File) shownFile {
	if f.Shown == nil {
		return shownFile{name: name}
	}
	return shownFile{name: name, commit: f.Shown.Hash, conflict: f.Conflict}
}
