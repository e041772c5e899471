package page

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/ancestry"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// FileStore is the part of package storage that holds files.
type FileStore interface {
	Files(prefix, after string, limit int) ([]storage.PathHeads, error)
	Revision(h storage.Hash) (storage.Revision, error)
	MissingBytes(arrival uint64) (bytes int64, err error)
}

// ErrNoFile means that there is no such file, or it is deleted.
var ErrNoFile = errors.New("no such file")

// FileVersion is one revision of a file.
type FileVersion struct {
	storage.Revision
	Manifest *storage.Manifest // nil: it deletes the file
	Missing  int64             // bytes that this node lacks
}

// File is a file as readers see it. Files are never merged. If a file has several
// different heads, it is in conflict, and readers get the one with the smallest hash.
type File struct {
	Name     FileName
	Heads    []storage.Hash // sorted
	Live     bool           // not deleted
	Conflict bool
	erased   bool           // a head is an erased upload, which counts as no version
	Shown    *FileVersion   // nil if it is not Live
	Versions []*FileVersion // in a conflict: all heads that differ
}

// File returns the description of a file. A missing file is not an error; it is not
// Live.
func (s *Service) File(name FileName) (*File, error) {
	heads, err := s.store.Heads(name.Path())
	if err != nil {
		return nil, fmt.Errorf("read heads of file %q: %w", name, err)
	}
	return s.byName.FileAt(name, heads)
}

// FileAt reads a file at given heads, which need not be the current ones.
func (s *Service) FileAt(name FileName, heads []storage.Head) (*File, error) {
	f, kinds := s.outlineFile(name, heads)
	for _, h := range kinds {
		v, err := s.fileVersion(h.Hash)
		if errors.Is(err, storage.ErrErased) && s.isErased(h.Hash) { // just now
			return s.FileAt(name, heads)
		}
		if err != nil {
			return nil, fmt.Errorf("read file %q: %w", name, err)
		}
		if f.Conflict {
			f.Versions = append(f.Versions, v)
		}
		if f.Shown == nil && v.Manifest != nil {
			f.Shown = v
		}
	}
	return f, nil
}

// outlineFile returns what the heads alone say of a file, and the first of each kind of them that readers are shown.
func (s *Service) outlineFile(name FileName, heads []storage.Head) (f *File, kinds []storage.Head) {
	f = &File{Name: name, Heads: hashes(heads)}
	for _, h := range heads {
		if h.Kind == storage.KindFile && s.isErased(h.Hash) {
			f.erased = true
			continue
		}
		same := func(k storage.Head) bool { return k.Kind == h.Kind && k.Sum == h.Sum }
		if !slices.ContainsFunc(kinds, same) {
			kinds = append(kinds, h)
		}
		f.Live = f.Live || h.Kind == storage.KindFile
	}
	f.Conflict = f.Live && len(kinds) > 1
	return f, kinds[:min(len(kinds), MaxShown)]
}

func (s *Service) fileVersion(h storage.Hash) (*FileVersion, error) {
	r, err := s.store.Revision(h)
	if err != nil {
		return nil, err
	}
	v := &FileVersion{Revision: r}
	if r.Kind != storage.KindFile {
		return v, nil
	}
	text, err := s.store.Content(h)
	if err != nil {
		return nil, err
	}
	if v.Manifest, err = storage.ParseManifest(text); err != nil {
		return nil, err
	}
	v.Missing, err = s.store.MissingBytes(r.Arrival)
	return v, err
}

// FileRevision reads an old revision of a file.
func (s *Service) FileRevision(name FileName, h storage.Hash) (*FileVersion, error) {
	r, err := s.store.Revision(h)
	if errors.Is(err, storage.ErrNotFound) || err == nil && (r.Path != name.Path() || r.Revoked) {
		return nil, fmt.Errorf("revision %s of file %q: %w", h, name, ErrNoRevision)
	}
	v, err := s.fileVersion(h)
	if err != nil {
		return nil, fmt.Errorf("read revision %s of file %q: %w", h, name, err)
	}
	return v, nil
}

// FileHistory lists the revisions of a file as History does those of a page.
func (s *Service) FileHistory(name FileName, before uint64, limit int) ([]storage.Revision, error) {
	revisions, err := s.store.History(name.Path(), before, bound(limit))
	if err != nil {
		return nil, fmt.Errorf("read history of file %q: %w", name, err)
	}
	return revisions, nil
}

