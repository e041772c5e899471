// Package missing lists the chunks that a node has yet to fetch, file by file, so that the network, sticks and git
// can all put small files before large ones.
package missing

import (
	"slices"

	"github.com/erwik/erwik/internal/lib/filesize"
	"github.com/erwik/erwik/storage"
)

const (
	// chunksAtOnce is how many missing chunks are read from the store in one call.
	chunksAtOnce = 4096
	// smallChunks is how many chunks a small file can have.
	smallChunks = int(filesize.MaxSmall / storage.MaxChunk)
)

// File has the missing chunks of one commit, in their order. It is never empty.
type File []storage.MissingChunk

// IsLarge reports whether f lacks a chunk that only a large file has. That spares reading the manifest. A large file
// that lacks only some of its beginning counts as small, and is no more work than one.
func (f File) IsLarge() bool { return f[len(f)-1].Index >= smallChunks }

// Lookup returns the path of f, and whether readers get this revision now, perhaps as one side of a conflict. The path
// is empty for the pack of a git push, and for a commit that a ban has revoked.
func (f File) Lookup(store *storage.Store) (path string, isCurrent bool, err error) {
	arrival := f[0].Arrival
	found, _, err := store.Arrivals(arrival-1, 1)
	if err != nil || len(found) == 0 || found[0].Number != arrival {
		return "", false, err
	}
	heads, err := store.Heads(found[0].Path)
	isCurrent = slices.ContainsFunc(heads, func(h storage.Head) bool { return h.Arrival == arrival })
	return found[0].Path, isCurrent, err
}

// Each calls visit with each incomplete file of store, the newest first, until it returns false or an error. The file
// is valid only during that call.
func Each(store *storage.Store, visit func(File) (more bool, err error)) error {
	var file File
	var after storage.MissingChunk
	for {
		chunks, err := store.MissingChunks(after, chunksAtOnce)
		if err != nil {
			return err
		}
		for _, m := range chunks {
			if len(file) > 0 && m.Arrival != after.Arrival {
				if more, err := visit(file); !more || err != nil {
					return err
				}
				file = file[:0]
			}
			file = append(file, m)
			after = m
		}
		if len(chunks) < chunksAtOnce {
			break
		}
	}
	if len(file) == 0 {
		return nil
	}
	_, err := visit(file)
	return err
}

// SmallFirst returns at most limit missing chunks of store: those of small files, and then those of large ones.
func SmallFirst(store *storage.Store, limit int) ([]storage.MissingChunk, error) {
	var small, large []storage.MissingChunk
	err := Each(store, func(file File) (bool, error) {
		if !file.IsLarge() {
			small = append(small, file...)
		} else if len(large) < limit {
			large = append(large, file...)
		}
		return len(small) < limit, nil
	})
	all := append(small, large...)
	return all[:min(len(all), limit)], err
}

// AnySmall reports whether store lacks chunks of a small file or of a git push, or cannot tell.
func AnySmall(store *storage.Store) bool {
	found := false
	err := Each(store, func(file File) (bool, error) {
		found = !file.IsLarge()
		return !found, nil
	})
	return found || err != nil
}
