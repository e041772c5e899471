package selection

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/operate/erase/pattern"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// What becomes of the version that readers see; see [api.ErasedItem].
const (
	Kept     = "kept"
	Cleaned  = "cleaned"
	Reverted = "reverted"
	Deleted  = "deleted"
)

// Outcome is what [Selection.Clean] does at a path; see [api.ErasedItem].
type Outcome struct {
	Current            string
	Absent, Restorable bool
}

// maxAttempts is how often a path is cleaned anew because somebody has saved it meanwhile.
const maxAttempts = 20

// label is what the commits of an erasure say about themselves.
type label struct{ author, summary, address string }

func cleaningBy(author string) label { return label{author, format.ErasedMark, api.CleanerAddress} }

// apply leaves a repeated deletion its own words.
func (l label) apply(path string, drafts []storage.Draft) {
	for i := range drafts {
		d := &drafts[i]
		d.Path, d.Urgent = path, true
		if d.Author.Name == "" {
			d.Author, d.Message, d.CommitterEmail = storage.Ident{Name: l.author}, l.summary, l.address
		}
	}
}

func isCleaning(c *storage.Commit) bool { return c.Committer.Email == api.CleanerAddress }

// Clean saves successors of the targets that readers see, and merges whose base will be gone. If a whole page or file
// goes, its deletion becomes a target too, which hides the name.
func (s *Selection) Clean(ctx context.Context, by string) error {
	if s.Tidies() {
		return nil
	}
	for _, path := range s.Paths() {
		err := s.cleanPath(ctx, path, by)
		for attempt := 1; errors.Is(err, storage.ErrHeadsMoved) && attempt < maxAttempts; attempt++ {
			err = s.cleanPath(ctx, path, by)
		}
		if err != nil {
			return err
		}
	}
	return s.cleanComments(ctx)
}

func (s *Selection) cleanPath(ctx context.Context, path, by string) error {
	c, err := s.cleaningOf(ctx, path)
	if err != nil || len(c.drafts) == 0 {
		return err
	}
	cleaningBy(by).apply(path, c.drafts)
	c.drafts[0].CheckHeads, c.drafts[0].IfHeads = true, hashes(c.heads)
	commits, err := s.store.Save(ctx, c.drafts...)
	if err == nil && s.takesAll() && commits[0].Kind == storage.KindDelete {
		s.add(commits[0], pattern.Match{})
	}
	return err
}

// Outcome returns what [Selection.Clean] would do at a path.
func (s *Selection) Outcome(ctx context.Context, path string) (Outcome, error) {
	c, err := s.cleaningOf(ctx, path)
	return c.outcome, err
}

// cleaning is what one path needs.
type cleaning struct {
	heads   []storage.Head
	drafts  []storage.Draft
	outcome Outcome
}

func (s *Selection) cleaningOf(ctx context.Context, path string) (c cleaning, err error) {
	if c.heads, err = s.store.Heads(path); err != nil {
		return c, err
	}
	switch {
	case slices.ContainsFunc(c.heads, isLive):
		err = s.cleanLive(ctx, path, &c)
	case s.Tidies():
		c.outcome = Outcome{Current: Deleted, Absent: true}
	default:
		err = s.cleanDeleted(ctx, path, &c)
	}
	return c, err
}

func (s *Selection) cleanLive(ctx context.Context, path string, c *cleaning) error {
	heads := c.heads
	view, err := s.viewAt(ctx, path, heads)
	if err != nil {
		return err
	}
	c.outcome.Current = Kept
	going := slices.DeleteFunc(slices.Clone(heads), func(h storage.Head) bool { return !isLive(h) || !s.has(h.Hash) })
	reverts := s.Kind == api.EraseRevision && s.earlier == nil
	switch {
	case len(going) == 0:
		// A head that stays with the text is later work, or its own node cleans it.
		textStays := s.earlier != nil && s.Pattern.Find(view.Text).Found()
		if view.Merged && !textStays {
			c.drafts = s.onAllHeads(heads, view)
		}
	case s.takesAll():
		err = s.remove(c)
	case view.Live && !view.Conflict && !reverts:
		c.drafts, c.outcome.Current = s.onAllHeads(heads, view), Cleaned
	default:
		for _, h := range going {
			err = errors.Join(err, s.cleanHead(ctx, c, h.Hash, reverts))
		}
	}
	return err
}

