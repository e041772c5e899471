package docsearch

import (
	"context"
	"errors"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/api/filesearch"
	"github.com/erwik/erwik/internal/lib/doctext"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/search"
)

// Find implements [filesearch.Finder]. A damaged index is no error: its documents count as unread until it is rebuilt.
func (s *Service) Find(ctx context.Context, q filesearch.Query, mayRead func(name string) bool) (api.FileHits, error) {
	if _, err := s.list.refresh(); err != nil {
		return api.FileHits{}, err
	}
	from := &source{Service: s, mayRead: mayRead}
	defer from.close()
	found := api.FileHits{
		List:   api.ListOf([]api.FileHit{}, ""),
		Unread: s.list.countUnsettled(from.isReadable), Truncated: s.list.countTruncated(from.isReadable),
	}
	index := s.index.Load()
	if index == nil {
		return found, nil
	}
	answer, err := index.Search(ctx, q, from)
	if err != nil && (ctx.Err() != nil || errors.Is(err, search.ErrTooLong)) {
		return api.FileHits{}, err
	}
	if err != nil {
		s.distrust(index, err)
		found.Unread = s.list.countUnsettled(from.isReadable)
		return found, nil
	}
	var hits []api.FileHit
	for _, m := range answer.Matches {
		if d := s.list.withKey(m.Key); d != nil {
			hits = append(hits, from.hitOf(d, m))
		}
	}
	next := ""
	if q.Skip+q.Limit < min(answer.Total, search.MaxFound) {
		next = strconv.Itoa(q.Skip + q.Limit)
	}
	found.List, found.Total, found.Guesses = api.ListOf(hits, next), answer.Total, answer.Guesses
	return found, nil
}

// distrust has the worker rebuild an index that has failed, unless it was only closed under the query.
func (s *Service) distrust(index *openIndex, failure error) {
	if s.index.Load() != index || index.isBroken.Swap(true) {
		return
	}
	s.cfg.Logger.Warn("the index of documents is damaged, and is rebuilt", "err", failure)
	s.list.reopenAll()
	s.wake.Notify()
}

// readAgain gives d back to the worker, because its text on the shelf is lost or damaged.
func (s *Service) readAgain(d *document) {
	s.list.reopen(d)
	s.wake.Notify()
}

// source implements [filesearch.Source] for one query. It keeps the result open that it has used last.
type source struct {
	*Service
	mayRead func(name string) bool
	last    *document
	result  *result // of last; nil if it is lost
}

func (s *source) isReadable(d *document) bool { return s.mayRead(d.name.Shown()) }

func (s *source) Shows(key string) bool {
	d := s.list.withKey(key)
	return d != nil && s.isReadable(d)
}

func (s *source) Passage(key string, number int) string {
	d := s.list.withKey(key)
	if d == nil || !s.open(d) {
		return ""
	}
	passage, err := s.result.entry(firstPassageEntry + number)
	if err != nil {
		s.readAgain(d)
		return ""
	}
	return passage
}

// open sets s.result to that of d, and reports whether there is one.
func (s *source) open(d *document) bool {
	if d != s.last {
		s.close()
		opened, err := s.shelf.open(d.content)
		if err != nil {
			s.readAgain(d)
		}
		s.last, s.result = d, opened
	}
	return s.result != nil
}

func (s *source) close() {
	if s.result != nil {
		s.result.close()
	}
}

func (s *source) hitOf(d *document, m filesearch.Match) api.FileHit {
	hit := api.FileHit{Path: string(d.name), URL: markdown.URL(d.name.Shown()), Snippet: m.Snippet, Lacks: m.Lacks}
	if d.format == doctext.PDF && s.open(d) && m.Passage < len(s.result.Parts) {
		hit.PDFPage = s.result.Parts[m.Passage] + 1
		hit.URL += "#page=" + strconv.Itoa(hit.PDFPage)
	}
	return hit
}

// StateOf implements [filesearch.Finder].
func (s *Service) StateOf(path string) (filesearch.State, error) {
	if _, err := s.list.refresh(); err != nil {
		return filesearch.State{}, err
	}
	d, state := s.list.at(path)
	if d == nil || state.Waiting {
		return state, nil
	}
	from := &source{Service: s}
	defer from.close()
	if !from.open(d) {
		return filesearch.State{Waiting: true}, nil
	}
	return filesearch.State{Failure: from.result.Failure, Truncated: from.result.Truncated}, nil
}

// TextOf returns the visible and the hidden text of the document at path, if commit is its current version and has
// been read. isWhole is false if that version may say more.
func (s *Service) TextOf(path string, commit storage.Hash) (text string, isWhole bool) {
	if _, err := s.list.refresh(); err != nil {
		return "", false
	}
	d := s.list.withKey(keyOf(path, commit))
	if d == nil {
		return "", false
	}
	r, err := s.shelf.load(d.content)
	if err != nil {
		s.readAgain(d)
		return "", false
	}
	return strings.Join(append(r.passages, r.hidden), ""), r.Failure == "" && !r.Truncated
}
