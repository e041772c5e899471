package gitmain

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/internal/match"
	"github.com/erwik/erwik/wiki/internal/rename"
	"github.com/erwik/erwik/wiki/internal/scoped"
	"github.com/erwik/erwik/wiki/page"
)

// A push cannot be asked a question, so one that would move text to wider readers is refused.

// maxPairs is up to how many pairs of a deleted and a new page are compared whatever their names.
const maxPairs = 10_000

// checkReaders refuses a push that moves a page or file to wider readers. It lets rules follow the folders
// that the push renames.
func (m *Main) checkReaders(ctx context.Context, c *gitrepo.Change, old storage.Hash, edits []edit, report func(string)) error {
	readers := scoped.FromContext(ctx)
	plan, err := readers.Plan()
	if err != nil || !plan.HasRules() {
		return err
	}
	gone, err := deletedBy(c, old, edits)
	if err != nil {
		return err
	}
	moves, err := findMoves(c, gone, edits, plan)
	if err != nil {
		return err
	}
	deleted := map[string]bool{}
	for _, e := range edits {
		deleted[e.path] = e.blob.IsZero()
	}
	err = rename.Check(plan, rename.Change{
		Pairs:     moves,
		IsVacated: func(folder string) (bool, error) { return m.isEmptied(folder, deleted) },
	})
	if change, ok := errors.AsType[*scoped.ChangeError](err); ok {
		return fmt.Errorf("%w. If that is intended, do it in the wiki and pull: %s", change, change.Command())
	}
	if err != nil {
		return err
	}
	if copies := plan.Copies(); len(copies) > 0 {
		report("Access rules follow their folders to: " + strings.Join(copies, ", "))
	}
	m.reportKept(edits, plan, report)
	return plan.Save(ctx)
}

// isEmptied reports whether all pages of a folder are among the deleted paths.
func (m *Main) isEmptied(folder string, deleted map[string]bool) (bool, error) {
	for after := ""; ; {
		pages, next, err := m.cfg.Pages.Pages(folder+"/", after, page.MaxList)
		stays := slices.ContainsFunc(pages, func(p page.Listed) bool { return !deleted[p.Name.Path()] })
		if err != nil || stays || next == "" {
			return !stays, err
		}
		after = next
	}
}

// deletedBy returns the pages and files that a push deletes, by their shown names, with their last contents.
func deletedBy(c *gitrepo.Change, old storage.Hash, edits []edit) (gone []match.File, err error) {
	for _, e := range edits {
		if !e.blob.IsZero() {
			continue
		}
		name, _ := page.ShownPath(e.path)
		last := e.before
		if file, isFile := page.FileOfPath(e.path); isFile {
			last, err = c.BlobAt(old, file.Disk())
		} else if last.IsZero() { // a merge has deleted it
			last, err = c.BlobAt(old, page.Name(name).File())
		}
		if err != nil {
			return nil, err
		}
		if !last.IsZero() {
			gone = append(gone, matchFile(c, name, last, e.isPage))
		}
	}
	return gone, nil
}

// findMoves returns old and new names. It finds all that moved unchanged, and the pages that were edited on their way to
// wider readers. Text can get there without a rename, so it looks further than renameFinder: across commits, at files, at
// overwritten pages, and at each of several copies.
func findMoves(c *gitrepo.Change, gone []match.File, edits []edit, plan *scoped.Plan) (moves []rename.Pair, err error) {
	bySum, byBase := map[string][]match.File{}, map[string][]match.File{}
	for _, old := range gone {
		bySum[old.Sum] = append(bySum[old.Sum], old)
		byBase[path.Base(old.Path)] = append(byBase[path.Base(old.Path)], old)
	}
	for _, e := range edits {
		name := shownName(e.path)
		written := matchFile(c, name, e.blob, e.isPage)
		candidates := bySum[written.Sum]
		if e.from != "" && plan.Widens(shownName(e.from), name) { // its history goes along, whatever the text is
			moves = append(moves, rename.Pair{From: shownName(e.from), To: name})
		}
		if len(candidates) == 0 && e.isPage && e.before.IsZero() && !e.blob.IsZero() {
			candidates = gone
			if len(gone)*len(edits) > maxPairs {
				candidates = byBase[path.Base(name)]
			}
			widens := func(old match.File) bool { return old.Text != nil && plan.Widens(old.Path, name) }
			if !slices.ContainsFunc(candidates, widens) {
				continue // without reading any text
			}
		}
		origins, err := match.Origins(candidates, written)
		if err != nil {
			return nil, err
		}
		if len(origins) > 0 { // in a tie, the readers of any one know as much of the text; that which is saved goes first
			saved := max(slices.Index(origins, shownName(e.from)), 0)
			moves = append(moves, rename.Pair{From: origins[saved], To: name})
		}
	}
	return moves, nil
}

// reportKept names the edits that will not follow their pages, which the wiki has renamed meanwhile.
func (m *Main) reportKept(edits []edit, plan *scoped.Plan, report func(string)) {
	for _, e := range edits {
		name, isPage := page.NameOfPath(e.path)
		if !isPage || e.before.IsZero() || e.blob.IsZero() {
			continue
		}
		to := m.cfg.Pages.RenamedTo(name)
		if change, ok := errors.AsType[*scoped.ChangeError](plan.Check(string(name), string(to))); ok && to != "" {
			report("Note: " + change.Kept() + ".")
		}
	}
}

// pusherKey holds the commit with the pack of the last push.
const pusherKey = "U"

// pusher returns the logged-in user who pushed the tip of main. It is zero if there is none.
func (b *builder) pusher(tip storage.Hash) (route.Identity, error) {
	packs, err := hashesIn(b.db, pusherKey)
	if err != nil || packs == nil {
		return route.Identity{}, err
	}
	pack, err := b.cfg.Store.Revision(packs[0])
	if err != nil || pack.Path != format.PushPath(tip) { // an older release has applied a later push
		return route.Identity{}, err
	}
	return scoped.SenderOf(pack.Commit), nil
}

// pagesOf returns the pages for saving the edits of the push that ends in tip.
func (l *leader) pagesOf(tip storage.Hash) (*page.Service, error) {
	sender, err := l.builder.pusher(tip)
	if err != nil {
		return nil, err
	}
	visible, writable := func(string) bool { return true }, func(string) error { return nil } // the push was checked
	return l.cfg.Pages.Through(scoped.SentBy(l.cfg.Store, sender), visible, writable), nil
}
