package page

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/ancestry"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// This file is [Service.Restore] and [Service.Revert] for files. They save no bytes, only a manifest again.

// fileOf returns the file that a name below [FilesFolder] means.
func fileOf(name Name) (file FileName, ok bool) {
	rest, ok := strings.CutPrefix(string(name), FilesFolder)
	return FileName(rest), ok
}

// restoreFile saves the version that readers got last. Of a conflict, the others stay in the history.
func (s *Service) restoreFile(ctx context.Context, name FileName, e Edit) (Saved, error) {
	f, err := s.File(name)
	if err != nil {
		return Saved{}, err
	}
	if f.Live {
		return Saved{}, &fileExistsError{name: name, present: name}
	}
	uploads, err := ancestry.LastUploads(s.store, f.Heads)
	if err != nil {
		return Saved{}, fmt.Errorf("restore file %q: %w", name, err)
	}
	at := slices.IndexFunc(uploads, func(h storage.Hash) bool { return !s.isErased(h) })
	if at < 0 {
		return Saved{}, fmt.Errorf("restore file %q: %w", name, cmp.Or(s.erasures.Check(uploads...), ErrNoFile))
	}
	e.Base, e.Mode = f.Heads, Merge
	e.Summary = cmp.Or(e.Summary, editkind.RestoreSummary)
	return s.revertFile(ctx, name, e, uploads[at])
}

// revertFile saves an old revision of the file that has a name, or had it last. That may be one under an earlier name.
func (s *Service) revertFile(ctx context.Context, name FileName, e Edit, to storage.Hash) (Saved, error) {
	v, err := s.ownFileRevision(name, to)
	if err != nil {
		return Saved{}, err
	}
	if v.Manifest == nil {
		return Saved{}, &EditError{Field: "rev", Why: "that revision deleted the file; name an earlier one"}
	}
	if err := s.mayFollow(&e, e.Name, v.Commit); err != nil {
		return Saved{}, err
	}
	saved, err := s.SaveFile(ctx, FileEdit{
		Name: name, Manifest: v.Manifest, Base: e.Base, Mode: e.Mode, Kind: editkind.Revert,
		Author: e.Author, Summary: cmp.Or(e.Summary, editkind.RevertSummary(v.Commit)),
	})
	saved.Name = e.Name
	return saved, err
}

// ownFileRevision reads a revision whose file stands at name now, or is deleted there. Content that a rename has taken
// elsewhere must not come back under its old name, where it may have more readers. An edit in conflict with the rename
// has never left.
func (s *Service) ownFileRevision(name FileName, h storage.Hash) (*FileVersion, error) {
	unknown := fmt.Errorf("revision %s of file %q: %w", h, name, ErrNoRevision)
	r, err := s.store.Revision(h)
	if errors.Is(err, storage.ErrNotFound) {
		return nil, unknown
	}
	if err != nil {
		return nil, fmt.Errorf("read revision %s: %w", h, err)
	}
	savedAs, isFile := FileOfPath(r.Path)
	if !isFile {
		return nil, unknown
	}
	last, err := s.lastArrival(r.Commit)
	if err != nil {
		return nil, err
	}
	heads, err := s.store.Heads(name.Path())
	if err != nil {
		return nil, fmt.Errorf("read heads of file %q: %w", name, err)
	}
	switch present := last.Path; {
	case present == name.Path(), slices.Contains(hashes(heads), h):
		return s.FileRevision(savedAs, h)
	case savedAs == name && s.Holds(Name(FileName(present).Shown())):
		return nil, &fileExistsError{name: name, present: FileName(present)}
	}
	return nil, unknown
}

// lastArrival returns the commit with which the file of c has come to its present name, or c if it was not renamed
// since. Of concurrent renames, it follows the first.
func (s *Service) lastArrival(c *storage.Commit) (*storage.Commit, error) {
	for range maxMoves {
		renames, err := s.caches().lineage.RenamesAfter(c)
		if err != nil || len(renames) == 0 {
			return c, err
		}
		c = renames[0].Arrival
	}
	return nil, fmt.Errorf("find file %q: it was renamed more than %d times", c.Path, maxMoves)
}

// FileAfterRenames returns the name that a revision's file has now. It is "" if the revision is not at this node.
func (s *Service) FileAfterRenames(revision storage.Hash) (FileName, error) {
	c, err := s.store.Commit(revision)
	if errors.Is(err, storage.ErrNotFound) {
		return "", nil
	}
	if err == nil {
		c, err = s.lastArrival(c)
	}
	if err != nil {
		return "", err
	}
	name, _ := FileOfPath(c.Path)
	return name, nil
}

// fileExistsError refuses to restore a file under name, because it stands there, or has gone on to another name.
type fileExistsError struct{ name, present FileName }

func (e *fileExistsError) Error() string {
	if e.present == e.name {
		return fmt.Sprintf("the file %q is not deleted", e.name)
	}
	return fmt.Sprintf("the file %q was renamed to %q", e.name, e.present)
}

// Problem describes it for the API.
func (e *fileExistsError) Problem() (status int, code, next string) {
	if e.present == e.name {
		return http.StatusConflict, "file_exists", "name one of its revisions"
	}
	return http.StatusConflict, "file_renamed", "use that name"
}
