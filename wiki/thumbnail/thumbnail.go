// Package thumbnail makes the small pictures of the list of files, and smaller copies for pages. It reads PNG, JPEG
// and GIF, one at a time. One decoding yields all copies of a picture, which are kept on disk, or in memory if the disk
// has no room for them.
//
// The package checks no rights: a caller must have got the revision of a file through its reader's view of the wiki.
package thumbnail

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

const (
	// MaxBytes bounds the file of a picture.
	MaxBytes = 32 << 20
	// maxTime bounds how long one picture keeps the others waiting.
	maxTime = 20 * time.Second
	// maxWait is how long a reader waits for a copy of a file that this node has, also behind other pictures.
	maxWait    = 30 * time.Second
	keptBytes  = 16 << 20 // of the copies in memory
	keptShapes = 10_000
)

// ErrUnusable is the error for a file that is no picture, or one that takes too much memory or time.
var ErrUnusable = errors.New("no thumbnail can be made of this file")

// Fits reports whether a file may have a thumbnail, by its name and size.
func Fits(name string, size int64) bool {
	return size <= MaxBytes && hasEnding(name, ".png", ".jpg", ".jpeg", ".gif")
}

func hasEnding(name string, endings ...string) bool {
	return slices.Contains(endings, strings.ToLower(path.Ext(name)))
}

// contentID is equal for files with equal bytes, so a renamed picture keeps its copies.
type contentID string

func idOf(v *page.FileVersion) contentID {
	sum := sha256.Sum256(v.Manifest.Encode())
	return contentID(hex.EncodeToString(sum[:16]))
}

// copyKey names one copy of a picture. The width of the thumbnail is side.
type copyKey struct {
	id    contentID
	width int
}

// Chunks opens the parts of files that this node has. It never asks another node.
type Chunks interface {
	OpenChunk(id storage.ChunkID) (*storage.Chunk, error)
}

// Maker is safe for concurrent use.
type Maker struct {
	chunks Chunks
	folder *Folder
	kept   *lru.Cache[copyKey, []byte] // what the folder did not take; empty if there can be no such copy
	shapes *lru.Cache[contentID, Shape]

	turn chan struct{} // full while a picture is decoded
	// These bound the bytes of the files that wait for their turn. Files that come from other nodes have their own
	// allowance, so that a slow line holds up no file that is here.
	local, fetched *semaphore.Weighted

	mu     sync.Mutex
	making map[contentID]chan struct{} // each is closed when the work on its picture ends
}

// NewMaker returns a maker that keeps its copies in folder.
func NewMaker(chunks Chunks, folder *Folder) *Maker {
	return &Maker{
		chunks:  chunks,
		folder:  folder,
		kept:    lru.New[copyKey, []byte](keptBytes, nil),
		shapes:  lru.New[contentID, Shape](keptShapes, nil),
		turn:    make(chan struct{}, 1),
		local:   semaphore.NewWeighted(MaxBytes),
		fetched: semaphore.NewWeighted(MaxBytes),
		making:  map[contentID]chan struct{}{},
	}
}

// Clear drops all that is kept in memory.
func (m *Maker) Clear() {
	m.kept.Clear()
	m.shapes.Clear()
}

// Forget returns when no copy of an erased file is left. After an error, call it again.
func (m *Maker) Forget() error {
	m.Clear()
	return m.folder.sweep()
}

// Of returns the middle square of the picture v, as a small PNG. It reads the bytes of v from file, unless its copies
// were made before.
func (m *Maker) Of(ctx context.Context, v *page.FileVersion, file io.Reader) ([]byte, error) {
	return m.Copy(ctx, v, file, side)
}

