package record

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// Carry copies the current versions of a record into this node's current log, unless they are there. Whoever
// has a later commit of that log then has the record. Copies keep their clock and ID, and change no state.
func (t *Table[V]) Carry(ctx context.Context, key string) error {
	t.writing.Lock()
	defer t.writing.Unlock()
	r, err := t.Get(key)
	if err != nil {
		return err
	}
	for _, v := range r.Versions() {
		if t.log == t.store.OwnLog() && t.inLog[v.ID] {
			continue
		}
		if err := t.save(ctx, v.envelope, Note{}); err != nil {
			return err
		}
	}
	return nil
}

// save commits an envelope. The caller holds writing.
func (t *Table[V]) save(ctx context.Context, e *format.Envelope, note Note) error {
	content, err := e.Encode()
	if err != nil {
		return fmt.Errorf("write %s: %w", t.recordType, err)
	}
	path, author := format.RecordPath(t.recordType, e.Key), storage.Ident{Name: cmp.Or(note.Author, t.store.Name())}
	drafts, err := note.drafts(path, author)
	if err != nil {
		return fmt.Errorf("write the note of %s: %w", t.recordType, err)
	}
	change := storage.Draft{Kind: storage.KindRecord, Path: path, Content: content, Author: author, Message: note.Message.String()}
	commits, err := t.store.Save(ctx, append(drafts, change)...)
	if err != nil {
		return fmt.Errorf("write %s: %w", t.recordType, err)
	}
	if t.log != commits[0].Log {
		t.log, t.inLog = commits[0].Log, map[ID]bool{}
	}
	for _, id := range e.Replaces {
		delete(t.inLog, id)
	}
	t.inLog[sha256.Sum256(content)] = true
	return nil
}
