// Package statetable keeps rows that belong to one node and must outlast a crash. They lie as JSON among the store's
// states, and all of them are in memory too.
package statetable

import (
	"encoding/json"
	"fmt"

	"github.com/erwik/erwik/storage"
)

// Table holds the rows whose names in the store have one prefix. Its owner guards it with a lock.
type Table[Row any] struct {
	// Rows has them by key. What is changed here is not stored.
	Rows map[string]Row

	store  *storage.Store
	prefix string
}

// Open reads a table.
func Open[Row any](store *storage.Store, prefix string) (*Table[Row], error) {
	states, err := store.ReadState(prefix)
	if err != nil {
		return nil, fmt.Errorf("read the states %q: %w", prefix, err)
	}
	t := &Table[Row]{store: store, prefix: prefix, Rows: map[string]Row{}}
	for _, s := range states {
		var row Row
		if err := json.Unmarshal(s.Value, &row); err != nil {
			return nil, fmt.Errorf("read the state %q: %w", s.Name, err)
		}
		t.Rows[s.Name[len(prefix):]] = row
	}
	return t, nil
}

// Put returns when the row is on the disk.
func (t *Table[Row]) Put(key string, row Row) error { return t.put(key, row, t.store.PutState) }

// PutUnsynced is Put for a row that may be lost in a power cut.
func (t *Table[Row]) PutUnsynced(key string, row Row) error {
	return t.put(key, row, t.store.PutStateUnsynced)
}

func (t *Table[Row]) put(key string, row Row, save func(...storage.State) error) error {
	value, err := json.Marshal(row)
	if err == nil {
		err = save(storage.State{Name: t.prefix + key, Value: value})
	}
	if err != nil {
		return fmt.Errorf("save a state in %q: %w", t.prefix, err)
	}
	t.Rows[key] = row
	return nil
}

// Delete returns when a row that was there is gone from the disk.
func (t *Table[Row]) Delete(key string) error { return t.delete(key, t.store.PutState) }

// DeleteUnsynced is Delete for a row that may come back after a power cut.
func (t *Table[Row]) DeleteUnsynced(key string) error { return t.delete(key, t.store.PutStateUnsynced) }

func (t *Table[Row]) delete(key string, save func(...storage.State) error) error {
	if _, found := t.Rows[key]; !found {
		return nil
	}
	if err := save(storage.State{Name: t.prefix + key}); err != nil {
		return fmt.Errorf("delete a state in %q: %w", t.prefix, err)
	}
	delete(t.Rows, key)
	return nil
}
