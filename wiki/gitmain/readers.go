package gitmain

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/words"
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

const (
	// maxReported is how many moved files the pusher is told of.
	maxReported = 20
	// lateEditsTime is how long the files of a push wait for its edits, after the pusher has stopped waiting.
	lateEditsTime = time.Hour
)

// checkReaders refuses a push that moves a page or file to wider readers. It lets rules follow the pages and folders
// that the push renames.
func (m *Main) checkReaders(
	ctx context.Context, readers *scoped.Readers, c *gitrepo.Change, old storage.Hash, edits []edit, report func(string),
) (checked rename.Checked, err error) {
	plan, err := readers.Plan()
	if err != nil {
		return checked, err
	}
	gone, err := deletedBy(c, old, edits)
	if err != nil {
		return checked, err
	}
	moves, others, err := findMoves(c, gone, edits, plan)
	if err != nil {
		return checked, err
	}
	deleted := map[string]bool{}
	for _, e := range edits {
		deleted[e.path] = e.blob.IsZero()
	}
	change := rename.Change{Pairs: renamesIn(edits), IsVacated: func(folder string) (bool, error) { return m.isEmptied(folder, deleted) }}
	namesakes, err := findNamesakes(plan, gone, edits, change.IsVacated)
	if err != nil {
		return checked, err
	}
	change.Texts = append(append([]rename.Pair{}, moves...), namesakes...)
	checked, err = rename.Check(plan, change)
	if errors.Is(err, scoped.ErrChange) { // only now, so that rules have followed the likeliest pairs
		isKnown := func(move rename.Pair) bool { return others[move] != "" && !plan.Widens(others[move], move.To) }
		change.Texts = slices.DeleteFunc(change.Texts, isKnown)
		checked, err = rename.Check(plan, change)
	}
	if change, ok := errors.AsType[*scoped.ChangeError](err); ok {
		return checked, fmt.Errorf("%w. If that is intended, do it in the wiki and pull: %s", change, change.Steps(ctx, m.cfg.Pages))
	}
	if err != nil {
		return checked, err
	}
	if copies := plan.Copies(); len(copies) > 0 {
		report("Access rules follow their pages and folders to: " + strings.Join(copies, ", "))
	}
	unpairWidening(edits, plan)
	m.reportKept(edits, plan, report)
	return checked, plan.Save(ctx)
}

// renamesIn returns the renames that the leader will save, in their order.
func renamesIn(edits []edit) (renames []rename.Pair) {
	for _, e := range edits {
		if e.from != "" {
			renames = append(renames, rename.Pair{From: shownName(e.from), To: shownName(e.path)})
		}
	}
	return renames
}

// finishPush lets files and deleted pages follow the edits of a push, which this node has now. For a push that has
// failed, edits is nil, and only the rules that have gone ahead are taken back.
func (m *Main) finishPush(ctx context.Context, by Pusher, checked rename.Checked, edits []edit, report func(string)) {
	if by.Finish == nil {
		return
	}
	arrived := rename.Arrived{Moves: []rename.Checked{checked}}
	for _, e := range edits {
		arrived.Author, _, _ = strings.Cut(e.by.Author, " <")
		if !e.blob.IsZero() {
			arrived.Saved = append(arrived.Saved, shownName(e.path))
		}
	}
	files, err := by.Finish(ctx, arrived)
	if len(files) > 0 {
		report("Files have followed their pages; pull to get that: " + words.List(files[:min(len(files), maxReported)]))
	}
	if err != nil {
		m.log.Warn("files have not followed the pages of a push", "err", err)
		report("warning: files have not followed their pages, and keep their readers: " + err.Error())
	}
}

// finishPushLater is finishPush for a push whose edits this node has not got in time. It waits for them in the background.
func (m *Main) finishPushLater(by Pusher, checked rename.Checked, edits []edit) {
	m.mu.Lock() // Close must not begin to wait in between
	defer m.mu.Unlock()
	if m.ctx.Err() != nil {
		return
	}
	m.wg.Go(func() {
		ctx, cancel := context.WithTimeout(m.ctx, lateEditsTime)
		defer cancel()
		m.await(ctx, m.haveSaved(edits))
		if m.ctx.Err() == nil {
			m.finishPush(m.ctx, by, checked, edits, func(string) {})
		}
	})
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

// isEmptied reports whether all pages and files below a name are among the deleted paths.
func (m *Main) isEmptied(folder string, deleted map[string]bool) (bool, error) {
	stays := func(p storage.PathHeads) bool {
		name, isListed := page.ShownPath(p.Path)
		return isListed && !deleted[p.Path] && m.cfg.Pages.Exists(name)
	}
	for _, list := range []func(prefix, after string, limit int) ([]storage.PathHeads, error){m.cfg.Store.Paths, m.cfg.Store.Files} {
		for after := ""; ; {
			paths, err := list(folder+"/", after, page.MaxList)
			if err != nil || slices.ContainsFunc(paths, stays) {
				return false, err
			}
			if len(paths) == 0 {
				break
			}
			after = paths[len(paths)-1].Path
		}
	}
	return true, nil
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

// findNamesakes returns the moves to wider readers that only their names reveal, since their texts are rewritten: a
// folder is emptied, and a new one has most of its names.
func findNamesakes(plan *scoped.Plan, gone []match.File, edits []edit, isEmptied func(folder string) (bool, error)) (moves []rename.Pair, err error) {
	byBase, sizes := map[string][]string{}, map[string]int{}
	for _, old := range gone {
		byBase[path.Base(old.Path)] = append(byBase[path.Base(old.Path)], old.Path)
		for folder := range authz.Folders(old.Path) {
			sizes[folder]++
		}
	}
	var folders []rename.Pair
	explained, compared := map[rename.Pair][]rename.Pair{}, 0
	for _, e := range edits {
		name := shownName(e.path)
		for _, old := range byBase[path.Base(name)] {
			if compared++; compared > len(edits)+maxPairs || e.blob.IsZero() || !plan.Widens(old, name) {
				continue
			}
			for _, folder := range rename.RenamedFolders(rename.Pair{From: old, To: name}) {
				if explained[folder] == nil {
					folders = append(folders, folder)
				}
				explained[folder] = append(explained[folder], rename.Pair{From: old, To: name})
			}
		}
	}
	for _, folder := range folders {
		isTaken, err := plan.IsOccupied(folder.To)
		if err != nil {
			return nil, err
		}
		if isTaken || 2*len(explained[folder]) < sizes[folder.From] {
			continue
		}
		isVacated, err := isEmptied(folder.From)
		if err != nil {
			return nil, err
		}
		if isVacated {
			moves = append(moves, explained[folder]...)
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
