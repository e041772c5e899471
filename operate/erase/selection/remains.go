package selection

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
	"unicode"

	"github.com/erwik/erwik/operate/erase/pattern"
	"github.com/erwik/erwik/storage"
)

// This file finds what an erasure leaves, so that the preview can warn of it. It erases none of that.

// minSample is the length in bytes from which a line tells a copy of its page.
const minSample = 12

// Remains holds sets of paths.
type Remains struct {
	Names     map[string]bool           // that have the text
	Authors   map[string]bool           // with revisions whose author's name has it
	Summaries map[string]bool           // with revisions whose summary has it
	Unread    map[string]bool           // files that are not wholly here
	Copies    map[string]bool           // that keep all or some of the content
	Below     map[string]bool           // that lie below an erased page
	Mentions  map[string]bool           // whose texts or summaries have its name
	Found     map[string]bool           // in which search finds the text in another spelling
	Others    map[string][]storage.Hash // revisions of other pages or files that have stood there
	Reused    map[string]bool           // whose lineage goes on after a deletion; both parts go
}

func newRemains() Remains {
	set := func() map[string]bool { return map[string]bool{} }
	return Remains{
		Names: set(), Authors: set(), Summaries: set(), Unread: set(), Copies: set(), Below: set(), Mentions: set(),
		Found: set(), Reused: set(), Others: map[string][]storage.Hash{},
	}
}

// noteNamesakes notes what else has stood at a path of an erased page or file, or may be taken for something else.
func (s *Selection) noteNamesakes(path string) error {
	revisions, err := s.store.Revisions(path)
	deletions := map[storage.Hash]bool{}
	for _, r := range slices.Backward(revisions) {
		switch {
		case r.Kind == storage.KindDelete:
			deletions[r.Hash] = s.has(r.Hash)
		case r.Erased:
		case !s.has(r.Hash):
			s.Remains.Others[path] = append(s.Remains.Others[path], r.Hash)
		case r.From == nil && len(r.Parents) == 1 && deletions[r.Parents[0]]:
			s.Remains.Reused[path] = true
		}
	}
	return err
}

// noteDuplicates notes the revisions that equal a target, or have the longest line that the targets have brought in.
func (s *Selection) noteDuplicates(ctx context.Context) error {
	contents, err := s.contentsOf(s.Commits())
	if err != nil {
		return err
	}
	sample, err := s.longestLine()
	if err != nil {
		return err
	}
	return s.scan(ctx, storage.Kind.Listed, func(r storage.Revision, content []byte) error {
		isCopy := len(sample) >= minSample && bytes.Contains(content, sample) || contents.has(content)
		if isCopy && !s.has(r.Hash) {
			s.Remains.Copies[r.Path] = true
		}
		return nil
	})
}

// noteInherited notes a path if a revision that stays has a word that its erased parent has brought in.
func (s *Selection) noteInherited(path string) error {
	revisions, err := s.store.Revisions(path)
	if err != nil {
		return err
	}
	for _, r := range revisions {
		for _, parent := range predecessors(r.Commit) {
			if s.has(r.Hash) || r.Kind != storage.KindPage || !s.has(parent) {
				continue
			}
			inherits, err := s.inherits(r.Hash, parent)
			if inherits || err != nil {
				s.Remains.Copies[path] = true
				return err
			}
		}
	}
	return nil
}

func (s *Selection) inherits(child, parent storage.Hash) (bool, error) {
	before, err := s.survivor(parent)
	erased, erasedErr := s.store.Record(parent)
	after, afterErr := s.store.Record(child)
	if err := errors.Join(err, erasedErr, afterErr); err != nil {
		return false, err
	}
	old, kept := wordSet(before.Content), wordSet(after.Content)
	for word := range wordSet(erased.Content) {
		if len(word) >= pattern.MinLength && !old[word] && kept[word] {
			return true, nil
		}
	}
	return false, nil
}

func separatesWords(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }

func wordSet(text []byte) map[string]bool {
	words := map[string]bool{}
	for word := range strings.FieldsFuncSeq(string(text), separatesWords) {
		words[word] = true
	}
	return words
}

// noteTraces notes what lies below a page, repeats its text, or names it.
func (s *Selection) noteTraces(ctx context.Context) error {
	var names, folders []string
	for _, path := range s.Paths() {
		name := strings.TrimSuffix(path, storage.PageSuffix)
		folders = append(folders, name+"/")
		if _, err := pattern.New(name); err == nil {
			names = append(names, name)
		}
	}
	named, _ := pattern.New(names...) // short names are everywhere
	sample, err := s.longestLine()
	if err != nil {
		return err
	}
	return s.scan(ctx, storage.Kind.Listed, func(r storage.Revision, content []byte) error {
		if s.has(r.Hash) || s.ledger.Names(r.Hash) {
			return nil
		}
		for _, folder := range folders {
			if strings.HasPrefix(r.Path, folder) {
				s.Remains.Below[r.Path] = true
			}
		}
		if len(sample) >= minSample && bytes.Contains(content, sample) {
			s.Remains.Copies[r.Path] = true
		}
		if named.Has(r.Message) || r.Kind == storage.KindPage && named.Find(content).Found() {
			s.Remains.Mentions[r.Path] = true
		}
		return nil
	})
}

// longestLine returns that of the targets, without headings, which a duplicate changes, and without the lines of
// the revisions before them that stay.
func (s *Selection) longestLine() (longest []byte, err error) {
	for _, t := range s.Targets {
		r, err := s.store.Record(t.Commit)
		if err != nil {
			return nil, err
		}
		if r.Kind != storage.KindPage {
			continue
		}
		var before storage.Record
		if !s.takesAll() {
			if before, err = s.survivor(t.Commit); err != nil {
				return nil, err
			}
		}
		for line := range bytes.Lines(r.Content) {
			line = bytes.TrimSpace(line)
			if len(line) > len(longest) && line[0] != '#' && !bytes.Contains(before.Content, line) {
				longest = line
			}
		}
	}
	return longest, nil
}
