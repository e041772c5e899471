package selection

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/operate/erase/pattern"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// Undo saves, on each of some commits, what stood before it. Later edits are merged with that like any concurrent ones.
// A repetition saves nothing twice.
type Undo struct {
	// These are paths; see [api.CancelPlan].
	Restored, Merged, Unchanged []string
	Comments                    int

	saved   *Selection // its targets are the new commits
	label   label
	dryRun  bool
	isMeant func(*storage.Commit) bool
	erased  map[storage.Hash]pattern.Match // by this erasure
	others  map[storage.Hash]bool          // what other erasures take
}

// Value returns what a cancellation records.
func (u *Undo) Value() ledger.Value { return u.saved.Value }

func (f Selector) newUndo(e *ledger.Erasure, l label) *Undo {
	u := &Undo{saved: f.begin(e.First().Kind), label: l, erased: map[storage.Hash]pattern.Match{}, others: map[storage.Hash]bool{}}
	for _, other := range f.Ledger.All() {
		for _, r := range other.Valid() {
			for _, t := range r.Targets {
				if other.ID == e.ID {
					u.erased[t.Commit] = t.Match
				} else {
					u.others[t.Commit] = true
				}
			}
		}
	}
	return u
}

func restorationBy(author string, e *ledger.Erasure) label {
	return label{author, "cancelled the erasure " + e.ID, api.RestorerAddress}
}

// IsRestoration reports whether the cancellation of an erasure has saved a commit, or one that this repeats after a rename.
func IsRestoration(c *storage.Commit, e *ledger.Erasure) bool {
	l := restorationBy("", e)
	return c.Kind != storage.KindDelete && c.Committer.Email == l.address && c.Message == l.summary
}

// UndoCleanings gives pages, files and comments back what an erasure has only hidden.
func (f Selector) UndoCleanings(ctx context.Context, e *ledger.Erasure, by string, dryRun bool) (*Undo, error) {
	u := f.newUndo(e, restorationBy(by, e))
	u.dryRun = dryRun
	u.isMeant = func(c *storage.Commit) bool { return isCleaning(c) && (precedes(c, e.First()) || u.isLeftOver(c)) }
	return u, u.run(ctx, slices.Collect(maps.Keys(u.erased)), u.comment)
}

// precedes reports whether a node has saved a commit between its search and its record.
func precedes(c *storage.Commit, r *ledger.Record) bool {
	return c.Log == r.Commit.Log && !r.Seen.Has(c) && c.Sequence < r.Commit.Sequence
}

// isLeftOver reports whether a cleaning is from an attempt that a crash has ended before its record: it is still a head,
// and no other erasure explains it.
func (u *Undo) isLeftOver(c *storage.Commit) bool {
	isOurs := func(h storage.Hash) bool {
		_, erased := u.erased[h]
		return erased && !u.isGone(h)
	}
	heads, err := u.saved.store.Heads(c.Path)
	return err == nil && slices.Contains(hashes(heads), c.Hash) && slices.ContainsFunc(c.Parents, isOurs)
}

// CleanAgain undoes a cancellation that has lost. Comments need nothing: without the restored version, the cleaned one
// is current again.
func (f Selector) CleanAgain(ctx context.Context, e *ledger.Erasure) error {
	u := f.newUndo(e, cleaningBy(e.First().Commit.Author.Name))
	u.isMeant = func(c *storage.Commit) bool { return IsRestoration(c, e) }
	var restored []storage.Hash
	err := f.Store.Scan(ctx, nil, u.isMeant, func(r storage.Revision, _ []byte) error {
		restored = append(restored, r.Hash)
		return nil
	})
	if err != nil {
		return err
	}
	return u.run(ctx, restored, func(context.Context, string) error { return nil })
}

