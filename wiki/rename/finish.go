package rename

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/erwik/erwik/wiki/page"
)

// Arrived is what a push or a synced folder has saved.
type Arrived struct {
	Author string
	Moves  []Checked
	Saved  []string // the pages and files that were written
}

// Finish does for detected moves what [Run] does before its first commit: the files of the pages follow, and so does what
// was deleted below them, and the old names are vacated. New files that only closed pages use go below those pages.
// Call it also if the moves have failed. It returns the new names of the files that it has moved.
func Finish(ctx context.Context, w Wiki, a Arrived) (files []string, err error) {
	defer func() {
		for _, checked := range a.Moves {
			err = errors.Join(err, checked.rules.Vacate(ctx))
		}
	}()
	p := &plan{Request: Request{Author: a.Author}, wiki: w, names: map[string]string{}}
	if p.readers, err = w.Readers.Plan(); err != nil {
		return nil, err
	}
	if len(a.Moves) == 0 && len(p.readers.RuledFolders()) == 0 {
		return nil, nil
	}
	if err := w.Links.Await(ctx); err != nil {
		return nil, err
	}
	if err := p.planAfter(ctx, a); err != nil {
		return nil, err
	}
	if len(p.names) > 0 {
		if err := p.saveFiles(ctx); err != nil {
			return nil, err
		}
	}
	return sortedBare(slices.Collect(maps.Values(p.names))), p.moveDeleted(ctx)
}

// ownersIn returns the pages that have arrived at new names. One that was renamed several times has an entry for each
// old name.
func (p *plan) ownersIn(moves []Checked) (owners []owner) {
	for _, checked := range moves {
		for _, pair := range checked.pairs {
			to := pair.To
			if !p.wiki.Pages.Exists(to) {
				to = string(p.wiki.Pages.RenamedTo(page.Name(to)))
			}
			if !isFile(pair.From) && to != "" && to != pair.From {
				owners = append(owners, owner{from: pair.From, to: to, now: to})
			}
		}
	}
	return owners
}

// planAfter plans all that follows the moves and saves.
func (p *plan) planAfter(ctx context.Context, a Arrived) error {
	owners := p.ownersIn(a.Moves)
	for _, o := range owners {
		if err := p.planOwnFiles(o); err != nil {
			return err
		}
	}
	for _, o := range owners {
		if !p.readers.Widens(o.to, o.from) {
			continue
		}
		if _, err := p.planFilesElsewhere(o); err != nil {
			return err
		}
	}
	if err := p.planPasted(ctx, a.Saved); err != nil {
		return err
	}
	return p.planDeletedAfter(a.Moves, owners)
}

// planDeletedAfter takes along what was deleted in the folders that have moved, and below the pages that have.
func (p *plan) planDeletedAfter(moves []Checked, owners []owner) error {
	var folders []Pair
	for _, checked := range moves {
		folders = append(folders, checked.folders...)
	}
	for _, o := range owners {
		folders = append(folders, Pair{o.from, o.to})
	}
	for _, folder := range folders {
		hasArrived, err := p.readers.IsOccupied(folder.To)
		if err != nil {
			return err
		}
		hasSubpages, err := p.hasSubpages(folder.From)
		if err != nil {
			return err
		}
		if !hasArrived || p.wiki.Pages.Exists(folder.From) && !p.wiki.Pages.Exists(folder.To) {
			continue
		}
		if err := p.planDeleted(folder, !hasSubpages); err != nil {
			return err
		}
	}
	return nil
}
