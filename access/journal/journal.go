// Package journal keeps what is too frequent for records in a bounded file on each node: the logins that the node
// has signed, the failed ones, and the one-time codes that were used. A [Survey] asks the journals of all nodes.
//
// No login depends on the file. While it cannot be written, its entries are in memory, and doctor says so.
package journal

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage/datadir"
)

// FileName is the journal's file in the data directory. It has one [Entry] a line, as JSON.
const FileName = "logins"

// Of each kind, the newest entries are kept. docs/reference/limits.md lists these limits.
const (
	maxLogins, maxLoginsOfUser = 10_000, 100
	maxFailures                = 2000
	maxCodes                   = 10_000
	// The file is written anew when it has twice the lines that are kept, and spareLines more.
	spareLines = 100
)

// Kind says what an entry is about.
type Kind string

// The kinds of entries.
const (
	Login   Kind = "login"
	Failure Kind = "failure"
	code    Kind = "code"
)

// Entry is one event. The caller bounds its texts.
type Entry struct {
	Kind   Kind            `json:"kind"`
	Time   time.Time       `json:"time,omitzero"`
	User   string          `json:"user,omitempty"` // an ID
	Name   string          `json:"name,omitempty"` // of the user, at that time
	Client string          `json:"client,omitempty"`
	Agent  string          `json:"agent,omitempty"`
	Text   string          `json:"text,omitempty"`   // what happened; of a code, its ID
	Action i18n.Stored     `json:"action,omitzero"`  // the same, for translation; old entries have none
	Ticket json.RawMessage `json:"ticket,omitempty"` // what a login states, without the signature
}

// Message returns what has happened.
func (e Entry) Message() i18n.Message {
	if e.Action.Key == "" {
		return i18n.Text(e.Text)
	}
	return e.Action.Message(e.Text)
}

// Journal reads its file at the first use. It has no goroutine, and is safe for concurrent use.
type Journal struct {
	dir string

	mu      sync.Mutex
	entries map[Kind][]Entry // the oldest first; nil until the file is read
	ofUser  map[string]int   // how many logins
	lines   int              // in the file
	stale   bool             // the file is missing, lacks entries, or has a broken line
	failure error            // of the last use of the file
}

// New returns the journal of a data directory.
func New(dir string) *Journal { return &Journal{dir: dir} }

// Add notes a login or a failure. A login is synced.
func (j *Journal) Add(e Entry) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.load()
	j.keep(e)
	j.write(e)
}

// spend notes that a code is used, and reports whether it was unused.
func (j *Journal) spend(id string) bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.load()
	if slices.ContainsFunc(j.entries[code], func(e Entry) bool { return e.Text == id }) {
		return false
	}
	e := Entry{Kind: code, Text: id}
	j.keep(e)
	j.write(e)
	return true
}

func (j *Journal) loginsOf(user string) []Entry {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.load()
	var found []Entry
	for _, e := range j.entries[Login] {
		if e.User == user {
			found = append(found, e)
		}
	}
	return found
}

// latest returns up to count logins and as many failures, so that neither crowds out the other.
func (j *Journal) latest(count int) (found []Entry) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.load()
	for _, kind := range []Kind{Login, Failure} {
		all := j.entries[kind]
		for _, e := range all[max(0, len(all)-count):] {
			e.Ticket, e.Agent = nil, ""
			found = append(found, e)
		}
	}
	return found
}

// Findings reports a file that cannot be used.
func (j *Journal) Findings() []api.Finding {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.failure == nil {
		return nil
	}
	return []api.Finding{{
		Level: api.LevelAct, About: "logins",
		Text: "a restart would forget the latest logins and used codes: " + j.failure.Error(),
		Do:   "check the disk; the next login writes the file again",
	}}
}

// load reads the file, once. It leaves out broken lines, which a crash or a full disk can leave.
func (j *Journal) load() {
	if j.entries != nil {
		return
	}
	j.entries, j.ofUser = map[Kind][]Entry{}, map[string]int{}
	content, err := os.ReadFile(filepath.Join(j.dir, FileName))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		j.failure = err
	}
	j.stale = !bytes.HasSuffix(content, []byte("\n"))
	for line := range bytes.Lines(content) {
		j.lines++
		var e Entry
		if err := json.Unmarshal(line, &e); err != nil {
			j.stale = true
			continue
		}
		j.keep(e)
	}
}

// keep adds an entry in memory, and drops the one that it displaces.
func (j *Journal) keep(e Entry) {
	all := append(j.entries[e.Kind], e)
	switch {
	case e.Kind == Login:
		all = j.trimLogins(all, e.User)
	case e.Kind == code && len(all) > maxCodes, e.Kind != code && len(all) > maxFailures:
		all = all[1:]
	}
	j.entries[e.Kind] = all
}

// trimLogins follows a new login of a user. Nobody's logins displace all those of the others.
func (j *Journal) trimLogins(all []Entry, user string) []Entry {
	j.ofUser[user]++
	switch {
	case j.ofUser[user] > maxLoginsOfUser:
		j.ofUser[user]--
		oldest := slices.IndexFunc(all, func(e Entry) bool { return e.User == user })
		return slices.Delete(all, oldest, oldest+1)
	case len(all) > maxLogins:
		j.ofUser[all[0].User]--
		return all[1:]
	}
	return all
}

// write brings the file up to date with an entry that was just kept.
func (j *Journal) write(e Entry) {
	kept := 0
	for _, all := range j.entries {
		kept += len(all)
	}
	if j.stale || j.lines > 2*kept+spareLines {
		j.failure, j.lines = j.rewrite(), kept
	} else {
		j.failure = j.append(e)
		j.lines++
	}
	j.stale = j.failure != nil
}

func (j *Journal) append(e Entry) error {
	f, err := os.OpenFile(filepath.Join(j.dir, FileName), os.O_WRONLY|os.O_APPEND, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return j.rewrite()
	}
	if err != nil {
		return err
	}
	err = json.NewEncoder(f).Encode(e)
	if err == nil && e.Kind != Failure { // strangers must not keep the disk busy
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}

func (j *Journal) rewrite() error {
	var content bytes.Buffer
	lines := json.NewEncoder(&content)
	for _, all := range j.entries {
		for _, e := range all {
			if err := lines.Encode(e); err != nil {
				return err
			}
		}
	}
	err := datadir.WriteFile(nil, j.dir, FileName, content.Bytes())
	if err != nil {
		_ = os.Remove(filepath.Join(j.dir, FileName+".new")) // it may not exist
	}
	return err
}
