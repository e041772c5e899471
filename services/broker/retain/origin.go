package retain

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"time"

	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
)

// The description of an origin stands in two files, because its journal is useless without it.
const (
	originFile = "origin.json"
	spareFile  = "spare.json"
)

// origin describes a journal and all its copies.
type origin struct {
	ID      string        `json:"id"`
	Node    format.NodeID `json:"node"`
	Created time.Time     `json:"created"`
	Rule
}

// storedOrigin is the content of those files.
type storedOrigin struct {
	origin
	Sum string `json:"sum,omitempty"` // release 0.3.0 writes none
}

func (o origin) sum() string {
	text := fmt.Appendf(nil, "%s %s %d %s %d %d", o.ID, o.Node, o.Created.UnixNano(), o.Pattern, o.Age, o.Bytes)
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE(text))
}

func readOriginFile(dir, name string) (stored storedOrigin, err error) {
	path := filepath.Join(dir, name)
	text, err := os.ReadFile(path)
	if err != nil {
		return stored, err
	}
	err = json.Unmarshal(text, &stored)
	if err != nil || stored.ID != filepath.Base(dir) || stored.Sum != "" && stored.Sum != stored.sum() {
		return stored, fmt.Errorf("%s is damaged", path)
	}
	return stored, nil
}

// readOrigin returns the description in the folder of a journal, and whether both of its files are in order.
func readOrigin(dir string) (o origin, whole bool, err error) {
	main, mainErr := readOriginFile(dir, originFile)
	spare, spareErr := readOriginFile(dir, spareFile)
	switch {
	case mainErr == nil:
		return main.origin, spareErr == nil && main.Sum != "" && main.Sum == spare.Sum, nil
	case spareErr == nil:
		return spare.origin, false, nil
	}
	return o, false, mainErr
}

// redescribe puts back the description of a journal whose folder was deleted while the node ran.
func (s *Store) redescribe(h *held) {
	if _, err := os.Stat(s.path(h.ID, originFile)); !errors.Is(err, os.ErrNotExist) {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byID[h.ID] != h { // it has expired
		return
	}
	o := h.origin
	o.Limits = h.Stats().Limits
	if err := errors.Join(os.MkdirAll(s.path(h.ID, ""), 0o700), s.describe(o)); err != nil {
		s.cfg.Logger.Warn("renew the description of kept messages", "origin", h.ID, "err", err)
	}
}

// describe replaces the files that describe an origin.
func (s *Store) describe(o origin) error {
	text, err := json.Marshal(storedOrigin{o, o.sum()})
	if err != nil {
		return err
	}
	text = append(text, '\n')
	dir := s.path(o.ID, "")
	return errors.Join(datadir.WriteFile(nil, dir, originFile, text), datadir.WriteFile(nil, dir, spareFile, text))
}
