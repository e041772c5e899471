package record

import (
	"encoding/json"
	"strings"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// Note says who changed a record and why, for an audit. It becomes the author and the English message of the commit.
//
// A commit has no room for the key and the arguments of a message, and a tombstone has no value. So they go into a
// record of their own, which is saved in the same batch, just before the change.
type Note struct {
	Author  string
	Message i18n.Message
}

// noteType is the type of those records. Their key is the path of the changed record.
const noteType = "note"

// drafts returns the commits that precede a change at a path. A message without arguments is its own key, and needs none.
func (n Note) drafts(path string, author storage.Ident) ([]storage.Draft, error) {
	stored := n.Message.Stored()
	if len(stored.Args) == 0 {
		return nil, nil
	}
	value, err := json.Marshal(stored)
	if err != nil {
		return nil, err
	}
	content, err := (&format.Envelope{Key: path, Clock: 1, Value: value}).Encode()
	if err != nil {
		return nil, err
	}
	return []storage.Draft{{Kind: storage.KindRecord, Path: format.RecordPath(noteType, path), Content: content, Author: author}}, nil
}

// ReadNote returns the message of the commit of a record, with its key and its arguments. found is false if the commit
// has only its text: it has no arguments, or an older release has made it.
func ReadNote(store *storage.Store, change storage.Hash) (message i18n.Message, found bool, err error) {
	c, err := store.Commit(change)
	if err != nil || c.Previous.IsZero() {
		return message, false, err
	}
	previous, err := store.Commit(c.Previous)
	if err != nil || !strings.HasPrefix(previous.Path, format.RecordFolder(noteType)) {
		return message, false, err
	}
	content, err := store.Content(previous.Hash)
	if err != nil {
		return message, false, err
	}
	e, err := format.ParseEnvelope(content)
	if err != nil || e.Key != c.Path {
		return message, false, err
	}
	var stored i18n.Stored
	if err := json.Unmarshal(e.Value, &stored); err != nil {
		return message, false, err
	}
	return stored.Message(c.Message), true, nil
}
