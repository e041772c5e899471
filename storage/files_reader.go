package storage

import (
	"errors"
	"fmt"
	"io"
)

// fileReader reads a file as one stream by opening its chunks one after the other. At most one chunk is open at a time.
// It is not safe for concurrent use.
type fileReader struct {
	files *fileStore
	left  []ChunkID
	chunk *Chunk
	at    int64 // in the open chunk
}

// Read implements io.Reader. It fills b from the open chunk, and opens and verifies the next chunk when the open one is
// used up. It returns ErrNotFound on reaching a chunk that is missing or damaged.
func (f *fileReader) Read(b []byte) (int, error) {
	for f.chunk == nil || f.at == f.chunk.Size {
		if err := f.Close(); err != nil {
			return 0, err
		}
		if len(f.left) == 0 {
			return 0, io.EOF
		}
		var err error
		if f.chunk, err = f.files.openChunk(f.left[0]); err != nil {
			return 0, fmt.Errorf("read file: %w", err)
		}
		f.left, f.at = f.left[1:], 0
	}
	n, err := f.chunk.ReadAt(b[:min(int64(len(b)), f.chunk.Size-f.at)], f.at)
	if f.at += int64(n); errors.Is(err, io.EOF) && n > 0 {
		err = nil
	}
	return n, err
}

// Close closes the chunk that is being read, if there is one. It may be called more than once.
func (f *fileReader) Close() (err error) {
	if f.chunk != nil {
		err = f.chunk.Close()
		f.chunk = nil
	}
	return err
}
