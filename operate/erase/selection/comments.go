package selection

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/operate/erase/pattern"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// addComments adds the versions of comments that go with the revisions that are selected, or that have the text.
func (s *Selection) addComments(ctx context.Context) error {
	if s.Kind == api.EraseFile || s.Tidies() {
		return nil
	}
	return s.scanPaths(ctx, format.IsRecordPath, only(storage.KindRecord), func(r storage.Revision, content []byte) error {
		e, err := format.ParseEnvelope(content)
		if err != nil {
			return err
		}
		ref, _ := s.wiki.Anchor(e.Value)
		if s.Kind == api.ErasePage {
			err = s.addIfOnPage(r, ref)
		} else {
			err = s.addIfChanged(ctx, r, ref, content, e.Value)
		}
		if path := ref.Page + storage.PageSuffix; s.has(r.Hash) {
			s.Survey.Commented[path] = append(s.Survey.Commented[path], r.Hash)
		}
		return err
	})
}

func (s *Selection) addIfChanged(ctx context.Context, r storage.Revision, ref pageref.Ref, content, value []byte) error {
	at := place{path: ref.Page + storage.PageSuffix, comment: true}
	at.excepted = s.except.cover(at.path, ref.Commit)
	texts := s.commentTexts(r.Path, content)
	s.Pattern.Occurrences(texts, func(o pattern.Occurrence) { s.Survey.note(at, o) })
	clean, err := s.cleanComment(ctx, r.Path, value)
	if s.phrase != "" && !at.excepted && s.wiki.HasPhrase(ctx, s.Pattern.Replace(texts), s.phrase) {
		s.Remains.Found[at.path] = true
	}
	if err != nil || at.excepted || bytes.Equal(clean, value) {
		return err
	}
	if s.takes(ref.Commit) {
		return s.addIfLate(r, s.Pattern.Find(texts))
	}
	return s.addIfChosen(r, s.Pattern.Find(texts))
}

func (s *Selection) addIfOnPage(r storage.Revision, ref pageref.Ref) error {
	_, earlierVersion := s.byPath[r.Path]
	_, sameName := s.byPath[ref.Page+storage.PageSuffix]
	if earlierVersion || s.takes(ref.Commit) {
		s.add(r.Commit, pattern.Match{})
	} else if ref.Commit.IsZero() && sameName { // a later page may have that name
		return s.addIfLate(r, pattern.Match{})
	}
	return nil
}

// commentTexts returns the texts of a comment without the escapes of JSON, each with a zero behind it.
func (s *Selection) commentTexts(path string, content []byte) (all []byte) {
	e, err := format.ParseEnvelope(content)
	if err != nil {
		return nil
	}
	s.wiki.Rewrite(path, e.Value, func(text string, _ bool) string {
		all = append(append(all, text...), 0)
		return text
	})
	return all
}

// cleanComment returns a value without the erased text. An excerpt may end in the middle of that, so it also goes if it
// has any word that its revision loses.
func (s *Selection) cleanComment(ctx context.Context, path string, value []byte) ([]byte, error) {
	ref, _ := s.wiki.Anchor(value)
	erased, kept, err := s.beforeAndAfter(ctx, ref.Commit)
	if err != nil {
		return nil, err
	}
	isLost := func(word string) bool {
		return bytes.Contains(erased, []byte(word)) && !bytes.Contains(kept, []byte(word))
	}
	return s.wiki.Rewrite(path, value, func(text string, excerpt bool) string {
		text = string(s.Pattern.Replace([]byte(text)))
		if excerpt && slices.ContainsFunc(strings.FieldsFunc(text, separatesWords), isLost) {
			return format.ErasedMark
		}
		return text
	}), nil
}

