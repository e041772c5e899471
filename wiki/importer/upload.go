package importer

import (
	"context"
	"fmt"
)

// Files are sent side by side, because each mostly waits for a round trip and for the node's disk. Their bytes are
// bounded too, because some sources hold them in memory. A file beyond that bound goes alone.
const (
	maxUploads     = 8
	maxUploadBytes = 8 << 20
)

// uploads are the files that are on their way to the node. Only their requests run in other goroutines.
type uploads struct {
	running int
	bytes   int64
	ended   chan uploadEnd
	onDone  func()
	err     error // the first one
}

type uploadEnd struct {
	size int64
	err  error
}

func newUploads(onDone func()) *uploads {
	return &uploads{ended: make(chan uploadEnd, maxUploads), onDone: onDone}
}

// makeRoom waits until a file may start. It fails once an upload has failed.
func (u *uploads) makeRoom(size int64) error {
	for u.running == maxUploads || u.running > 0 && u.bytes+size > maxUploadBytes {
		u.awaitOne()
	}
	return u.err
}

func (u *uploads) start(size int64, send func() error) {
	u.running++
	u.bytes += size
	go func() { u.ended <- uploadEnd{size, send()} }()
}

func (u *uploads) awaitOne() {
	end := <-u.ended
	u.running--
	u.bytes -= end.size
	if end.err == nil {
		u.onDone()
	} else if u.err == nil {
		u.err = end.err
	}
}

func (u *uploads) awaitAll() error {
	for u.running > 0 {
		u.awaitOne()
	}
	return u.err
}

// uploadAll sends files, and stores their results.
func (im *Import) uploadAll(ctx context.Context, node Node, files []*entry) error {
	done := 0
	running := newUploads(func() {
		done++
		im.options.Progress("uploading", done, len(files))
	})
	for _, e := range files {
		if err := im.startUpload(ctx, node, e, running); err != nil {
			_ = running.awaitAll() // one reason is enough
			return err
		}
	}
	return running.awaitAll()
}

func (im *Import) startUpload(ctx context.Context, node Node, e *entry, running *uploads) error {
	failed := func(err error) error { return fmt.Errorf("import %s: %w", e.File, err) }
	item, err := im.item(ctx, e)
	if err != nil {
		return failed(err)
	}
	content, size, err := im.inventory.OpenAttachment(e.File)
	if err != nil {
		return failed(err)
	}
	if err := running.makeRoom(size); err != nil {
		content.Close()
		return err
	}
	running.start(size, func() error {
		defer content.Close()
		response, err := node.Upload(ctx, e.withBase(im.request), item, content, size)
		if err == nil {
			err = setResults([]*entry{e}, response)
		}
		if err != nil {
			return failed(err)
		}
		return nil
	})
	return nil
}
