package storage

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/erwik/erwik/internal/lib/filesize"
)

const (
	// readStep is how much of an upload is read at once, in bytes.
	readStep = 64 << 10
	// After its first serialChunks, an upload lets other goroutines write its chunks. All uploads share
	// maxChunkWriters of those, each of which holds one chunk in memory.
	serialChunks    = 4
	maxChunkWriters = 4
)

// read consumes r chunk by chunk, fills in the upload's manifest, and writes each chunk that the store lacks to a
// temporary file. It returns ErrTooLarge once the file exceeds most bytes.
//
// Each byte is hashed twice, for its chunk and for the whole file, and each chunk waits for a sync. So a long upload
// hashes and writes its chunks while it reads the next ones. All of that has ended when read returns.
func (u *Upload) read(ctx context.Context, r io.Reader, most int64) error {
	writers, ctx := errgroup.WithContext(ctx)
	readErr := u.split(ctx, r, min(most, filesize.Max), writers)
	if err := writers.Wait(); err != nil { // it may have cancelled the reading
		return err
	}
	return readErr
}

// split is the part of read that runs in the caller's goroutine. It starts the others in writers.
func (u *Upload) split(ctx context.Context, r io.Reader, most int64, writers *errgroup.Group) error {
	f := u.files
	whole := sha256.New()
	buffer := make([]byte, 0, readStep) // enough for most files
	for index := 0; ; index++ {
		data, ended, err := f.readChunk(ctx, r, buffer, whole)
		if err != nil {
			return err
		}
		u.manifest.Size += int64(len(data))
		if u.manifest.Size > most {
			return fmt.Errorf("%w: file of more than %d bytes", ErrTooLarge, most)
		}
		switch {
		case len(data) == 0:
		case index >= serialChunks && !ended && f.writers.TryAcquire(1):
			buffer = f.chunkBuffer()
			writers.Go(func() error {
				defer f.writers.Release(1)
				defer f.buffers.Put(&data)
				return u.addChunk(ctx, index, sha256.Sum256(data), data)
			})
		default:
			buffer = data[:0]
			var id ChunkID
			if index == 0 { // the hash of the whole file has seen no more yet
				whole.Sum(id[:0])
			} else {
				id = sha256.Sum256(data)
			}
			if err := u.addChunk(ctx, index, id, data); err != nil {
				return err
			}
		}
		if ended {
			whole.Sum(u.manifest.SHA256[:0])
			return nil
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
}

// takeHashed is read for a file that is one chunk at most, and has the SHA-256 sum.
func (u *Upload) takeHashed(ctx context.Context, data []byte, sum [sha256.Size]byte) error {
	if len(data) > MaxChunk {
		return fmt.Errorf("%w: chunk of %d bytes", ErrTooLarge, len(data))
	}
	u.manifest.Size, u.manifest.SHA256 = int64(len(data)), sum
	if err := u.files.throttleUpload(ctx, len(data)); err != nil || len(data) == 0 {
		return err
	}
	return u.addChunk(ctx, 0, sum, data)
}

// chunkBuffer returns an empty buffer with room for a chunk.
func (f *fileStore) chunkBuffer() []byte {
	if used, ok := f.buffers.Get().(*[]byte); ok {
		return (*used)[:0]
	}
	return make([]byte, 0, MaxChunk)
}

// readChunk reads the next chunk of an upload from r and appends it to data. The boolean result reports whether r has
// reached EOF. The bytes are also written to sum for hashing. Reading pauses while the node is busy with edits.
// io.ErrUnexpectedEOF is returned as an error, so that a broken connection is not mistaken for a shorter file.
func (f *fileStore) readChunk(ctx context.Context, r io.Reader, data []byte, sum io.Writer) (_ []byte, ended bool, err error) {
	for len(data) < MaxChunk && err == nil {
		n := len(data)
		if n == cap(data) {
			data = slices.Grow(data, MaxChunk-n)
		}
		var more int
		more, err = r.Read(data[n:min(cap(data), MaxChunk, n+readStep)])
		data = data[:n+more]
		sum.Write(data[n:]) // a hash returns no error
		if waitErr := f.throttleUpload(ctx, more); waitErr != nil {
			return data, false, waitErr
		}
	}
	if errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
		return data, true, nil
	}
	return data, false, err
}
