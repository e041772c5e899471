package table

import (
	"errors"
	"fmt"

	"github.com/erwik/erwik/storage/internal/engine"
)

// ErrDamaged means that files of a table have changed on disk. Its owner has to replace it.
var ErrDamaged = errors.New("table: damaged")

// Damaged is closed when a read or a compaction has found damage.
func (t *Table) Damaged() <-chan struct{} { return t.damaged }

// Err returns the first damage that was found, or nil.
func (t *Table) Err() error {
	select {
	case <-t.damaged:
		return t.damage
	default:
		return nil
	}
}

// classify records an error of Pebble that means damage, and adds ErrDamaged to it.
func (t *Table) classify(err error) error {
	if err == nil || !engine.IsContentError(err) {
		return err
	}
	err = fmt.Errorf("%w: %w", ErrDamaged, err)
	t.once.Do(func() {
		t.damage = err
		close(t.damaged)
	})
	return err
}
