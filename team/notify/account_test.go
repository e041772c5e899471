package notify

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

func TestStuckRecipientNeedsAction(t *testing.T) {
	store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	s, err := Open(Config{Store: store})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for age, level := range map[time.Duration]string{time.Minute: api.LevelNote, 2 * stuckAfter: api.LevelAct} {
		to := recipient{Webhook: "hook"}
		addErr := s.outbox.add(map[recipient][]api.Activity{to: {{Time: time.Now().Add(-age)}}}, 0)
		s.outbox.update(to, func(q *queue) { q.settle(attempt{status: 500}, time.Now()) })
		if got := s.Findings(); len(got) != 1 || got[0].Level != level {
			t.Errorf("after %s: %+v", age, got)
		}
		var backup storage.Supplement
		backupErr := Supplement(&backup, store)
		s.outbox.update(to, func(q *queue) { q.settle(attempt{verdict: accepted, count: 1}, time.Now()) })
		if err := errors.Join(addErr, backupErr); err != nil || len(s.Findings()) > 0 || len(backup.Holds) != 1 {
			t.Errorf("%v, %+v, %+v", err, s.Findings(), backup)
		}
	}
	s.noteDropped(3)
	if got := fmt.Sprint(s.Findings()); !strings.Contains(got, "3 were dropped") {
		t.Error(got)
	}
}

func TestDiskThatRefusesTheNoteRepeatsNothing(t *testing.T) {
	w := newWorld(t, Mail{})
	box, to := w.sender.outbox, recipient{User: "ann"}
	if err := box.add(map[recipient][]api.Activity{to: {change("A")}}, 0); err != nil {
		t.Fatal(err)
	}
	working := box.store
	box.store = newWorld(t, Mail{}).store
	box.store.Close()
	w.sender.settle(t.Context(), to, attempt{verdict: accepted, count: 1})
	if due := box.claim(time.Now().Add(time.Hour)); len(due) > 0 || box.save() == nil {
		t.Errorf("%v is due again, or the failure is not reported", due)
	}
	box.store = working
	saveErr := box.save()
	reopened, err := openOutbox(working)
	if err := errors.Join(saveErr, err); err != nil || !reopened.isIdle() {
		t.Error("the note has not reached the disk", err)
	}
}
