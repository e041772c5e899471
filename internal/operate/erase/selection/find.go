package selection

import (
	"bytes"
	"context"
	"errors"
	"io"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/operate/erase/pattern"
	"github.com/erwik/erwik/storage"
)

// Text selects the revisions, files and comments that have a text.
func (f Selector) Text(ctx context.Context, p *pattern.Pattern) (*Selection, error) {
	s := f.begin(api.EraseText)
	s.Pattern = p
	if err := s.scan(ctx, storage.Kind.Listed, s.search); err != nil {
		return nil, err
	}
	return s, s.addComments(ctx)
}

// search adds a revision if its content or its summary has the text.
func (s *Selection) search(r storage.Revision, content []byte) error {
	m, err := s.find(r.Commit, content)
	if errors.Is(err, storage.ErrNotFound) {
		s.Remains.Unread[r.Path] = true
	} else if err != nil {
		return err
	}
	inSummary := s.Pattern.Has(r.Message)
	if inSummary {
		s.Remains.Summaries[r.Path] = true
	}
	if m.Found() || inSummary {
		if err := s.addIfLate(r, m); err != nil {
			return err
		}
	}
	if s.ledger.Names(r.Hash) {
		return nil
	}
	if s.Pattern.Has(r.Path) {
		s.Remains.Names[r.Path] = true
	}
	if s.Pattern.Has(r.Author.Name) || s.Pattern.Has(r.Author.Email) {
		s.Remains.Authors[r.Path] = true
	}
	return nil
}

func (s *Selection) find(c *storage.Commit, content []byte) (pattern.Match, error) {
	if c.Kind == storage.KindPage {
		return s.Pattern.Find(content), nil
	}
	text, err := s.open(c, content)
	if err != nil {
		return pattern.Match{}, err
	}
	defer text.Close()
	return s.Pattern.FindIn(text)
}

// open returns the bytes of a commit to which the place of a match refers.
func (s *Selection) open(c *storage.Commit, content []byte) (io.ReadCloser, error) {
	switch c.Kind {
	case storage.KindFile:
		m, err := storage.ParseManifest(content)
		if err != nil {
			return nil, err
		}
		return s.store.OpenFile(m), nil
	case storage.KindRecord:
		content = s.commentTexts(c.Path, content)
	}
	return io.NopCloser(bytes.NewReader(content)), nil
}

// Revisions selects some revisions of the page or file that stands at a path now, and what comments quote of them.
func (f Selector) Revisions(ctx context.Context, path string, commits []storage.Hash) (*Selection, error) {
	s := f.begin(api.EraseRevision)
	if err := s.Add(commits...); err != nil {
		return nil, err
	}
	for _, path := range append(s.Paths(), path) {
		if err := s.noteInherited(path); err != nil {
			return nil, err
		}
	}
	return s, s.addComments(ctx)
}

// predecessors returns the parents of a commit. For a rename it returns the revision that was renamed, since the
// parents belong to whatever had the new name before.
func predecessors(c *storage.Commit) []storage.Hash {
	if c.From != nil && c.Kind != storage.KindDelete {
		return []storage.Hash{c.From.Commit}
	}
	return c.Parents
}

// Page selects all commits of a page, and its comments.
func (f Selector) Page(ctx context.Context, commits func() ([]storage.Hash, error)) (*Selection, error) {
	s := f.begin(api.ErasePage) // first, so that an edit is either listed or late
	all, err := commits()
	if err == nil {
		err = s.Add(all...)
	}
	if err != nil {
		return nil, err
	}
	if err := s.noteTraces(ctx); err != nil {
		return nil, err
	}
	return s, s.addComments(ctx)
}

// File selects all commits at a path, and those of the file before it was moved there.
func (f Selector) File(ctx context.Context, path string) (*Selection, error) {
	s := f.begin(api.EraseFile)
	revisions, err := s.store.Revisions(path)
	if err != nil {
		return nil, err
	}
	var earlier []storage.Hash
	for _, r := range slices.Backward(revisions) {
		s.add(r.Commit, pattern.Match{})
		earlier = append(earlier, predecessors(r.Commit)...)
	}
	if err := s.addUploads(earlier); err != nil {
		return nil, err
	}
	contents, err := s.contentsOf(s.Commits())
	if err != nil {
		return nil, err
	}
	return s, s.scan(ctx, storage.Kind.Listed, func(r storage.Revision, content []byte) error {
		if r.Kind == storage.KindDelete && slices.ContainsFunc(r.Parents, s.has) {
			s.add(r.Commit, pattern.Match{})
		}
		if r.Kind == storage.KindFile && !s.has(r.Hash) && contents.has(content) {
			s.Remains.Copies[r.Path] = true
		}
		return nil
	})
}

// addUploads adds revisions of a file with their ancestors, back to a deletion.
func (s *Selection) addUploads(open []storage.Hash) error {
	for ; len(open) > 0; open = open[1:] {
		c, err := s.store.Commit(open[0])
		if errors.Is(err, storage.ErrNotFound) {
			continue
		}
		if err != nil {
			return err
		}
		if c.Kind == storage.KindFile && !s.has(c.Hash) {
			s.add(c, pattern.Match{})
			open = append(open, predecessors(c)...)
		}
	}
	return nil
}

func isLive(h storage.Head) bool { return h.Kind != storage.KindDelete }
