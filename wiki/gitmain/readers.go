package gitmain

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/rename"
	"github.com/erwik/erwik/wiki/rename/match"
	"github.com/erwik/erwik/wiki/scoped"
)

// A push cannot be asked a question, so one that would move text to wider readers is refused.

// maxPairs is up to how many pairs of a deleted and a new page are compared whatever their names.
const maxPairs = 10_000

// checkReaders refuses a push that moves a page or file to wider readers. It lets rules follow the folders
// that the push renames.
func (m *Main) checkReaders(ctx context.Context, readers *scoped.Readers, c *gitrepo.Change, old storage.Hash, edits []edit, report func(string)) error {
	plan, err := readers.Plan()
	if err != nil || !plan.HasRules() {
		return err
	}
	gone, err := deletedBy(c, old, edits)
	if err != nil {
		return err
	}
	moves, others, err := findMoves(c, gone, edits, plan)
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
	if errors.Is(err, scoped.ErrChange) { // only now, so that rules have followed the likeliest pairs
		isKnown := func(move rename.Pair) bool { return others[move] != "" && !plan.Widens(others[move], move.To) }
		err = rename.Check(plan, rename.Change{Pairs: slices.DeleteFunc(moves, isKnown)})
	}
	if change, ok := errors.AsType[*scoped.ChangeError](err); ok {
		return fmt.Errorf("%w. If that is intended, do it in the wiki and pull: %s", change, change.Steps(ctx, m.cfg.Pages))
	}
	if err != nil {
		return err
	}
	if copies := plan.Copies(); len(copies) > 0 {
		report("Access rules follow their folders to: " + strings.Join(copies, ", "))
	}
	unpairWidening(edits, plan)
	m.reportKept(edits, plan, report)
	return plan.Save(ctx)
}

// unpairWidening drops the renames that would take a history to wider readers. In a push that passed the check they are
// guesses: the text may as well have come from a page that those readers know.
func unpairWidening(edits []edit, plan *scoped.Plan) {
	for i, e := range edits {
		if e.from != "" && plan.Widens(shownName(e.from), shownName(e.path)) {
			edits[i].from, edits[i].tied = "", true
		}
	}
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
// overwritten pages, and at each of several copies. others has a second source for a move, whose readers know as much of the text.
func findMoves(c *gitrepo.Change, gone []match.File, edits []edit, plan *scoped.Plan) (moves []rename.Pair, others map[rename.Pair]string, err error) {
	others = make(map[rename.Pair]string)
	bySum, byBase := map[string][]match.File{}, map[string][]match.File{}
	for _, old := range gone {
		bySum[old.Sum] = append(bySum[old.Sum], old)
		byBase[path.Base(old.Path)] = append(byBase[path.Base(old.Path)], old)
	}
	for _, e := range edits {
		name := shownName(e.path)
		written := matchFile(c, name, e.blob, e.isPage)
		candidates := bySum[written.Sum]
		isEdited := len(candidates) == 0
		if isEdited && e.isPage && e.before.IsZero() && !e.blob.IsZero() {
			candidates = gone
			if int64(len(gone))*int64(len(edits)) > maxPairs {
				candidates = byBase[path.Base(name)]
			}
			widens := func(old match.File) bool { return old.Text != nil && plan.Widens(old.Path, name) }
			if !slices.ContainsFunc(candidates, widens) {
				candidates = nil // so that no text is read
			}
		}
		saved := shownName(e.from)
		sources, err := match.Sources(candidates, written, saved)
		if err != nil {
			return nil, nil, err
		}
		if isEdited && e.from != "" && !slices.Contains(sources, saved) && plan.Widens(saved, name) {
			moves = append(moves, rename.Pair{From: saved, To: name}) // whatever the text was before the push
			others[moves[len(moves)-1]] = ""
		}
		if len(sources) == 0 {
			continue
		}
		move := rename.Pair{From: sources[0], To: name}
		open := slices.IndexFunc(sources, func(source string) bool { return !plan.Widens(source, name) })
		if open < 0 {
			others[move] = "" // also if another version of the page has one
		} else if _, seen := others[move]; !seen {
			others[move] = sources[open]
		}
		moves = append(moves, move)
	}
	return moves, others, nil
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
func (b *builder) pusher(tip storage.Hash) (authz.Identity, error) {
	packs, err := hashesIn(b.db, pusherKey)
	if err != nil || packs == nil {
		return authz.Identity{}, err
	}
	pack, err := b.cfg.Store.Revision(packs[0])
	if err != nil || pack.Path != format.PushPath(tip) { // the stored key is that of an earlier push
		return authz.Identity{}, err
	}
	return scoped.SenderOf(pack.Commit), nil
}

// pagesOf returns the pages for saving the edits of the push that ends in tip.
func (l *leader) pagesOf(tip storage.Hash) (*page.Service, error) {
	sender, err := l.builder.pusher(tip)
	if err != nil {
		return nil, err
	}
	writable := func(string) error { return nil } // the push was checked
	return l.cfg.Pages.Through(scoped.SentBy(l.cfg.Store, sender), nil, writable), nil
}
