package backup

import (
	"bytes"
	"encoding/json"
	"time"
)

// The first backup of a new wiki is empty and open to everybody. So another follows the steps that set the wiki up.

// SetupStep is a kind of change whose first occurrence is worth a backup. The values are stored.
type SetupStep string

// The steps that set a wiki up.
const (
	FirstRule   SetupStep = "rule"
	FirstImport SetupStep = "import"
)

const (
	// setupQuiet is how long a step must rest before its backup, because an import is many commits.
	setupQuiet = 15 * time.Second
	// setupPause is the longest rest after which a step can go on, and get a further backup.
	setupPause = 10 * time.Minute
	// maxForSetup is how many backups the two steps can ask for.
	maxForSetup = 2 * maxEarly
)

// SetupMemory keeps the progress of the steps across restarts.
type SetupMemory interface {
	Setup() []byte
	SetSetup([]byte) error
}

// setupProgress is how far one step has come.
type setupProgress struct {
	Last    time.Time `json:"last"`    // of its latest commit
	Backups int       `json:"backups"` // that it has asked for, at most maxEarly
}

// NoteSetup takes a commit of the given step, from any node. It never waits, so a save may call it.
func (s *Schedule) NoteSetup(step SetupStep) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p, begun := s.setup[step]
	asksAnew := !begun || s.status.Last.Time.After(p.Last)
	if s.off || begun && time.Since(p.Last) > setupPause || asksAnew && p.Backups >= maxEarly {
		return
	}
	if asksAnew {
		p.Backups++
		s.wake.Notify()
	}
	p.Last = time.Now()
	s.setup[step] = p
}

// dueForSetup returns when a step wants a backup, given all that exist, or the zero time if none does. That backup must
// not displace one of an earlier interval, or from before an erasure.
func (s *Schedule) dueForSetup(all []Entry) (due time.Time) {
	oldest, newest := all[0].Time, all[len(all)-1].Time
	if len(all) >= s.cfg.Keep && (time.Since(oldest) >= s.cfg.Every || s.isOutdated(oldest)) {
		return time.Time{}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.setup {
		if rested := p.Last.Add(setupQuiet); !newest.After(p.Last) && rested.After(due) {
			due = rested
		}
	}
	return due
}

// loadSetup reads the progress of the steps. If that is unreadable, they begin anew, which costs a backup each.
func (s *Schedule) loadSetup() {
	if s.cfg.SetupMemory == nil || json.Unmarshal(s.cfg.SetupMemory.Setup(), &s.setup) != nil {
		s.setup = map[SetupStep]setupProgress{}
	}
}

// rememberSetup stores the progress of the steps if it has changed. After a failure, the next call tries again.
func (s *Schedule) rememberSetup() {
	s.mu.Lock()
	begun := len(s.setup) > 0
	encoded, err := json.Marshal(s.setup)
	s.mu.Unlock()
	if !begun || s.cfg.SetupMemory == nil || bytes.Equal(encoded, s.cfg.SetupMemory.Setup()) {
		return
	}
	if err == nil {
		err = s.cfg.SetupMemory.SetSetup(encoded)
	}
	if err != nil {
		s.cfg.Logger.Warn("store that a backup is due", "err", err)
	}
}
