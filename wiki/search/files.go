package search

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime/debug"
	"sync"
	"time"

	"github.com/blevesearch/bleve/v2/index/scorch"

	"github.com/erwik/erwik/storage/datadir"
)

// bleve trusts its files, and reads them in goroutines whose panics nobody can recover. So it gets verified
// files only.

const (
	// sealName is the file with the checksums of a closed index.
	sealName = "checksums"
	// verifyEvery is how long a segment that looks unchanged counts as verified.
	verifyEvery = 10 * time.Minute
)

var errDamaged = errors.New("the search index is damaged")

// checksums lists the checksum of each file of a closed index.
func checksums(dir string) (list []byte, err error) {
	files := os.DirFS(dir)
	err = fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || name == sealName {
			return err
		}
		f, err := files.Open(name)
		if err != nil {
			return err
		}
		defer f.Close()
		sum := crc32.New(crc32.MakeTable(crc32.Castagnoli))
		size, err := io.Copy(sum, f)
		list = fmt.Appendf(list, "%08x %d %s\n", sum.Sum32(), size, name)
		return err
	})
	return list, err
}

// seal records the checksums of a closed index.
func seal(dir string) error {
	if err := syncOwnFiles(dir); err != nil {
		return err
	}
	list, err := checksums(dir)
	if err != nil {
		return err
	}
	return datadir.WriteFile(nil, dir, sealName, list)
}

// syncOwnFiles syncs the files beside bleve's folder, or a power failure could break the seal.
func syncOwnFiles(dir string) error {
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		if entry.IsDir() {
			continue
		}
		file, openErr := os.OpenFile(filepath.Join(dir, entry.Name()), os.O_WRONLY, 0)
		if openErr != nil {
			return openErr
		}
		err = errors.Join(err, file.Sync(), file.Close())
	}
	return err
}

// unseal verifies an index before it is opened. It reports false if there is none, or if it was not closed. So whatever
// makes bleve crash does so only once.
func unseal(dir string) (bool, error) {
	path := filepath.Join(dir, sealName)
	want, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	got, sumErr := checksums(dir)
	if err = errors.Join(err, sumErr); err != nil {
		return false, err
	}
	if !bytes.Equal(got, want) {
		return false, fmt.Errorf("%w: its files differ from %s", errDamaged, path)
	}
	return true, os.Remove(path)
}

// segments verifies the segment files of an open index.
type segments struct {
	mu       sync.Mutex
	verified map[string]segmentState // by path
}

type segmentState struct {
	size         int64
	modified, at time.Time
}

// verify reads the segments that are new, have changed, or were verified long ago.
func (s *segments) verify(index *engine) error {
	reader, err := index.Reader()
	if err != nil {
		return err
	}
	defer reader.Close()
	snapshot, onDisk := reader.(*scorch.IndexSnapshot)
	if !onDisk {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	live := make(map[string]segmentState)
	for _, segment := range snapshot.Segments() {
		file, persisted := segment.Segment().(interface{ Path() string })
		if !persisted {
			continue
		}
		state, err := verifySegment(file.Path(), s.verified[file.Path()])
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // a merge has replaced it, and it stays mapped
			return err
		}
		live[file.Path()] = state
	}
	s.verified = live
	return nil
}

// verifySegment checks a file that ends in the CRC-32 of the rest.
func verifySegment(path string, last segmentState) (segmentState, error) {
	info, err := os.Stat(path)
	if err != nil || info.Size() == last.size && info.ModTime().Equal(last.modified) && time.Since(last.at) < verifyEvery {
		return last, err
	}
	f, err := os.Open(path)
	if err != nil {
		return last, err
	}
	defer f.Close()
	sum, want := crc32.NewIEEE(), uint32(0)
	if _, err = io.CopyN(sum, f, max(info.Size()-crc32.Size, 0)); err == nil {
		err = binary.Read(f, binary.BigEndian, &want)
	}
	if err == nil && sum.Sum32() != want {
		err = fmt.Errorf("checksum %08x, not %08x", sum.Sum32(), want)
	}
	if err != nil {
		return last, fmt.Errorf("%w: %s: %w", errDamaged, path, err)
	}
	return segmentState{info.Size(), info.ModTime(), time.Now()}, nil
}

// guarded turns a panic of bleve, or a fault in a file that it has mapped, into errDamaged.
func guarded(fn func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if caught := recover(); caught != nil {
			err = fmt.Errorf("%w: %v", errDamaged, caught)
		}
	}()
	return fn()
}
