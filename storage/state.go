package storage

import "github.com/cockroachdb/pebble/v2"

const keyState = 0x0b // name → value of another package

// State is a named value that another package keeps in the store.
type State struct {
	Name  string
	Value []byte // nil deletes the value
}

// PutState writes values in one synced batch, all or none.
func (s *Store) PutState(values ...State) error { return s.db.putState(pebble.Sync, values) }

// PutStateUnsynced is PutState for values that may be lost in a power cut. It does not wait for the disk.
func (s *Store) PutStateUnsynced(values ...State) error { return s.db.putState(pebble.NoSync, values) }

// ReadState returns the values whose names begin with prefix, in order.
func (s *Store) ReadState(prefix string) ([]State, error) {
	if !s.db.beginCall() {
		return nil, ErrClosed
	}
	defer s.db.endCall()
	var all []State
	err := s.db.scan(append([]byte{keyState}, prefix...), func(key, value []byte) error {
		all = append(all, State{prefix + string(key), append([]byte{}, value...)})
		return nil
	})
	return all, err
}
