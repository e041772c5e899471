package thumbnail

import (
	"bytes"
	"context"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// This file makes the copies of new photos before a reader asks. Whatever it leaves out is made for the first reader.

const (
	// maxQueued bounds the uploads that wait for their copies, and also those that wait for their bytes.
	maxQueued = 1000
	// newFor is how long an upload at another node counts as new. So a node that joins does not decode the whole wiki.
	newFor = time.Hour
	// arrivalPause is the time between two looks at files whose bytes have not arrived.
	arrivalPause = 5 * time.Second
)

// Commits tells of new commits, as [storage.Store.Watch] does.
type Commits interface {
	Watch(fn func([]storage.Committed)) (cancel func())
}

// Files finds the current revision of a file, as [page.Service.File] does.
type Files interface {
	File(name page.FileName) (*page.File, error)
}

// upload is a picture that has got a new revision.
type upload struct {
	name page.FileName
	seen time.Time
}

// WorkAhead makes the copies of each photo that is uploaded from now on, in a goroutine of owner. It fetches nothing,
// and does nothing while the disk has no room to spare.
func (m *Maker) WorkAhead(owner *task.Group, commits Commits, files Files) {
	uploads := make(chan upload, maxQueued)
	cancel := commits.Watch(func(batch []storage.Committed) {
		for i := range batch {
			if name, isNew := newPicture(&batch[i]); isNew {
				select {
				case uploads <- upload{name, time.Now()}:
				default: // a save never waits
				}
			}
		}
	})
	started := owner.Go(func(ctx context.Context) {
		defer cancel()
		m.prepareAll(ctx, uploads, files)
	})
	if !started {
		cancel()
	}
}

func newPicture(c *storage.Committed) (name page.FileName, isNew bool) {
	if c.Kind != storage.KindFile || !Fits(c.Path, 0) || !c.Own && time.Since(c.Author.When()) > newFor {
		return "", false
	}
	return page.FileOfPath(c.Path)
}

// prepareAll works on uploads until ctx ends. It comes back to those whose bytes have not arrived, while they are new.
func (m *Maker) prepareAll(ctx context.Context, uploads <-chan upload, files Files) {
	isSettled := func(u upload) bool {
		return ctx.Err() != nil || m.prepare(ctx, u.name, files) || time.Since(u.seen) > newFor
	}
	var incomplete []upload
	var again <-chan time.Time
	for {
		select {
		case u := <-uploads:
			if !isSettled(u) && len(incomplete) < maxQueued {
				incomplete = append(incomplete, u)
			}
		case <-again:
			incomplete = slices.DeleteFunc(incomplete, isSettled)
			again = nil
		case <-ctx.Done():
			return
		}
		if again == nil && len(incomplete) > 0 {
			again = time.After(arrivalPause)
		}
	}
}

// prepare makes the copies of a file if it is a photo. It returns false if bytes of it are missing. It reports no
// errors, since the first reader repeats the work and is told of them.
func (m *Maker) prepare(ctx context.Context, name page.FileName, files Files) (isSettled bool) {
	f, err := files.File(name)
	if err != nil || f.Shown == nil {
		return true
	}
	v := f.Shown
	if !IsPhoto(string(name), v.Manifest.Size) || !m.folder.hasRoom(v.Manifest.Size) {
		return true
	}
	if v.Missing > 0 {
		return false
	}
	_, _ = m.Of(ctx, v, &localFile{maker: m, rest: v.Manifest.Chunks})
	return true
}

// localFile reads a file from this node's disk. It fails at a missing chunk.
type localFile struct {
	maker *Maker
	chunk bytes.Reader
	rest  []storage.ChunkID
}

// Read implements io.Reader.
func (f *localFile) Read(p []byte) (int, error) {
	if f.chunk.Len() == 0 && len(f.rest) > 0 {
		content, err := f.maker.readChunk(f.rest[0])
		if err != nil {
			return 0, err
		}
		f.chunk.Reset(content)
		f.rest = f.rest[1:]
	}
	return f.chunk.Read(p)
}
