package page

import (
	"errors"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/ancestry"
)

// DeletedFile is a file that can be restored.
type DeletedFile struct {
	Name     FileName
	Deletion *storage.Commit
	Last     *FileVersion // what a restore brings back
}

// DeletedFile returns nil unless a file was deleted under a name. The old name of a renamed file does not count, and
// neither does a file whose last version is erased.
func (s *Service) DeletedFile(name FileName) (*DeletedFile, error) {
	heads, err := s.store.Heads(name.Path())
	if err != nil || len(heads) == 0 || s.hasFile(heads) {
		return nil, err
	}
	if renamed, err := s.WasRenamed(hashes(heads)); err != nil || renamed {
		return nil, err
	}
	last, err := s.lastVersion(name, hashes(heads))
	if err != nil || last == nil {
		return nil, err
	}
	deletion, err := s.store.Commit(heads[0].Hash)
	if err != nil {
		return nil, err
	}
	return &DeletedFile{Name: name, Deletion: deletion, Last: last}, nil
}

// lastVersion returns what a restore would bring back, or nil if that is erased, or hidden from the reader.
func (s *Service) lastVersion(name FileName, heads []storage.Hash) (*FileVersion, error) {
	uploads, err := ancestry.LastUploads(s.store, heads)
	if err != nil {
		return nil, err
	}
	for _, h := range uploads {
		v, err := s.FileRevision(name, h)
		if !errors.Is(err, storage.ErrErased) && !errors.Is(err, ErrNoRevision) {
			return v, err
		}
	}
	return nil, nil
}

// NewestDeletedFiles lists the deleted files whose names begin with prefix, as NewestDeleted does pages.
func (s *Service) NewestDeletedFiles(prefix string, before uint64, limit int) (files []*DeletedFile, next uint64, err error) {
	isGone := func(p storage.PathHeads) bool {
		if s.hasFile(p.Heads) {
			return false
		}
		_, isFile := FileOfPath(p.Path)
		return isFile
	}
	return collectDeleted(s, prefix, before, limit, isGone, func(p storage.PathHeads) (*DeletedFile, bool, error) {
		file, err := s.DeletedFile(FileName(p.Path))
		return file, file != nil, err
	})
}
