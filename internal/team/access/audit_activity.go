package access

import (
	"context"

	"github.com/erwik/erwik/internal/route"
)

// activity is stored under a user's ID. Only the note of its commit matters, which the audit log shows.
type activity struct{}

// NoteActivity implements [route.Rules].
func (d *Directory) NoteActivity(ctx context.Context, by route.Identity, topic, action string) error {
	key, now := by.User+" "+topic, d.cfg.Clock()
	if last, found := d.noted.Get(key); found && now.Sub(last) < noteEvery {
		return nil
	}
	if err := d.activities.PutNoted(ctx, by.User, activity{}, note(by, "%s", action)); err != nil {
		return err
	}
	d.noted.Put(key, now, 1)
	return nil
}
