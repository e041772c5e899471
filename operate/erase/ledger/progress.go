package ledger

import (
	"encoding/json"
	"errors"
	"slices"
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
	Done // no part and no mirror has a copy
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
	// Backups are the scheduled ones that existed when it became Stubbed, by the Unix times in their names. It is nil
	// if those were not known.
	Backups []int64 `json:"backups"`
	// Unsaved are the pages in which people were writing the text together when it became Searched.
	Unsaved []string `json:"unsaved,omitempty"`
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
		l.arrived.Notify() // a cancellation that has arrived during the search is too late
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

// Outdates reports whether a scheduled backup of this node may have content that it has destroyed for some erasures.
func (l *Ledger) Outdates(began time.Time, erasures ...*Erasure) bool {
	for _, e := range erasures {
		for _, r := range e.Valid() {
			if l.Progress(r).outdates(began) {
				return true
			}
		}
	}
	return false
}

// OutdatedSince returns when this node first destroyed content that its scheduled backup of the time began may have. It
// returns the zero time if it has not.
func (l *Ledger) OutdatedSince(began time.Time) (first time.Time) {
	for _, e := range l.All() {
		for _, r := range e.Valid() {
			if p := l.Progress(r); p.outdates(began) && (first.IsZero() || p.Time.Before(first)) {
				first = p.Time
			}
		}
	}
	return first
}

// outdates compares dates only as a last resort, because the clock may have been wrong.
func (p Progress) outdates(began time.Time) bool {
	switch {
	case p.Stage < Stubbed || p.Whole == 0:
		return false
	case p.Backups != nil:
		return slices.Contains(p.Backups, began.Unix())
	}
	return !began.After(p.Time)
}
