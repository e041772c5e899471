package audit

import (
	"context"
	"time"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
)

const (
	noteEvery    = time.Minute // an import of many requests is one entry
	cachedTopics = 4096
)

// activity is stored under a user's ID. Only the note of its commit matters, which the audit log shows.
type activity struct{}

// NoteActivity lists an action that changes no record, such as an import. Repetitions of a topic within a minute
// are left out.
func (a *Log) NoteActivity(ctx context.Context, by authz.Identity, topic string, action i18n.Message) error {
	a.noting.Lock()
	defer a.noting.Unlock()
	key, now := by.User+" "+topic, a.clock()
	if last, found := a.noted.Get(key); found && now.Sub(last) < noteEvery {
		return nil
	}
	if err := a.activities.PutNoted(ctx, by.User, activity{}, noteOf(by, action)); err != nil {
		return err
	}
	a.noted.Put(key, now, 1)
	return nil
}