// beforeAndAfter returns the text of a revision that goes, and what readers keep of it. Otherwise it returns nothing.
func (s *Selection) beforeAndAfter(ctx context.Context, commit storage.Hash) (erased, kept []byte, err error) {
	if !s.takes(commit) {
		return nil, nil, nil
	}
	r, err := s.store.Record(commit)
	if errors.Is(err, storage.ErrNotFound) {
		return nil, nil, nil
	}
	if err != nil || s.Kind == api.EraseText {
		return r.Content, s.Pattern.Replace(r.Content), err
	}
	before, err := s.survivor(commit)
	if err != nil {
		return nil, nil, err
	}
	heads, view, err := s.view(ctx, r.Path)
	if slices.ContainsFunc(hashes(heads), s.takes) {
		view.Text = nil
	}
	return r.Content, slices.Concat(before.Content, []byte("\n"), view.Text), err
}

func (s *Selection) cleanComments(ctx context.Context) error {
	if s.takesAll() {
		return nil
	}
	for path, targets := range s.byPath {
		if len(targets) == 0 || format.ListedPath(path) {
			continue
		}
		if err := s.cleanRecord(ctx, path); err != nil {
			return err
		}
	}
	return nil
}

type versionID = [sha256.Size]byte

// version is one of a comment.
type version struct {
	*format.Envelope
	id     versionID
	commit *storage.Commit
}

func (v version) successor(value []byte) format.Envelope {
	return format.Envelope{Key: v.Key, Clock: v.Clock + 1, Replaces: []versionID{v.id}, Value: value}
}

// cleanRecord saves a successor of each current version of a comment. It also replaces what the targets have replaced:
// without them, those versions would be current again.
func (s *Selection) cleanRecord(ctx context.Context, path string) error {
	versions, err := s.versionsAt(path)
	if err != nil {
		return err
	}
	replaced := map[versionID]bool{}
	var uncovered []versionID
	for _, v := range versions {
		for _, id := range v.Replaces {
			if s.has(v.commit.Hash) && !slices.Contains(uncovered, id) && len(uncovered) < format.MaxRecordReplaces-1 {
				uncovered = append(uncovered, id)
			}
			replaced[id] = true
		}
	}
	for _, v := range versions {
		isHidden := s.store.Erased().Has(v.commit.Hash)
		if replaced[v.id] || !s.has(v.commit.Hash) && (isHidden || len(uncovered) == 0) {
			continue
		}
		replaced[v.id] = true
		if err := s.saveSuccessor(ctx, path, v, uncovered); err != nil {
			return err
		}
	}
	return nil
}

// versionsAt returns the oldest first, with hidden ones.
func (s *Selection) versionsAt(path string) (all []version, err error) {
	revisions, err := s.store.History(path, 0, MaxCommits)
	if err != nil {
		return nil, err
	}
	for _, revision := range slices.Backward(revisions) {
		r, err := s.store.Record(revision.Hash)
		if err != nil {
			return nil, err
		}
		if e, err := format.ParseEnvelope(r.Content); err == nil { // otherwise it is a stub, or a push
			all = append(all, version{e, sha256.Sum256(r.Content), r.Commit})
		}
	}
	return all, nil
}

func (s *Selection) saveSuccessor(ctx context.Context, path string, v version, alsoReplaces []versionID) error {
	value, err := s.cleanComment(ctx, path, v.Value)
	if err != nil {
		return err
	}
	next := v.successor(value)
	next.Replaces = append(next.Replaces, alsoReplaces...)
	_, err = s.saveVersion(ctx, path, next, label{address: api.CleanerAddress})
	return err
}

func (s *Selection) saveVersion(ctx context.Context, path string, e format.Envelope, l label) (*storage.Commit, error) {
	content, err := e.Encode()
	if err != nil {
		return nil, err
	}
	_, names := s.wiki.Anchor(e.Value)
	if err := s.wiki.CarryRules(ctx, names...); err != nil {
		return nil, err
	}
	author := storage.Ident{Name: s.store.Name()}
	commits, err := s.store.Save(ctx, storage.Draft{
		Kind: storage.KindRecord, Path: path, Content: content, Author: author, Message: l.summary, CommitterEmail: l.address, Urgent: true,
	})
	if err != nil {
		return nil, err
	}
	return commits[0], nil
}
