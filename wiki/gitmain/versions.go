package gitmain

import (
	"cmp"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// This file saves the renames of pages that have several heads. A clone has only one text of such a page.
// In a list of edits, the deletion of a rename stands directly behind the new page.

// onMain returns a page with the heads that main contains.
func (l *leader) onMain(path string) (*page.Page, error) {
	heads, err := l.builder.headsOf(path)
	if err != nil {
		return nil, err
	}
	name, _ := page.NameOfPath(path)
	return l.cfg.Pages.PageAt(l.ctx, name, heads)
}

// originOf returns the revision that a renamed page is made from, or nil. source is the commit of the push that has
// last edited it under the old name, if there is one.
func (l *leader) originOf(deletion edit, source string) (*page.Origin, error) {
	name := page.Name(shownName(deletion.path))
	if source != "" {
		return &page.Origin{Name: name, Source: source}, nil
	}
	heads, err := l.builder.headsOf(deletion.path)
	if err != nil || len(heads) == 0 {
		return nil, err
	}
	if len(heads) == 1 {
		return &page.Origin{Name: name, Commit: heads[0].Hash}, nil
	}
	if !deletion.isPage { // it has several versions
		return nil, nil
	}
	p, err := l.onMain(deletion.path)
	if err != nil || deletion.keepOthers && p.Conflict && deletion.others == nil { // its versions cannot move
		return nil, err
	}
	return &page.Origin{Name: name, Commit: cmp.Or(p.TextCommit(), p.Latest).Hash}, nil
}

// moveOtherVersions copies the versions that a clone lacks to the last names of the pages in conflict that a push renames.
// It sets edit.others.
//
// The copies come first, so that no version is out of sight if the leader stops. The next one may repeat them, but
// equal texts are one version.
func (l *leader) moveOtherVersions(edits []edit) error {
	isGone := map[string]bool{} // the page that main has there
	for i, e := range edits {
		if e.from == "" || isGone[e.from] {
			isGone[e.path] = isGone[e.path] || e.blob.IsZero()
			continue
		}
		if deletion := &edits[i+1]; deletion.keepOthers || e.keepOthers {
			if err := l.copyOtherVersions(deletion, lastName(edits[i:])); err != nil {
				return err
			}
		}
	}
	return nil
}

// lastName returns the name that the page of the first edit has after all of them.
func lastName(edits []edit) page.Name {
	path := edits[0].path
	for _, e := range edits[1:] {
		if e.from == path {
			path = e.path
		} else if e.path == path && e.blob.IsZero() {
			break
		}
	}
	name, _ := page.NameOfPath(path)
	return name
}

func (l *leader) copyOtherVersions(deletion *edit, to page.Name) error {
	_, isSaved, err := l.cfg.Store.Imported(deletion.commit.String(), deletion.path)
	if err != nil || isSaved {
		return err
	}
	p, err := l.onMain(deletion.path)
	if err != nil || !p.Conflict {
		return err
	}
	shown := p.TextCommit().Hash
	copies, err := l.cfg.Pages.OtherVersions(p, shown, to)
	if err == nil && len(copies) > 0 {
		_, err = l.cfg.Store.Save(l.ctx, copies...)
	}
	if err != nil { // the push is accepted, and must not hold up main. If the store fails, so does the next save
		l.log.Warn("other versions of a renamed page stay under its old name", "page", string(p.Name), "err", err)
		return nil
	}
	deletion.keepOthers = true
	deletion.others = slices.DeleteFunc(slices.Clone(p.Heads), func(h storage.Hash) bool { return h == shown })
	return nil
}
