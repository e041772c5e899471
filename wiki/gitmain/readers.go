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
	"github.com/erwik/erwik/storage/table"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/internal/rename"
	"github.com/erwik/erwik/wiki/internal/scoped"
	"github.com/erwik/erwik/wiki/internal/similar"
	"github.com/erwik/erwik/wiki/page"
)

// A push cannot be asked a question, so one that would move text to wider readers is refused.

// maxPairs is up to how many pairs of a deleted and a new page are compared whatever their names.
const maxPairs = 10_000

// content is a page or file that a push deletes or writes, by its shown name.
type content struct {
	name   string
	blob   storage.Hash
	isPage bool
}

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

// deletedBy returns the pages and files that a push deletes, with their last contents.
func deletedBy(c *gitrepo.Change, old storage.Hash, edits []edit) (gone []content, err error) {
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
			gone = append(gone, content{name, last, e.isPage})
		}
	}
	return gone, nil
}

// findMoves returns old and new names. It finds all that moved unchanged, and the pages that were
// edited on their way to wider readers.
func findMoves(c *gitrepo.Change, gone []content, edits []edit, plan *scoped.Plan) (moves []rename.Pair, err error) {
	byBlob, byBase := map[storage.Hash][]content{}, map[string][]content{}
	for _, old := range gone {
		byBlob[old.blob] = append(byBlob[old.blob], old)
		byBase[path.Base(old.name)] = append(byBase[path.Base(old.name)], old)
	}
	for _, e := range edits {
		name, _ := page.ShownPath(e.path)
		if e.from != "" && plan.Widens(shownName(e.from), name) && len(byBlob[e.blob]) == 0 {
			moves = append(moves, rename.Pair{From: shownName(e.from), To: name}) // whatever the text was before the push
		}
		if equal := byBlob[e.blob]; len(equal) > 0 {
			moves = append(moves, rename.Pair{From: closestName(equal, name), To: name})
			continue
		}
		if e.blob.IsZero() || !e.isPage || !e.before.IsZero() {
			continue
		}
		candidates := gone
		if len(gone)*len(edits) > maxPairs {
			candidates = byBase[path.Base(name)]
		}
		origin, err := similarOrigin(c, candidates, content{name, e.blob, true}, plan)
		if err != nil {
			return nil, err
		}
		if origin != "" {
			moves = append(moves, rename.Pair{From: origin, To: name})
		}
	}
	return moves, nil
}

// closestName returns the name that has the longest ending in common with another.
func closestName(all []content, name string) (closest string) {
	longest := -1
	for _, other := range all {
		n := 0
		for n < min(len(name), len(other.name)) && name[len(name)-1-n] == other.name[len(other.name)-1-n] {
			n++
		}
		if n > longest {
			closest, longest = other.name, n
		}
	}
	return closest
}

// similarOrigin returns the page of which a new one is most likely a version, or "". It reads no text unless a
// candidate has narrower readers.
func similarOrigin(c *gitrepo.Change, candidates []content, created content, plan *scoped.Plan) (string, error) {
	widens := false
	for _, old := range candidates {
		widens = widens || old.isPage && plan.Widens(old.name, created.name)
	}
	if !widens {
		return "", nil
	}
	text, err := c.Content(created.blob)
	if err != nil {
		return "", err
	}
	var best []content
	highest := similar.Threshold
	for _, old := range candidates {
		if !old.isPage {
			continue
		}
		before, err := c.Content(old.blob)
		if err != nil {
			return "", err
		}
		switch score := similar.Score(string(before), string(text)); {
		case score > highest:
			best, highest = []content{old}, score
		case score == highest:
			best = append(best, old)
		}
	}
	return closestName(best, created.name), nil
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
func (m *Main) pusher(tip storage.Hash) (route.Identity, error) {
	value, err := m.db.Get([]byte(pusherKey))
	if errors.Is(err, table.ErrNotFound) {
		return route.Identity{}, nil
	}
	if err != nil {
		return route.Identity{}, err
	}
	pack, err := m.cfg.Store.Revision(storage.Hash(value))
	if err != nil || pack.Path != format.PushPath(tip) { // an older release has applied a later push
		return route.Identity{}, err
	}
	return scoped.SenderOf(pack.Commit), nil
}

// pagesOf returns the pages for saving the edits of the push that ends in tip.
func (m *Main) pagesOf(tip storage.Hash) (*page.Service, error) {
	sender, err := m.pusher(tip)
	if err != nil {
		return nil, err
	}
	visible, writable := func(string) bool { return true }, func(string) error { return nil } // the push was checked
	return m.cfg.Pages.Through(scoped.SentBy(m.cfg.Store, sender), visible, writable), nil
}
