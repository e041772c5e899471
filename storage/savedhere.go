package storage

import (
	"encoding/binary"
	"errors"
	"slices"
)

// returnedKey is that of a [State] about a log of this node: the first sequence that another node has sent back. No
// later process continues a log, so all that follow have come back too.
func returnedKey(log LogID) []byte {
	return append([]byte{keyState}, "storage/returned/"+log.String()...)
}

// SavedHere reports whether this node has saved a commit, and has held it ever since. Only then does its arrival tell
// what the node knew at that save. It is false for what other nodes have sent back after a restore or a repair.
func (s *Store) SavedHere(c *Commit) (bool, error) {
	if !s.db.beginCall() {
		return false, ErrClosed
	}
	defer s.db.endCall()
	return s.savedHere(c)
}

func (s *Store) savedHere(c *Commit) (bool, error) {
	if c.Log.Node != s.self {
		return false, nil
	}
	value, err := s.db.get(returnedKey(c.Log))
	if errors.Is(err, ErrNotFound) {
		return true, nil
	}
	first, _ := binary.Uvarint(value)
	return c.Sequence < first, err
}

// addReceived adds a commit from another node.
func (t *tx) addReceived(r Record, parents []commitInfo, at LogPlace) error {
	if r.Log.Node == t.s.self && !slices.Contains(t.returned, r.Log) {
		if err := t.noteReturned(r.Commit); err != nil {
			return err
		}
	}
	return t.addCommit(r, parents, at, fromNeighbor)
}

func (t *tx) noteReturned(c *Commit) error {
	t.returned = append(t.returned, c.Log)
	isFirst, err := t.s.savedHere(c)
	if err != nil || !isFirst {
		return err
	}
	return t.batch.Set(returnedKey(c.Log), binary.AppendUvarint(nil, c.Sequence), nil)
}