// Copy is like [Maker.Of], but returns the whole picture, in its own format and a width of [CopyWidth]. The error is
// [ErrUnusable] if the original should be shown.
func (m *Maker) Copy(ctx context.Context, v *page.FileVersion, file io.Reader, width int) ([]byte, error) {
	if v.Manifest.Size > MaxBytes {
		return nil, ErrUnusable
	}
	key := copyKey{idOf(v), width}
	if shape, _ := m.shapes.Get(key.id); width != side && shape.Width > 0 && !shape.hasCopy(width) {
		return nil, ErrUnusable // the original need not wait for the narrower copies
	}
	small, found := m.find(key)
	if !found {
		var err error
		small, err = m.create(ctx, key, v, file)
		if err != nil {
			return nil, err
		}
	}
	if len(small) == 0 {
		return nil, ErrUnusable
	}
	return small, nil
}

func (m *Maker) find(key copyKey) (small []byte, found bool) {
	if small, found := m.kept.Get(key); found {
		return small, true
	}
	return m.folder.copy(key)
}

// create makes and keeps all copies of v, and returns the one that key names. Interrupted work is not kept.
func (m *Maker) create(ctx context.Context, key copyKey, v *page.FileVersion, file io.Reader) ([]byte, error) {
	allowance := m.fetched
	if v.Missing == 0 { // otherwise the original would be no quicker than its copy
		limited, cancel := context.WithTimeoutCause(ctx, maxWait, ErrUnusable)
		defer cancel()
		ctx, allowance = limited, m.local
	}
	release, err := m.claim(ctx, key.id)
	if err != nil {
		return nil, err
	}
	defer release()
	if small, found := m.find(key); found { // made during the wait
		return small, nil
	}
	if allowance.Acquire(ctx, v.Manifest.Size) != nil {
		return nil, context.Cause(ctx)
	}
	defer allowance.Release(v.Manifest.Size)
	whole := make([]byte, v.Manifest.Size)
	if _, err := io.ReadFull(interruptible{ctx, file, MaxBytes}, whole); err != nil {
		return nil, fmt.Errorf("read a picture: %w", err)
	}
	made, err := m.convertInTurn(ctx, whole)
	if err != nil {
		return nil, err
	}
	m.keep(key, v.Hash, made)
	return made.byWidth[key.width], nil
}

// claim waits until nobody else works on the picture id, so that readers who come together fetch and decode it once.
func (m *Maker) claim(ctx context.Context, id contentID) (release func(), err error) {
	own := make(chan struct{})
	release = func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		delete(m.making, id)
		close(own)
	}
	for {
		m.mu.Lock()
		other, isTaken := m.making[id]
		if !isTaken {
			m.making[id] = own
		}
		m.mu.Unlock()
		if !isTaken {
			return release, nil
		}
		select {
		case <-other:
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

// convertInTurn waits until no other picture is being decoded, and makes the copies of file.
func (m *Maker) convertInTurn(ctx context.Context, file []byte) (copies, error) {
	select {
	case m.turn <- struct{}{}:
		defer func() { <-m.turn }()
	case <-ctx.Done():
		return copies{}, context.Cause(ctx)
	}
	ctx, cancel := context.WithTimeoutCause(ctx, maxTime, ErrUnusable)
	defer cancel()
	made := convert(ctx, file)
	if len(made.byWidth) == 0 && ctx.Err() != nil {
		return copies{}, context.Cause(ctx)
	}
	return made, nil
}

// keep stores the copies that were made of a commit's file. If only memory is left for them, it leaves out the widest
// unless that was asked for, since it takes more room than all others together.
func (m *Maker) keep(asked copyKey, commit storage.Hash, made copies) {
	const entryBytes = 200
	m.shapes.Put(asked.id, made.shape, 1)
	if len(made.byWidth) > 0 && m.folder.put(asked.id, commit, made) {
		return
	}
	for _, width := range append(Widths(), side) {
		small := made.byWidth[width]
		if width < maxCopyWidth || width == asked.width || small == nil {
			m.kept.Put(copyKey{asked.id, width}, small, entryBytes+len(small))
		}
	}
}
