package directory

import "context"

// A wiki is guarded from its first restriction of logins on: a setting, a suspension, a second factor or a revoked
// invitation. A node that joins it then waits for all records about access, and links without an ID end.

// activation is stored under guardedKey, for a restriction that has no record of its own yet.
type activation = removal

const guardedKey = "logins"

// Guard makes the wiki guarded, unless it is. It precedes each restriction of logins.
func (d *Directory) Guard(ctx context.Context, s *State) error {
	if s.Guarded {
		return nil
	}
	if err := d.cfg.Store.MarkRestricted(); err != nil {
		return err
	}
	return tablesOf(d).activations.Put(ctx, guardedKey, activation{})
}
