// Package canary lets tests find a text in the files of a node, also where it is compressed.
// It changes nothing there, and takes no lock, so the node may be running.
package canary

import (
	"bytes"
	"compress/zlib"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/recovery"
)

// Hit is a file that has the text.
type Hit struct {
	File string // relative to the directory
	// Layer is how it was read: "raw", "table" or "log" of Pebble, "pack" of git, or "index" of the search.
	Layer string
}

// maxInflated bounds what is read of one deflated object, in bytes.
const maxInflated = 64 << 20

// Find returns the files below dir that have a text, once for each layer. A node may be running there.
//
// The search index has only words, so give the text a word that occurs nowhere else.
func Find(dir string, text string) ([]Hit, error) {
	if _, err := os.Stat(dir); err != nil {
		return nil, err
	}
	var hits []Hit
	seen := map[string]bool{}
	for again := true; again; { // the content of a file that has vanished may be in a new one
		again = false
		err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
			if err == nil && entry.Type().IsRegular() && !seen[path] {
				seen[path] = true
				hits, err = appendHits(hits, dir, path, []byte(text))
			}
			if errors.Is(err, fs.ErrNotExist) && path != dir {
				again = true
				return nil
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return hits, nil
}

func appendHits(hits []Hit, dir, path string, text []byte) ([]Hit, error) {
	name, err := filepath.Rel(dir, path)
	if err != nil {
		return hits, err
	}
	data, err := os.ReadFile(path)
	if err != nil {
		return hits, err
	}
	if bytes.Contains(data, text) {
		hits = append(hits, Hit{name, "raw"})
	}
	var layer string
	var found bool
	switch base := filepath.Base(path); {
	case recovery.IsTable(base):
		layer = "table"
		found, err = inEntries(recovery.ReadTable, path, text)
	case recovery.IsLog(base):
		layer = "log"
		found, err = inEntries(recovery.ReadLog, path, text)
	case filepath.Ext(base) == ".zap":
		layer = "index"
		found, err = inSegment(data, text)
	default: // only the first chunk of a pack has its header
		layer = "pack"
		found = inDeflated(data, text)
	}
	if err != nil {
		return hits, fmt.Errorf("read %s: %w", path, err)
	}
	if found {
		hits = append(hits, Hit{name, layer})
	}
	return hits, nil
}

type entryReader func(vfs.FS, string, func(recovery.Entry) error) (damaged []string, err error)

// inEntries ignores damage, because a file that is being written looks the same.
func inEntries(read entryReader, path string, text []byte) (found bool, err error) {
	_, err = read(vfs.Default, path, func(e recovery.Entry) error {
		found = found || bytes.Contains(e.Key, text) || bytes.Contains(e.Value, text) || inDeflated(e.Value, text)
		return nil
	})
	if err == nil && !found {
		_, err = os.Stat(path) // so does one that has vanished
	}
	return found, err
}

// inDeflated inflates from each place that looks like the header of a zlib stream.
func inDeflated(data, text []byte) bool {
	for i := 0; i+2 < len(data); i++ {
		if data[i] != 0x78 || (0x7800+int(data[i+1]))%31 != 0 {
			continue
		}
		stream, err := zlib.NewReader(bytes.NewReader(data[i:]))
		if err != nil {
			continue
		}
		plain, _ := io.ReadAll(io.LimitReader(stream, maxInflated)) // what comes before a cut counts
		if bytes.Contains(plain, text) {
			return true
		}
	}
	return false
}
