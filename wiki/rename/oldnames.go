package rename

import (
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/page"
)

// This file deals with the revisions that a rename leaves under old names, and so with their readers.

// earlierNames returns the names from before this rename that keep readers whom it shuts out, each with the new name.
func (p *plan) earlierNames() ([]Pair, error) {
	var open []Pair
	for _, pair := range p.narrowed() {
		staying := slices.DeleteFunc(LiveFilesOf(p.wiki, page.Name(pair.From)), func(file string) bool { return p.names[file] != "" })
		for _, name := range append(staying, pair.From) {
			names, err := p.wiki.Pages.OldNames(name)
			if err != nil {
				return nil, err
			}
			for _, old := range names {
				if !authz.Contains(p.from, old) && p.readers.Widens(pair.To, old) {
					open = append(open, Pair{old, pair.To})
				}
			}
		}
	}
	return open, nil
}

// maxHiddenEarlier bounds the rules that one rename spends on earlier names.
const maxHiddenEarlier = 20

// hideEarlier plans rules for the earlier names that nothing else uses, and returns the others.
func (p *plan) hideEarlier(earlier []Pair) (open []Pair, err error) {
	for i, pair := range earlier {
		old := strings.TrimPrefix(pair.From, page.FilesFolder)
		occupied, err := p.wiki.Readers.IsOccupied(old)
		if err != nil {
			return nil, err
		}
		if occupied || i >= maxHiddenEarlier || authz.Contains(old, p.to) {
			open = append(open, pair)
			continue
		}
		if err := p.readers.Hide(pair.From, pair.To); err != nil {
			return nil, err
		}
	}
	return open, nil
}

// hideOld plans that the old names get the rules of the new ones.
func (p *plan) hideOld(attachments map[string]string) error {
	if err := p.checkVacated(); err != nil {
		return err
	}
	err := p.readers.Hide(p.from, p.to)
	for old, renamed := range attachments {
		if err == nil {
			err = p.readers.Hide(old, renamed)
		}
	}
	return err
}

// checkVacated returns an error if a rule for the old name would also hold for pages or files that do not move.
// A page's own files may stay directly below it, as an import puts them: the rule gives them the readers of their page.
func (p *plan) checkVacated() error {
	refusal := &page.EditError{Field: "close_old", Why: "the rule would also close what stays below " + p.from}
	if strings.HasPrefix(p.to, p.from+"/") || p.isFile && p.wiki.Pages.Exists(p.from) {
		return refusal
	}
	below := &plan{wiki: p.wiki, names: map[string]string{}}
	err := below.movedBelow(p.from+"/", p.to+"/")
	if _, tooMany := errors.AsType[*page.EditError](err); tooMany {
		return refusal
	}
	for name := range below.names {
		if p.names[name] == "" && !p.mayCloseInPlace(name) {
			return refusal
		}
	}
	return err
}

// mayCloseInPlace reports whether name is a file directly below the moving page that no other page links to, and that
// would gain no reader by the rule of the page's new name.
func (p *plan) mayCloseInPlace(name string) bool {
	isOwn := !p.isFile && !p.isFolder && path.Dir(name) == page.FilesFolder+p.from
	return isOwn && !p.isLinkedByOthers(name) && !p.readers.Widens(name, p.to)
}
