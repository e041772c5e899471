package selection

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/operate/erase/pattern"
	"github.com/erwik/erwik/storage"
)

// Query is a text to erase, with what the admin leaves out.
type Query struct {
	Text    string
	Options pattern.Options
	Except  Exceptions
}

// Exceptions keep a text, and so do the comments on them.
type Exceptions struct {
	Paths   []string              // a folder ends with a slash
	Commits map[storage.Hash]bool // of those pages and files, also under earlier names
}

func (x Exceptions) cover(path string, commit storage.Hash) bool {
	return x.Commits[commit] || slices.ContainsFunc(x.Paths, func(p string) bool {
		return p == path || strings.HasSuffix(p, "/") && strings.HasPrefix(path, p)
	})
}

// Text selects the revisions, files and comments that have a text. Its errors include those of [pattern.New].
func (f Selector) Text(ctx context.Context, q Query) (*Selection, error) {
	p, err := pattern.New(q.Text)
	if err != nil {
		return nil, err
	}
	s := f.begin(api.EraseText)
	s.Pattern, s.phrase, s.except = p.With(q.Options), q.Text, q.Except
	s.Choices = ledger.Choices{Options: q.Options, Except: len(q.Except.Paths) > 0}
	s.Survey.options = q.Options
	candidates, indexed := s.wiki.Search(ctx, q.Text)
	err = s.scan(ctx, storage.Kind.Listed, func(r storage.Revision, content []byte) error {
		if r.Kind == storage.KindPage && r.Arrival > indexed {
			candidates[r.Path] = true
		}
		return s.surveyRevision(r, content)
	})
	if err != nil {
		return nil, err
	}
	if err := s.noteFound(ctx, candidates); err != nil {
		return nil, err
	}
	return s, s.addComments(ctx)
}

// Phrase returns the text to erase as the admin has given it, or "" for another kind of erasure.
func (s *Selection) Phrase() string { return s.phrase }

// surveyRevision notes all matches, and adds the revision unless they are left out.
func (s *Selection) surveyRevision(r storage.Revision, content []byte) error {
	at := place{path: r.Path, excepted: s.except.cover(r.Path, r.Hash)}
	inSummary := at
	inSummary.summary = true
	s.Pattern.Occurrences([]byte(r.Message), func(o pattern.Occurrence) { s.Survey.note(inSummary, o) })
	found := false
	err := s.occurrences(r.Commit, content, func(o pattern.Occurrence, inBinary bool) {
		found, at.binary = true, inBinary
		s.Survey.note(at, o)
	})
	if errors.Is(err, storage.ErrNotFound) {
		s.Remains.Unread[r.Path] = true
	} else if err != nil {
		return err
	}
	switch {
	case at.excepted:
		return nil
	case found:
		return s.search(r, content)
	}
	return s.judge(r, pattern.Match{})
}

func (s *Selection) occurrences(c *storage.Commit, content []byte, visit func(o pattern.Occurrence, inBinary bool)) error {
	if c.Kind != storage.KindFile {
		s.Pattern.Occurrences(content, func(o pattern.Occurrence) { visit(o, false) })
		return nil
	}
	file, err := s.open(c, content)
	if err != nil {
		return err
	}
	defer file.Close()
	return s.Pattern.OccurrencesIn(file, visit)
}

// noteFound notes the pages in which search will still find the text, because it ignores case, accents and markup.
func (s *Selection) noteFound(ctx context.Context, candidates map[string]bool) error {
	for path := range candidates {
		_, view, err := s.view(ctx, path)
		if err != nil {
			return err
		}
		if !s.except.cover(path, storage.Hash{}) && s.wiki.HasPhrase(ctx, s.Pattern.Replace(view.Text), s.phrase) {
			s.Remains.Found[path] = true
		}
	}
	return ctx.Err()
}
