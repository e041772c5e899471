package selection

import (
	"bytes"
	"context"
	"errors"
	"io"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/operate/erase/pattern"
	"github.com/erwik/erwik/storage"
)

// search adds a revision if its content or its summary has the text.
func (s *Selection) search(r storage.Revision, content []byte) error {
	m, err := s.find(r.Commit, content)
	if errors.Is(err, storage.ErrNotFound) {
		s.Remains.Unread[r.Path] = true
	} else if err != nil {
		return err
	}
	return s.judge(r, m)
}

// judge is search for a content whose first match is known.
func (s *Selection) judge(r storage.Revision, m pattern.Match) error {
	inSummary := s.Pattern.Has(r.Message)
	if inSummary {
		s.Remains.Summaries[r.Path] = true
	}
	if m.Found() || inSummary {
		if err := s.addIfChosen(r, m); err != nil {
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
		if err := s.addAutomaticMerges(path); err != nil {
			return nil, err
		}
		if err := s.noteInherited(path); err != nil {
			return nil, err
		}
	}
	if err := s.noteDuplicates(ctx); err != nil {
		return nil, err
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
	s, err := f.lineage(api.ErasePage, commits)
	if err != nil {
		return nil, err
	}
	if err := s.noteTraces(ctx); err != nil {
		return nil, err
	}
	return s, s.addComments(ctx)
}

// File selects all commits of some files.
func (f Selector) File(ctx context.Context, commits func() ([]storage.Hash, error)) (*Selection, error) {
	s, err := f.lineage(api.EraseFile, commits)
	if err != nil {
		return nil, err
	}
	return s, s.noteDuplicates(ctx)
}

func (f Selector) lineage(kind string, commits func() ([]storage.Hash, error)) (*Selection, error) {
	s := f.begin(kind) // first, so that an edit is either listed or late
	all, err := commits()
	if err != nil {
		return nil, err
	}
	if err := s.Add(all...); err != nil {
		return nil, err
	}
	for _, path := range s.Paths() {
		if err := s.noteNamesakes(path); err != nil {
			return nil, err
		}
	}
	return s, nil
}

func isLive(h storage.Head) bool { return h.Kind != storage.KindDelete }