// Files lists live files whose names begin with prefix, as Pages does pages.
func (s *Service) Files(prefix, after string, limit int) (files []*File, next string, err error) {
	return s.FindFiles(prefix, "", after, limit)
}

// FindFiles is Files for the names that contain each word of a text. Capitals, accents and hyphens do not count.
func (s *Service) FindFiles(prefix, text, after string, limit int) (files []*File, next string, err error) {
	query := newNameQuery(text)
	read := func(after string, limit int) ([]storage.PathHeads, error) { return s.store.Files(prefix, after, limit) }
	return collect(after, limit, read, func(p storage.PathHeads) (*File, bool, error) {
		name, ok := FileOfPath(p.Path)
		if !ok || !query.matches(name) {
			return nil, false, nil
		}
		f, err := s.byName.FileAt(name, p.Heads)
		return f, err == nil && f.Live, err
	})
}

// FileNames is Files for the names alone. It reads only the heads.
func (s *Service) FileNames(prefix, after string, limit int) (names []FileName, next string, err error) {
	read := func(after string, limit int) ([]storage.PathHeads, error) { return s.store.Files(prefix, after, limit) }
	return collect(after, limit, read, func(p storage.PathHeads) (FileName, bool, error) {
		name, ok := FileOfPath(p.Path)
		return name, ok && s.hasFile(p.Heads), nil
	})
}

// FileLive reports whether a file exists. It reads only the heads.
func (s *Service) FileLive(name FileName) bool {
	heads, err := s.store.Heads(name.Path())
	return err == nil && s.hasFile(heads)
}

func (s *Service) hasFile(heads []storage.Head) bool {
	return slices.ContainsFunc(heads, func(h storage.Head) bool { return h.Kind == storage.KindFile && !s.isErased(h.Hash) })
}

// FileEdit is a request to save or delete a file.
type FileEdit struct {
	Name FileName
	// Manifest describes the new content; its chunks are in the store. It is
	// nil before the upload: see CheckFile.
	Manifest *storage.Manifest
	Delete   bool
	// Base, Mode, Kind, Along, Author and Summary are as in [Edit].
	Base  []storage.Hash
	Mode  Mode
	Kind  editkind.Kind
	Along func(storage.Revision) bool
	// Allow, if not nil, gets the file on which the edit is saved. Its error refuses the edit.
	Allow   func(current *File) error
	Author  string
	Summary string
	// Time is the date of the revision, as in an import. Zero is the present time.
	Time time.Time
}

// FileConflictError is a file that others have changed since.
type FileConflictError struct {
	Name    FileName
	Current *File
	Deletes bool
}

// Error names the file and the reason.
func (e *FileConflictError) Error() string {
	verb, what := "save", "it is there already"
	if e.Deletes {
		verb, what = "delete", "it is there"
	}
	if e.Current.Conflict {
		what = "it has several versions"
	}
	return fmt.Sprintf("%s file %q: %s, and the base is not its current version", verb, e.Name, what)
}

// CheckFile returns the error that SaveFile would return, before the upload.
func (s *Service) CheckFile(ctx context.Context, e FileEdit) error {
	if err := cmp.Or(e.check(), s.checkWrite(e.Name.Shown())); err != nil {
		return err
	}
	if _, err := s.fileBase(ctx, &e); err != nil || e.Delete || len(e.Base) > 0 {
		return err
	}
	return s.CheckNewName(e.Name.Shown())
}

func (e *FileEdit) check() error {
	plain := Edit{Author: e.Author, Summary: e.Summary, Delete: true}
	if err := plain.check(); err != nil {
		return err
	}
	e.Author, e.Summary = plain.Author, plain.Summary
	return nil
}

