package oldwiki

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
)

// spool is a temporary file that only grows. One goroutine writes to it, and any number read.
type spool struct {
	file     *os.File
	size     int64
	unlinked bool
}

// extent is a part of a spool.
type extent struct{ At, Size int64 }

func newSpool() (*spool, error) {
	file, err := os.CreateTemp("", "erwik-import-")
	if err != nil {
		return nil, fmt.Errorf("%w; set TMPDIR to a folder with room for the wiki's texts", err)
	}
	// Where an open file can be removed, not even a crash leaves it behind.
	err = os.Remove(file.Name())
	return &spool{file: file, unlinked: err == nil}, nil
}

func (s *spool) close() error {
	err := s.file.Close()
	if s.unlinked {
		return err
	}
	return errors.Join(err, os.Remove(s.file.Name()))
}

func (s *spool) write(content []byte) (extent, error) {
	e := extent{At: s.size, Size: int64(len(content))}
	if _, err := s.file.WriteAt(content, e.At); err != nil {
		return extent{}, fmt.Errorf("%w; set TMPDIR to a folder with room for the wiki's texts", err)
	}
	s.size += e.Size
	return e, nil
}

func (s *spool) read(e extent) (string, error) {
	content := make([]byte, e.Size)
	_, err := s.file.ReadAt(content, e.At)
	return string(content), err
}

func (s *spool) writeList(revisions []Revision) (extent, error) {
	content, err := json.Marshal(revisions)
	if err != nil {
		return extent{}, err
	}
	return s.write(content)
}

func (s *spool) readList(e extent) (revisions []Revision, err error) {
	content, err := s.read(e)
	if err != nil {
		return nil, err
	}
	err = json.Unmarshal([]byte(content), &revisions)
	return revisions, err
}
