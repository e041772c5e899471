package ledger

import (
	"encoding/json"
	"errors"
	"strings"
	"time"

	"github.com/erwik/erwik/storage"
)

// DailyLimit is how many commits a node destroys in 24 hours unless its operator confirms. It holds for all signers
// together, because a stolen node can admit any number of others.
const DailyLimit = 1000

const progressPrefix = "erasure/" // and the commit of a record

// Stage is how far this node has carried out a record. The numbers are stored.
type Stage int

// The stages, in their order.
const (
	Hidden   Stage = iota
	Held           // by [DailyLimit]
	Searched       // for late copies, so its targets may go
	Stubbed
	Done // no part has a copy
)

// Progress belongs to one node. If it is lost, the steps are repeated.
type Progress struct {
	Stage     Stage `json:"stage"`
	Confirmed bool  `json:"confirmed,omitempty"`
	Paid      bool  `json:"paid,omitempty"` // its targets count for another record
	// Whole is how many of its targets were no stubs here, and Cost how many commits count towards the limit.
	Whole int `json:"whole,omitempty"`
	Cost  int `json:"cost,omitempty"`
	// Time is when it became Searched, and then when it became Stubbed.
	Time time.Time `json:"time,omitzero"`
}

func readProgress(store *storage.Store) (map[storage.Hash]Progress, error) {
	states, err := store.ReadState(progressPrefix)
	all := map[storage.Hash]Progress{}
	for _, s := range states {
		var p Progress
		commit, err := storage.ParseHash(strings.TrimPrefix(s.Name, progressPrefix))
		if errors.Join(err, json.Unmarshal(s.Value, &p)) == nil {
			all[commit] = p
		}
	}
	return all, err
}

// Progress returns that of a record.
func (l *Ledger) Progress(r *Record) Progress {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.progress[r.Commit.Hash]
}

// SetProgress is durable when it returns. From [Searched] on, the store keeps only stubs of targets that arrive.
func (l *Ledger) SetProgress(r *Record, p Progress) error { return l.setProgress(r.Commit.Hash, p) }

func (l *Ledger) setProgress(commit storage.Hash, p Progress) error {
	value, err := json.Marshal(p)
	if err != nil {
		return err
	}
	if err := l.store.PutState(storage.State{Name: progressPrefix + commit.String(), Value: value}); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.progress[commit] = p
	if p.Stage == Searched {
		l.hide()
	}
	l.changed.Notify()
	return nil
}

// Allowance returns how many more commits this node destroys now without a confirmation.
func (l *Ledger) Allowance() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	left := DailyLimit
	for _, p := range l.progress {
		if time.Since(p.Time).Abs() < 24*time.Hour {
			left -= p.Cost
		}
	}
	return max(left, 0)
}

// DestroyedAt returns when this node has last destroyed content for some erasures, or zero. Its backups from before
// may have that content.
func (l *Ledger) DestroyedAt(erasures ...*Erasure) (last time.Time) {
	for _, e := range erasures {
		for _, r := range e.Valid() {
			if p := l.Progress(r); p.Stage >= Stubbed && p.Whole > 0 && p.Time.After(last) {
				last = p.Time
			}
		}
	}
	return last
}
