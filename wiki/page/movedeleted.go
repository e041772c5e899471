package page

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/ancestry"
)

// This file renames pages and files that are deleted. Whoever may write a name can restore what was deleted there, and
// its readers get the revisions. So these must not stay behind when their folder moves. Names of files begin with
// [FilesFolder].

// eachPathIn visits the paths of pages and files at and below a name, also deleted ones. It stops at the first error.
func (s *Service) eachPathIn(folder string, visit func(name string, p storage.PathHeads) error) error {
	for _, name := range []string{folder, FilesFolder + folder} {
		heads, err := s.store.Heads(PathOf(name))
		if err == nil && len(heads) > 0 {
			err = visit(name, storage.PathHeads{Path: PathOf(name), Heads: heads})
		}
		if err != nil {
			return err
		}
	}
	for i, list := range []func(prefix, after string, limit int) ([]storage.PathHeads, error){s.store.Paths, s.store.Files} {
		for after := ""; ; {
			part, err := list(folder+"/", after, MaxList)
			if err != nil {
				return fmt.Errorf("list paths in %q: %w", folder, err)
			}
			if len(part) == 0 {
				break
			}
			for _, p := range part {
				name, isListed := ShownPath(p.Path)
				if wantsFiles := i == 1; !isListed || strings.HasPrefix(name, FilesFolder) != wantsFiles {
					continue
				}
				if err := visit(name, p); err != nil {
					return err
				}
			}
			after = part[len(part)-1].Path
		}
	}
	return nil
}

// DeletedIn returns the pages and files at and below a name that were deleted, and neither renamed nor erased.
func (s *Service) DeletedIn(folder string) (names []string, err error) {
	err = s.eachPathIn(folder, func(name string, p storage.PathHeads) error {
		isDeleted, err := s.areDeletions(p.Heads)
		if isDeleted {
			names = append(names, name)
		}
		return err
	})
	return names, err
}

func (s *Service) areDeletions(heads []storage.Head) (bool, error) {
	hasContent := slices.ContainsFunc(heads, func(h storage.Head) bool { return h.Kind != storage.KindDelete })
	if len(heads) == 0 || hasContent || s.areErased(heads) {
		return false, nil
	}
	isRenamed, err := s.WasRenamed(hashes(heads))
	return !isRenamed && err == nil, err
}

// IsFree reports whether a page or file can come to a name without displacing one that stands there, or is deleted there.
func (s *Service) IsFree(name string) (bool, error) {
	heads, err := s.store.Heads(PathOf(name))
	if err != nil || s.Exists(name) {
		return false, err
	}
	isDeleted, err := s.areDeletions(heads)
	return !isDeleted, err
}

// MoveDeletedStep gives a deleted page or file a name that [Service.IsFree], and deletes it there. The step is empty if
// there is nothing to restore.
func (s *Service) MoveDeletedStep(ctx context.Context, from, to string) (Step, error) {
	isFree, err := s.IsFree(to)
	if err != nil || !isFree {
		return nil, err
	}
	gone, err := s.store.Heads(PathOf(from))
	if err != nil {
		return nil, err
	}
	isDeleted, err := s.areDeletions(gone)
	if !isDeleted || len(gone) >= storage.MaxParents {
		return nil, err
	}
	last, content, err := s.lastContent(ctx, from, hashes(gone))
	if last == nil || last.Path != PathOf(from) {
		return nil, err
	}
	there, err := s.store.Heads(PathOf(to))
	if err != nil {
		return nil, err
	}
	arrival := storage.Draft{
		Kind: last.Kind, Path: PathOf(to), Content: content, Parents: hashes(there),
		From: &storage.Source{Path: last.Path, Commit: last.Hash},
	}
	// A rename is known by a deletion that has the source of the arrival among its parents.
	deletion := storage.Draft{
		Kind: storage.KindDelete, Path: last.Path, Parents: append(hashes(gone), last.Hash), CheckHeads: true, IfHeads: hashes(gone),
	}
	return Step{arrival, deletion, {Kind: storage.KindDelete, Path: arrival.Path, After: []int{0}}}, nil
}

// lastContent returns what readers saw last of a deleted page or file, with its commit. That is nil if it is erased.
func (s *Service) lastContent(ctx context.Context, name string, deletions []storage.Hash) (*storage.Commit, []byte, error) {
	if strings.HasPrefix(name, FilesFolder) {
		uploads, err := ancestry.LastUploads(s.byName.store, deletions)
		at := slices.IndexFunc(uploads, func(h storage.Hash) bool { return !s.isErased(h) })
		if err != nil || at < 0 {
			return nil, nil, err
		}
		last, err := s.byName.fileVersion(uploads[at])
		if err != nil {
			return nil, nil, err
		}
		return last.Commit, last.Manifest.Encode(), nil
	}
	p, err := s.byName.Page(ctx, Name(name))
	if err != nil {
		return nil, nil, err
	}
	last, err := s.byName.lastLive(ctx, p)
	if last == nil {
		return nil, nil, err
	}
	versions := []Version{{Commit: last.Latest, Text: last.Text}}
	if last.Conflict {
		versions = last.Versions
	}
	for _, v := range versions {
		if v.Commit.Kind == storage.KindPage && !v.Commit.Erased {
			return v.Commit, v.Text, nil
		}
	}
	return nil, nil, nil
}
