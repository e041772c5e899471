package folder

import (
	"encoding/json"
	"fmt"

	"github.com/erwik/erwik/storage"
)

// table holds what a node has done in a folder, and must still know after a crash. Its owner guards it with a lock.
type table[Row any] struct {
	store  *storage.Store
	prefix string // of the names in the store
	rows   map[string]Row
}

func openTable[Row any](store *storage.Store, prefix string) (*table[Row], error) {
	states, err := store.ReadState(prefix)
	if err != nil {
		return nil, fmt.Errorf("read the state of the folder: %w", err)
	}
	t := &table[Row]{store: store, prefix: prefix, rows: map[string]Row{}}
	for _, s := range states {
		var row Row
		if err := json.Unmarshal(s.Value, &row); err != nil {
			return nil, fmt.Errorf("read the state %q of the folder: %w", s.Name, err)
		}
		t.rows[s.Name[len(prefix):]] = row
	}
	return t, nil
}

// put returns when the row is on the disk.
func (t *table[Row]) put(key string, row Row) error { return t.write(key, row, t.store.PutState) }

// putUnsynced is put for a row that may be lost in a power cut.
func (t *table[Row]) putUnsynced(key string, row Row) error {
	return t.write(key, row, t.store.PutStateUnsynced)
}

func (t *table[Row]) write(key string, row Row, save func(...storage.State) error) error {
	value, err := json.Marshal(row)
	if err == nil {
		err = save(storage.State{Name: t.prefix + key, Value: value})
	}
	if err != nil {
		return fmt.Errorf("save the state of the folder: %w", err)
	}
	t.rows[key] = row
	return nil
}

// delete returns when a row that was there is gone from the disk.
func (t *table[Row]) delete(key string) error {
	if _, found := t.rows[key]; !found {
		return nil
	}
	if err := t.store.PutState(storage.State{Name: t.prefix + key}); err != nil {
		return fmt.Errorf("save the state of the folder: %w", err)
	}
	delete(t.rows, key)
	return nil
}