// SaveFile saves a revision of a file, or its deletion. An edit that changes nothing
// makes no commit.
//
// Errors: *[EditError], *[FileConflictError], [ErrUnknownBase], [ErrNoFile] (for a
// delete), [ErrBusy], and those of storage.
func (s *Service) SaveFile(ctx context.Context, e FileEdit) (Saved, error) {
	if err := cmp.Or(e.check(), s.checkWrite(e.Name.Shown())); err != nil {
		return Saved{}, err
	}
	for range maxTries {
		if err := ctx.Err(); err != nil {
			return Saved{}, fmt.Errorf("save file %q: %w", e.Name, err)
		}
		var left []storage.Hash
		cur, err := s.fileBase(ctx, &e)
		if changed := (*FileConflictError)(nil); e.Mode == Beside && errors.As(err, &changed) {
			cur = changed.Current
			left, err = ancestry.NotAncestors(s.byName.store, cur.Heads, e.Base)
		}
		if err != nil {
			return Saved{}, err
		}
		if !e.Delete && cur.shows(e.Manifest) {
			return Saved{Commit: cur.Shown.Commit, Heads: cur.Heads, Unchanged: true}, nil
		}
		d := storage.Draft{
			Kind: storage.KindFile, Path: e.Name.Path(), Parents: cur.Heads, IfHeads: cur.Heads, CheckHeads: true,
			Author: s.author(e.Author), Message: e.Summary,
		}
		if !e.Time.IsZero() {
			d.Author.Time = e.Time.Unix()
		}
		if len(left) > 0 {
			d.Parents = sortedSet(e.Base)
		}
		if len(d.Parents) > storage.MaxParents {
			left = append(left, d.Parents[storage.MaxParents:]...)
			d.Parents = d.Parents[:storage.MaxParents]
		}
		if e.Delete {
			d.Kind = storage.KindDelete
		} else {
			d.Content = e.Manifest.Encode()
		}
		editkind.Mark(&d, cmp.Or(e.Kind, editkind.Edit))
		if !cur.Live && len(left) == 0 {
			if err := s.admit(ctx, d, e.Along); err != nil {
				return Saved{}, err
			}
		}
		wasErased, err := s.erasures.Recognises(d.Kind, d.Path, d.Content)
		if err != nil {
			return Saved{}, fmt.Errorf("save file %q: %w", e.Name, err)
		}
		commits, err := s.store.Save(ctx, d)
		if errors.Is(err, storage.ErrHeadsMoved) {
			continue
		}
		if err != nil {
			return Saved{}, fmt.Errorf("save file %q: %w", e.Name, err)
		}
		heads := append(left, commits[0].Hash)
		slices.SortFunc(heads, storage.Hash.Compare)
		return Saved{Commit: commits[0], Heads: heads, Created: !cur.Live, WasErased: wasErased}, nil
	}
	return Saved{}, fmt.Errorf("save file %q: %w", e.Name, ErrBusy)
}

// shows reports whether readers see exactly this file.
func (f *File) shows(m *storage.Manifest) bool {
	return f.Live && !f.Conflict && m.Size == f.Shown.Manifest.Size && slices.Equal(m.Chunks, f.Shown.Manifest.Chunks)
}

// fileBase reads a file and compares it with what the edit was made on.
func (s *Service) fileBase(ctx context.Context, e *FileEdit) (*File, error) {
	cur, err := s.allowed(e)
	if err != nil {
		return nil, err
	}
	switch {
	case e.Delete && !cur.Live && !cur.erased:
		return nil, fmt.Errorf("delete file %q: %w", e.Name, ErrNoFile)
	case e.Mode == OnTop, !cur.Live && len(e.Base) == 0, sameSet(cur.Heads, e.Base):
		return cur, nil
	case !e.Delete && cur.Live && !cur.Conflict && (e.Manifest == nil || cur.shows(e.Manifest)):
		return cur, nil // unchanged; before the upload this is unknown
	}
	asked, err := s.findFileBase(ctx, e)
	if err != nil {
		return nil, err
	}
	if asked {
		if cur, err = s.allowed(e); err != nil {
			return nil, err
		}
		if sameSet(cur.Heads, e.Base) {
			return cur, nil
		}
	}
	return nil, &FileConflictError{Name: e.Name, Current: cur, Deletes: e.Delete}
}

// allowed reads the file of an edit, and asks whether the edit may change it.
func (s *Service) allowed(e *FileEdit) (*File, error) {
	cur, err := s.File(e.Name)
	if err == nil && e.Allow != nil {
		err = e.Allow(cur)
	}
	return cur, err
}

// findFileBase fetches the base of e if this node lacks it. It reports whether it asked
// other nodes.
func (s *Service) findFileBase(ctx context.Context, e *FileEdit) (asked bool, err error) {
	for {
		missing, err := s.missingBase(e.Base, e.Name.Path())
		if err != nil || len(missing) == 0 {
			return asked, err
		}
		if asked || s.fetch == nil {
			return asked, fmt.Errorf("save file %q on %s: %w", e.Name, missing[0], ErrUnknownBase)
		}
		asked = true
		wait, cancel := context.WithTimeout(ctx, fetchTime)
		if err := s.fetch.Fetch(wait, missing); err != nil {
			s.log.Debug("base not found at other nodes", "file", string(e.Name), "err", err)
		}
		cancel()
	}
}