// run works at the paths of some commits.
func (u *Undo) run(ctx context.Context, commits []storage.Hash, comment func(context.Context, string) error) error {
	paths := map[string]bool{}
	for _, h := range commits {
		c, err := u.saved.store.Commit(h)
		if errors.Is(err, storage.ErrNotFound) {
			continue
		}
		if err != nil {
			return err
		}
		paths[c.Path] = true
	}
	for _, path := range slices.Sorted(maps.Keys(paths)) {
		undo := comment
		if format.ListedPath(path) {
			undo = u.pageOrFile
		}
		if err := undo(ctx, path); err != nil {
			return err
		}
	}
	return nil
}

func (u *Undo) isGone(h storage.Hash) bool { return u.others[h] || u.saved.store.Erased().IsStub(h) }

// errGone means that an undo has no content to save, or no place for it.
var errGone = errors.New("deleted or erased since")

func (u *Undo) pageOrFile(ctx context.Context, path string) error {
	revisions, err := u.saved.store.Revisions(path)
	if err != nil {
		return err
	}
	for i, r := range revisions { // readers get hidden commits without their marks
		if !r.Erased {
			continue
		}
		if revisions[i].Commit, err = (Graph{u.saved.store}).Commit(r.Hash); err != nil {
			return err
		}
	}
	for _, r := range slices.Backward(revisions) {
		if !u.isMeant(r.Commit) {
			continue
		}
		err := u.revision(ctx, r, revisions)
		if errors.Is(err, errGone) {
			u.Unchanged = slices.Compact(append(u.Unchanged, path))
		} else if err != nil {
			return err
		}
		if staysDeleted(r.Commit, revisions) { // all its versions come back together
			break
		}
	}
	return nil
}

func (u *Undo) revision(ctx context.Context, r storage.Revision, revisions []storage.Revision) error {
	drafts, m, err := u.before(ctx, r.Commit, revisions)
	if err != nil || len(drafts) == 1 && u.says(r.Commit, drafts[0]) { // it has only saved a merge
		return err
	}
	var commits []*storage.Commit
	for _, later := range revisions {
		isSaved := func(d storage.Draft) bool { return slices.Contains(later.Parents, r.Hash) || u.says(later.Commit, d) }
		if later.Arrival > r.Arrival && later.Committer.Email == u.label.address && slices.ContainsFunc(drafts, isSaved) {
			commits = append(commits, later.Commit)
		}
	}
	if len(commits) == 0 {
		if commits, err = u.saveOn(ctx, r.Commit, drafts, revisions); err != nil {
			return err
		}
	}
	for _, c := range commits {
		if c.Kind != storage.KindDelete {
			u.saved.add(c, m)
		}
	}
	if len(u.Restored) == 0 || u.Restored[len(u.Restored)-1] != r.Path {
		u.Restored = append(u.Restored, r.Path)
	}
	return nil
}

// says reports whether a commit is known to have the content of a draft.
func (u *Undo) says(c *storage.Commit, d storage.Draft) bool {
	r, err := u.saved.store.Record(c.Hash)
	return err == nil && r.Kind == d.Kind && bytes.Equal(r.Content, d.Content)
}

// before returns the versions that a commit has replaced, and where the erased text stands if there is only one.
func (u *Undo) before(ctx context.Context, c *storage.Commit, revisions []storage.Revision) (versions []storage.Draft, m pattern.Match, err error) {
	parents := c.Parents
	if staysDeleted(c, revisions) {
		last, err := u.saved.lastLive(parents)
		if err != nil {
			return nil, m, err
		}
		parents = hashes(last)
	}
	for _, h := range parents {
		r, err := u.saved.store.Record(h)
		if errors.Is(err, storage.ErrNotFound) || err == nil && r.Kind != storage.KindDelete && u.isGone(h) {
			return nil, m, errGone
		}
		if err != nil {
			return nil, m, err
		}
		versions = append(versions, storage.Draft{Kind: r.Kind, Content: r.Content})
	}
	switch len(parents) {
	case 0:
		return nil, m, errGone
	case 1:
		return versions, u.erased[parents[0]], nil
	}
	view, err := u.saved.merge(ctx, c.Path, parents)
	if view.Live && !view.Conflict {
		versions = []storage.Draft{{Kind: storage.KindPage, Content: view.Text}}
	}
	return versions, m, err
}

