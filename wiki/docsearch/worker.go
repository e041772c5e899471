package docsearch

import (
	"context"
	"maps"
	"time"

	"github.com/erwik/erwik/internal/api/filesearch"
	"github.com/erwik/erwik/internal/diskspace"
	"github.com/erwik/erwik/internal/lib/doctext"
	"github.com/erwik/erwik/internal/lib/task"
)

const (
	// A batch for the index ends with batchBytes of text, or with batchDocuments.
	batchBytes     = 512 << 10
	batchDocuments = 200
	// minRoom is the spare room that work needs: for a text and its index.
	minRoom = 16 << 20
	// documentRoom is what a waiting document is taken to need. Its size says little, since most are packed.
	documentRoom = doctext.MaxText
	// keepFormer is how long the text of a former document may stay. The two halves of a rename can arrive apart, and
	// a deletion is often undone.
	keepFormer = time.Hour

	// shortPause is the time between two looks at something that sends no signal, such as the arrival of chunks.
	shortPause = time.Second
	// longPause follows a failure or a lack of room.
	longPause = 30 * time.Second
)

// worker is the state of [Service.Run]. A document that is due goes into the index if the shelf has its text. Otherwise
// it waits in one of the sets here, and is due again when it has been read.
type worker struct {
	*Service
	unread    map[*document]bool
	absent    map[*document]bool // chunks are missing
	postponed map[*document]bool // until the time of their setback
	setbacks  map[contentID]setback

	transfers transfers // as of the last look at absent
	lookedAt  time.Time
	sweepAt   time.Time // zero if the shelf has no former text
	reading   *task.Attempts
}

// Run reads and indexes documents until ctx ends. It first removes what was erased while the service did not run.
func (s *Service) Run(ctx context.Context) {
	w := &worker{
		Service: s, unread: map[*document]bool{}, absent: map[*document]bool{}, postponed: map[*document]bool{},
		setbacks: map[contentID]setback{}, reading: task.NewAttempts("read documents", s.cfg.Logger),
	}
	attempts := task.NewAttempts("index documents", s.cfg.Logger)
	for {
		woken := s.wake.Changed()
		pause, err := w.work(ctx)
		if ctx.Err() != nil {
			return
		}
		attempts.Note(err)
		if err != nil {
			pause, woken = longPause, nil
		}
		task.Wait(ctx, pause, woken)
	}
}

// hasRoom reports whether there is spare room for the next document, or all that wait are small work.
func (s *Service) hasRoom() bool {
	disk := s.cfg.Disk()
	if diskspace.Spare(disk) >= minRoom {
		return true
	}
	waiting := s.list.countUnsettled(func(*document) bool { return true })
	return int64(waiting)*documentRoom <= diskspace.Small(disk)
}

// work does all that can be done now. It returns when to look again without being woken; zero means never.
func (w *worker) work(ctx context.Context) (pause time.Duration, err error) {
	for ctx.Err() == nil && err == nil {
		if err := w.write(func() error { return w.tidy(ctx) }); err != nil {
			return 0, err
		}
		w.recallPostponed()
		w.recallArrived()
		switch isDue := w.list.hasDue(); {
		case !isDue && len(w.unread) == 0:
			return w.idlePause(), nil
		case !w.hasRoom():
			return longPause, nil
		case w.cfg.PagesLag():
			return shortPause, nil
		case isDue:
			err = w.write(func() error { return w.indexBatch(ctx) })
		default:
			err = w.readSome(ctx)
		}
	}
	return 0, err
}

func (w *worker) idlePause() time.Duration {
	switch {
	case len(w.absent) > 0:
		return shortPause
	case len(w.postponed) > 0 || !w.sweepAt.IsZero():
		return longPause
	}
	return 0
}

// tidy makes the index usable, and removes what belongs to former documents.
func (w *worker) tidy(ctx context.Context) error {
	if err := w.resumeIndex(ctx); err != nil {
		return err
	}
	if w.list.takeLosses() {
		for _, set := range []map[*document]bool{w.unread, w.absent, w.postponed} {
			maps.DeleteFunc(set, func(d *document, _ bool) bool { return !w.list.has(d) })
		}
		if w.sweepAt.IsZero() {
			w.sweepAt = time.Now().Add(keepFormer)
		}
		return w.pruneIndex()
	}
	if w.sweepAt.IsZero() || time.Now().Before(w.sweepAt) {
		return nil
	}
	w.sweepAt = time.Time{}
	current := w.list.contents()
	maps.DeleteFunc(w.setbacks, func(id contentID, _ setback) bool { return !current[id] })
	return w.shelf.keepOnly(current)
}

// indexBatch gives some due documents their turn.
func (w *worker) indexBatch(ctx context.Context) error {
	taken := map[*document]summary{}
	var batch []filesearch.Document
	for size, turns := 0, 0; size < batchBytes && turns < batchDocuments; turns++ {
		d := w.list.takeDue()
		if d == nil {
			break
		}
		text, err := w.shelf.load(d.content)
		if err != nil {
			w.unread[d] = true
			continue
		}
		taken[d] = text.summary
		if len(text.passages) > 0 {
			batch = append(batch, filesearch.Document{Key: d.key, Path: string(d.name), Author: d.author, Passages: text.passages})
			size += lengthOf(text.passages)
		}
	}
	err := w.addToIndex(ctx, batch)
	for d, read := range taken {
		if err == nil {
			w.list.settle(d, read)
		} else {
			w.list.reopen(d)
		}
	}
	return err
}

func lengthOf(texts []string) (bytes int) {
	for _, text := range texts {
		bytes += len(text)
	}
	return bytes
}
