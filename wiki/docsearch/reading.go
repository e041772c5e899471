package docsearch

import (
	"context"
	"errors"
	"time"

	"github.com/erwik/erwik/internal/api/filesearch"
	"github.com/erwik/erwik/internal/lib/doctext"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

// This file is the part of the worker that fills the shelf, and comes back to what it could not read.

const (
	// readingTime is how long the worker goes on to further documents before it indexes those that it has read.
	readingTime = time.Second
	// The pause after a failure that may pass doubles from firstRetry to lastRetry. A restart ends it.
	firstRetry = 5 * time.Minute
	lastRetry  = 7 * 24 * time.Hour
	// lookPause is how long each absent document delays the next look at all of them. So looks take a bounded share of
	// the time, also at a node that lacks most files for good.
	lookPause = 2 * time.Millisecond
)

// setback describes the failures in a row to read a content, if they may pass.
type setback struct {
	obstacle filesearch.State
	count    int
	until    time.Time
}

// readSome gives unread documents their turn, for about readingTime.
func (w *worker) readSome(ctx context.Context) error {
	began := time.Now()
	for d := range w.unread {
		if err := w.read(ctx, d); err != nil {
			return err
		}
		delete(w.unread, d)
		if time.Since(began) > readingTime || !w.hasRoom() {
			break
		}
	}
	return nil
}

// read puts the text of d on the shelf and makes d due, or else has it wait. An error is the node's, not the document's.
func (w *worker) read(ctx context.Context, d *document) error {
	if _, err := w.shelf.load(d.content); err == nil { // it was read under another name
		w.list.reopen(d)
		return nil
	}
	switch {
	case !w.list.has(d):
	case d.format == doctext.PDF && w.cfg.Reader.LeavesOutPDFs():
		w.list.hinder(d, filesearch.State{Failure: doctext.PDFsLeftOut})
	case w.lacksChunks(d):
		w.list.hinder(d, filesearch.State{Absent: true})
		w.absent[d] = true
	case time.Now().Before(w.setbacks[d.content].until):
		w.postpone(d)
	default:
		return w.shelve(ctx, d)
	}
	return nil
}

// shelve has the reader read d, and keeps the result unless another try may give a better one.
func (w *worker) shelve(ctx context.Context, d *document) error {
	text, err := w.extract(ctx, d)
	failure, isFailure := errors.AsType[doctext.Failure](err)
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.Is(err, storage.ErrNotFound): // a chunk is damaged, or was just erased
		w.setBack(d, filesearch.State{Absent: true})
		return nil
	case err != nil && !isFailure:
		w.reading.Note(err)
		w.setBack(d, filesearch.State{})
		return nil
	case failure.Temporary():
		w.setBack(d, filesearch.State{Failure: failure})
		return nil
	}
	w.reading.Note(nil)
	delete(w.setbacks, d.content)
	defer w.list.reopen(d)
	return w.write(func() error {
		if !w.list.has(d) && !w.list.contents()[d.content] { // it may have been erased meanwhile
			return nil
		}
		return w.shelf.put(d.content, text, failure)
	})
}

func (w *worker) extract(ctx context.Context, d *document) (doctext.Text, error) {
	file, err := openLocal(w.cfg.Store, d.commit)
	if err != nil {
		return doctext.Text{}, err
	}
	defer file.close()
	return w.cfg.Reader.Extract(ctx, d.format, file, file.manifest.Size)
}

// setBack counts a failure to read d, and postpones it.
func (w *worker) setBack(d *document, obstacle filesearch.State) {
	count := w.setbacks[d.content].count + 1
	pause := task.Backoff{First: firstRetry, Max: lastRetry}.After(count)
	w.setbacks[d.content] = setback{obstacle, count, time.Now().Add(pause)}
	w.postpone(d)
}

func (w *worker) postpone(d *document) {
	w.list.hinder(d, w.setbacks[d.content].obstacle)
	w.postponed[d] = true
}

// recallPostponed makes the documents due whose pause has passed.
func (w *worker) recallPostponed() {
	if len(w.postponed) == 0 {
		w.reading.Note(nil)
	}
	for d := range w.postponed {
		if !time.Now().Before(w.setbacks[d.content].until) {
			delete(w.postponed, d)
			w.list.reopen(d)
		}
	}
}

// lacksChunks reports false if the store cannot tell, since reading then reports the reason.
func (w *worker) lacksChunks(d *document) bool {
	missing, err := w.cfg.Store.MissingBytes(d.arrival)
	return err == nil && missing > 0
}

// transfers changes when a file becomes complete, unless another one loses a chunk at the same time.
type transfers struct {
	incomplete int
	uploads    uint64
}

// recallArrived makes the documents due whose chunks have arrived. It looks at them only if a file may have become
// complete, or firstRetry has passed.
func (w *worker) recallArrived() {
	since := time.Since(w.lookedAt)
	if len(w.absent) == 0 || since < time.Duration(len(w.absent))*lookPause {
		return
	}
	now := transfers{w.cfg.Store.Stats().Incomplete, w.list.news.uploads.Load()}
	if now == w.transfers && since < firstRetry {
		return
	}
	w.transfers, w.lookedAt = now, time.Now()
	for d := range w.absent {
		if !w.lacksChunks(d) {
			delete(w.absent, d)
			w.list.hinder(d, filesearch.State{})
			w.list.reopen(d)
		}
	}
}
