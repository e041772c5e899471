package files

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

const (
	// firstChunkTime is how long a reader waits for the first missing chunk of a
	// file, nextChunkTime for each further one.
	firstChunkTime = 10 * time.Second
	nextChunkTime  = 60 * time.Second
	// passTime replaces both at a node that lacks room, where the file would not be there later either. The wait ends
	// much earlier if no neighbor sends anything.
	passTime = 10 * time.Minute
	// waitingBytes is the memory that a request counts for while it may wait for other nodes. It bounds their number.
	waitingBytes = 64 << 10
)

// fileContent reads a file, and gets missing chunks from other nodes. It implements io.ReaderAt for one caller at a
// time, and has at most two chunks open.
type fileContent struct {
	ctx   context.Context
	h     *server.View
	v     *page.FileVersion
	until int64         // the last byte that the reader is expected to want
	held  *limit.Holder // nil if the file is complete
	// isPrefetch means that a browser asks for later use, and nobody has opened the file.
	isPrefetch bool

	index     int               // of the open chunk
	chunk     *io.SectionReader // its bytes
	stored    *storage.Chunk    // nil if it has passed through
	next      *nextChunk        // nil unless one is being opened
	started   bool
	rechecked bool // the store has looked for lost chunks of the file
}

// openFile returns the bytes of v, for the response w to the request r. The caller closes the result.
func (h *Handler) openFile(w http.ResponseWriter, r *http.Request, v *page.FileVersion) *fileContent {
	return openContent(h.View, w, r, v)
}

func openContent(h *server.View, w http.ResponseWriter, r *http.Request, v *page.FileVersion) *fileContent {
	c := &fileContent{ctx: r.Context(), h: h, v: v, index: -1, until: v.Manifest.Size - 1}
	if v.Missing > 0 {
		c.held = h.HoldAnswer(w, r)
		c.isPrefetch = r.Header.Get("Purpose") == "prefetch"
	}
	return c
}

// Close lets go of the chunk that is open, and of its memory.
func (c *fileContent) Close() {
	c.closeChunk()
	c.next.discard()
	if c.held != nil {
		c.held.Release()
	}
}

// hold accounts for so many bytes of memory. It fails if the node has too little.
func (c *fileContent) hold(bytes int) error {
	if c.held == nil {
		return nil
	}
	return c.held.Grow(int64(bytes))
}

func (c *fileContent) closeChunk() {
	if c.stored != nil {
		_ = c.stored.Close() // nothing was written
	}
	c.chunk, c.stored = nil, nil
}

func (c *fileContent) whole() io.Reader { return io.NewSectionReader(c, 0, c.v.Manifest.Size) }

// ReadAt implements io.ReaderAt.
func (c *fileContent) ReadAt(b []byte, offset int64) (n int, _ error) {
	for n < len(b) {
		at := offset + int64(n)
		if at >= c.v.Manifest.Size {
			return n, io.EOF
		}
		if err := c.open(int(at / storage.MaxChunk)); err != nil {
			return n, err
		}
		read, err := c.chunk.ReadAt(b[n:], at%storage.MaxChunk)
		n += read
		if err != nil && (read == 0 || !errors.Is(err, io.EOF)) {
			return n, err
		}
	}
	return n, nil
}

// open opens a chunk of the file. It fetches a missing chunk from other nodes.
func (c *fileContent) open(index int) error {
	if c.chunk != nil && c.index == index {
		return nil
	}
	c.closeChunk()
	m := storage.MissingChunk{ID: c.v.Manifest.Chunks[index], Size: c.v.Manifest.ChunkSize(index), Arrival: c.v.Arrival, Index: index}
	err := c.openStored(m.ID)
	if errors.Is(err, storage.ErrNotFound) {
		err = c.openMissing(m)
	}
	if err != nil {
		return err
	}
	if size := c.chunk.Size(); size != int64(m.Size) {
		c.closeChunk()
		return fmt.Errorf("%w: chunk %d of file %.100q has %d bytes, not %d", storage.ErrCorrupt, index, c.v.Path, size, m.Size)
	}
	c.started, c.index = true, index
	if c.next == nil && c.v.Missing == 0 && int64(index+1)*storage.MaxChunk <= c.until {
		c.next = openNextChunk(c.h.Store, c.v.Manifest.Chunks[index+1])
	}
	return nil
}

func (c *fileContent) openStored(id storage.ChunkID) error {
	stored := c.next.take(id)
	c.next = nil
	if stored == nil {
		var err error
		if stored, err = c.h.Store.OpenChunk(id); err != nil {
			return err
		}
	}
	c.stored, c.chunk = stored, io.NewSectionReader(stored, 0, stored.Size)
	return nil
}

// openMissing gets the chunk m from another node, and opens it: on the disk, or in memory if the disk has no room.
func (c *fileContent) openMissing(m storage.MissingChunk) error {
	lacksRoom := c.h.NodeInfo.Shortage() != nil
	if lacksRoom && c.isPrefetch { // the line may be costly
		return server.ErrFileElsewhere
	}
	if err := c.hold(waitingBytes); err != nil {
		return err
	}
	isKnown := (c.v.Missing > 0 || c.rechecked) && c.h.NodeInfo.AwaitsChunk(m.ID)
	if !isKnown { // a recheck looks at all chunks of the file, and saves wait meanwhile
		if _, err := c.h.Store.RecheckChunks(c.v.Hash); err != nil && !errors.Is(err, storage.ErrDiskFull) {
			return err
		}
		c.rechecked = true
	}
	passed, err := c.fetch(m, c.patience(lacksRoom))
	switch {
	case c.ctx.Err() != nil:
		return c.ctx.Err()
	case err != nil && lacksRoom:
		return server.ErrFileElsewhere
	case err != nil:
		return fmt.Errorf("%w: %w", server.ErrFileAbsent, err)
	case passed == nil:
		return c.openStored(m.ID)
	}
	c.chunk = io.NewSectionReader(bytes.NewReader(passed), 0, int64(len(passed)))
	return c.hold(len(passed)) // until the client has read it
}

// patience returns how long the reader waits for the next missing chunk.
func (c *fileContent) patience(lacksRoom bool) time.Duration {
	switch {
	case lacksRoom:
		return passTime
	case c.started:
		return nextChunkTime
	}
	return firstChunkTime
}

// fetch waits at most patience for the chunk m. It returns its bytes if it has passed through, and nil if it is stored.
func (c *fileContent) fetch(m storage.MissingChunk, patience time.Duration) (passed []byte, err error) {
	ctx, cancel := context.WithTimeout(c.ctx, patience)
	defer cancel()
	ahead := max(int(c.until/storage.MaxChunk)-m.Index, 0)
	return c.h.Mesh.ReadChunk(ctx, m, ahead)
}

// FirstRange returns the first and the last byte that r asks for in its first range, of a file with size bytes. It takes
// the whole file in doubt.
func FirstRange(r *http.Request, size int64) (first, last int64) {
	text, ok := strings.CutPrefix(r.Header.Get("Range"), "bytes=")
	if !ok {
		return 0, size - 1
	}
	text, _, _ = strings.Cut(text, ",")
	from, to, _ := strings.Cut(strings.TrimSpace(text), "-")
	first, firstErr := strconv.ParseInt(from, 10, 64)
	last, lastErr := strconv.ParseInt(to, 10, 64)
	switch {
	case from == "" && lastErr == nil && last > 0: // the last so many bytes
		return max(0, size-last), size - 1
	case firstErr != nil || first >= size:
		return 0, size - 1
	case lastErr != nil || last < first:
		return first, size - 1
	}
	return first, min(last, size-1)
}