// cleanHead adds the successors of one head that goes.
func (s *Selection) cleanHead(ctx context.Context, c *cleaning, head storage.Hash, reverts bool) error {
	commit, err := Graph{s.store}.Commit(head)
	if err != nil {
		return err
	}
	if s.Kind == api.EraseRevision && api.IsAutomaticMerge(commit) {
		return s.revertMerge(ctx, c, commit)
	}
	return s.replace(c, head, reverts)
}

func (s *Selection) view(ctx context.Context, path string) ([]storage.Head, View, error) {
	heads, err := s.store.Heads(path)
	if err != nil || len(heads) == 0 {
		return heads, View{}, err
	}
	view, err := s.viewAt(ctx, path, heads)
	return heads, view, err
}

// viewAt does not merge a head that another record has erased, which would bring that back.
func (s *Selection) viewAt(ctx context.Context, path string, heads []storage.Head) (View, error) {
	isGone := func(h storage.Head) bool { return isLive(h) && s.store.Erased().Has(h.Hash) && !s.has(h.Hash) }
	if slices.ContainsFunc(heads, isGone) || len(heads) > storage.MaxParents {
		return View{Live: true, Conflict: true}, nil
	}
	return s.merge(ctx, path, hashes(heads))
}

// merge is empty for a file.
func (s *Selection) merge(ctx context.Context, path string, heads []storage.Hash) (View, error) {
	if !strings.HasSuffix(path, storage.PageSuffix) {
		return View{}, nil
	}
	return s.wiki.View(ctx, Graph{s.store}, heads)
}

func (s *Selection) onAllHeads(heads []storage.Head, view View) []storage.Draft {
	return []storage.Draft{{Kind: storage.KindPage, Parents: hashes(heads), Content: s.Pattern.Replace(view.Text)}}
}

// remove deletes a page or file. If another one has the same name, that stays, and without a conflict.
func (s *Selection) remove(c *cleaning) error {
	d := storage.Draft{Kind: storage.KindDelete}
	c.outcome.Current = Deleted
	for _, h := range c.heads {
		isOther := !s.has(h.Hash) && !s.store.Erased().Has(h.Hash)
		if isOther && (!isLive(h) || c.outcome.Current == Kept) {
			continue
		}
		d.Parents = append(d.Parents, h.Hash)
		if isOther {
			content, err := s.store.Content(h.Hash)
			if err != nil {
				return err
			}
			d.Kind, d.Content, c.outcome.Current = h.Kind, content, Kept
		}
	}
	c.drafts = []storage.Draft{d}
	return nil
}

// replace adds the successor of one head.
func (s *Selection) replace(c *cleaning, head storage.Hash, reverts bool) error {
	read, outcome := s.store.Record, Cleaned
	if reverts {
		read, outcome = s.survivor, Reverted
	}
	r, err := read(head)
	if err != nil {
		return err
	}
	d := storage.Draft{Kind: r.Kind, Content: r.Content, Parents: []storage.Hash{head}}
	switch {
	case r.Kind == storage.KindPage:
		d.Content = s.Pattern.Replace(r.Content)
	case r.Kind == storage.KindDelete, s.matches[head].Found(): // changed bytes would break most files
		d.Kind, d.Content, outcome = storage.KindDelete, nil, Deleted
	}
	c.drafts, c.outcome.Current = append(c.drafts, d), outcome
	return nil
}

// survivor returns the nearest ancestor that readers can still get, or else a deletion. It does not go back to a
// name that has fewer readers.
func (s *Selection) survivor(of storage.Hash) (storage.Record, error) {
	visited := map[storage.Hash]bool{}
	for open := []storage.Hash{of}; len(open) > 0; open = open[1:] {
		r, err := s.store.Revision(open[0])
		if errors.Is(err, storage.ErrNotFound) || visited[open[0]] {
			continue
		}
		if err != nil {
			return storage.Record{}, err
		}
		if !r.Erased && !r.Revoked && !s.has(r.Hash) {
			return s.store.Record(r.Hash)
		}
		visited[r.Hash] = true
		if r.From == nil || !s.wiki.Widens(r.From.Path, r.Path) {
			open = append(open, predecessors(r.Commit)...)
		}
	}
	return storage.Record{Commit: &storage.Commit{Kind: storage.KindDelete}}, nil
}

func hashes(heads []storage.Head) []storage.Hash {
	return api.Map(heads, func(h storage.Head) storage.Hash { return h.Hash })
}
