package record

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

func (t *core) put(ctx context.Context, key string, value any, note Note) error {
	return t.write(key, func(s state) error { return t.saveOver(ctx, s, value, note) })
}

func (t *core) replace(ctx context.Context, seen state, value any, note Note) error {
	return t.write(seen.key, func(state) error { return t.saveOver(ctx, seen, value, note) })
}

func (t *core) delete(ctx context.Context, key string, note Note) error {
	return t.write(key, func(s state) error { return t.save(ctx, s.next(nil), note) })
}

func (t *core) repeat(ctx context.Context, key string) error {
	return t.write(key, func(s state) error {
		if len(s.heads) == 0 {
			return nil
		}
		return t.save(ctx, s.heads[0].envelope, Note{})
	})
}

func (t *core) copyToLog(ctx context.Context, key string) error {
	return t.write(key, func(s state) error {
		for _, v := range s.heads {
			if t.log == t.store.OwnLog() && t.inLog[v.id] {
				continue
			}
			if err := t.save(ctx, v.envelope, Note{}); err != nil {
				return err
			}
		}
		return nil
	})
}

// write calls change with the state of a key, while this table writes nothing else.
func (t *core) write(key string, change func(state) error) error {
	t.writing.Lock()
	defer t.writing.Unlock()
	s, err := t.get(key)
	if err != nil {
		return err
	}
	return change(s)
}

// saveOver commits a value that replaces the versions of s. The caller holds writing.
func (t *core) saveOver(ctx context.Context, s state, value any, note Note) error {
	encoded, err := s.encodeOver(value)
	if err != nil {
		return err
	}
	return t.save(ctx, s.next(encoded), note)
}

// save commits an envelope. The caller holds writing.
func (t *core) save(ctx context.Context, e *format.Envelope, note Note) error {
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

// next returns the envelope that replaces the versions of s. If there are too many, the rest stay concurrent.
func (s state) next(value []byte) *format.Envelope {
	e := &format.Envelope{Key: s.key, Clock: 1, Value: value}
	if len(s.heads) > 0 {
		e.Clock = s.heads[0].envelope.Clock + 1
	}
	all := slices.Concat(s.heads, s.revoked)
	for _, v := range all[:min(len(all), format.MaxRecordReplaces)] {
		e.Replaces = append(e.Replaces, v.id)
	}
	return e
}

// encodeOver returns value as JSON, with the fields of the winner that its type does not know: a newer binary wrote them.
func (s state) encodeOver(value any) ([]byte, error) {
	encoded, err := json.Marshal(value)
	if err != nil || len(s.heads) == 0 {
		return encoded, err
	}
	winner := s.heads[0]
	if winner.deleted() || winner.err != nil {
		return encoded, nil
	}
	known, err := json.Marshal(winner.value)
	if err != nil {
		return nil, err
	}
	return keepUnknown(encoded, winner.envelope.Value, known)
}

// keepUnknown adds to fresh the fields that stored has and known lacks, also in nested objects.
func keepUnknown(fresh, stored, known json.RawMessage) (json.RawMessage, error) {
	fields, knownFields := objectOf(fresh), objectOf(known)
	if fields == nil || knownFields == nil {
		return fresh, nil
	}
	for name, old := range objectOf(stored) {
		var err error
		switch now := fields[name]; {
		case now == nil && knownFields[name] == nil:
			fields[name] = old
		case now != nil:
			if fields[name], err = keepUnknown(now, old, knownFields[name]); err != nil {
				return nil, err
			}
		}
	}
	return json.Marshal(fields)
}

// objectOf returns nil for JSON that is no object.
func objectOf(text json.RawMessage) (fields map[string]json.RawMessage) {
	if json.Unmarshal(text, &fields) != nil {
		return nil
	}
	return fields
}