// saveOn leaves a page deleted if anything but the commit has deleted it.
func (u *Undo) saveOn(ctx context.Context, c *storage.Commit, drafts []storage.Draft, revisions []storage.Revision) ([]*storage.Commit, error) {
	heads, err := u.saved.store.Heads(c.Path)
	if err != nil {
		return nil, err
	}
	for i := range drafts {
		drafts[i].Parents = []storage.Hash{c.Hash}
	}
	if edit, found := editBeside(c, heads, revisions); found && !isCleaning(c) && !u.saved.store.Erased().Has(edit) {
		// Two nodes may clean again, and three heads do not merge across a hidden base. Two equal ones do.
		r, err := u.saved.store.Record(edit)
		if err != nil {
			return nil, err
		}
		drafts = []storage.Draft{{Kind: r.Kind, Content: r.Content, Parents: []storage.Hash{c.Hash, edit}}}
	}
	if c.Kind != storage.KindDelete && !slices.ContainsFunc(heads, isLive) {
		if drafts, err = u.underDeletion(c, heads, drafts); err != nil {
			return nil, err
		}
	}
	if !slices.Equal(drafts[0].Parents, hashes(heads)) {
		u.Merged = slices.Compact(append(u.Merged, c.Path))
	}
	if u.dryRun {
		return nil, nil
	}
	u.label.apply(c.Path, drafts)
	return u.saved.store.Save(ctx, drafts...)
}

// editBeside returns another live head that has grown from the parent of one. revisions has the newest first.
func editBeside(head *storage.Commit, heads []storage.Head, revisions []storage.Revision) (edit storage.Hash, found bool) {
	if !slices.Contains(hashes(heads), head.Hash) || len(head.Parents) != 1 {
		return edit, false
	}
	grown := map[storage.Hash]bool{head.Parents[0]: true}
	for _, r := range slices.Backward(revisions) {
		if r.Committer.Email != head.Committer.Email && slices.ContainsFunc(r.Parents, func(h storage.Hash) bool { return grown[h] }) {
			grown[r.Hash] = true
		}
	}
	for _, h := range heads {
		if grown[h.Hash] && isLive(h) {
			return h.Hash, true
		}
	}
	return edit, false
}

func (u *Undo) underDeletion(c *storage.Commit, heads []storage.Head, drafts []storage.Draft) ([]storage.Draft, error) {
	last, err := u.saved.lastLive(hashes(heads))
	switch {
	case err != nil:
		return nil, err
	case len(last) == 0 && isCleaning(c): // the edit follows a rename by itself, which it cannot from a hidden base
		return drafts, nil
	case slices.Contains(hashes(last), c.Hash):
		return u.saved.keepDeleted(heads, drafts)
	}
	return nil, errGone
}

// comment leaves one alone that was edited or deleted since.
func (u *Undo) comment(ctx context.Context, path string) error {
	versions, err := u.saved.versionsAt(path)
	if err != nil {
		return err
	}
	for _, v := range versions {
		original := slices.IndexFunc(versions, func(o version) bool { return len(v.Replaces) > 0 && o.id == v.Replaces[0] })
		if !u.isMeant(v.commit) || original < 0 {
			continue
		}
		if err := u.version(ctx, v, versions[original], versions); err != nil {
			return err
		}
	}
	return nil
}

func (u *Undo) version(ctx context.Context, cleaned, original version, all []version) error {
	if u.isGone(original.commit.Hash) || bytes.Equal(original.Value, cleaned.Value) {
		return nil
	}
	m := u.erased[original.commit.Hash]
	if next := slices.IndexFunc(all, func(v version) bool { return slices.Contains(v.Replaces, cleaned.id) }); next >= 0 {
		if c := all[next].commit; c.Committer.Email == u.label.address {
			u.saved.add(c, m)
		}
		return nil
	}
	u.Comments++
	if u.dryRun {
		return nil
	}
	c, err := u.saved.saveVersion(ctx, cleaned.commit.Path, cleaned.successor(original.Value), u.label)
	if err == nil {
		u.saved.add(c, m)
	}
	return err
}
