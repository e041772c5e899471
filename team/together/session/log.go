// Package session is the log of people who write one page together, and the rules by which a node orders their changes
// and saves them. It has no clock, goroutine or I/O of its own, so a simulation can replay it.
//
// One node, the host, appends to the log. Other nodes follow it with a copy. Each tab numbers its changes, and the log
// knows the last of each that the text holds, and the last that its base holds. So a change that comes twice, by
// another host or in a commit, is applied once.
package session

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/together/changeset"
)

const (
	// MaxRecent bounds, in bytes, the entries that a log keeps for tabs and nodes that have fallen behind.
	MaxRecent = 4 << 20
	// entryCost is what an entry counts besides its JSON.
	entryCost = 128
)

// Position names a version of a log. Logs of two hosts may have different entries under one version, so Sum covers all
// entries up to it.
type Position struct {
	Version uint64 `json:"v"`
	Sum     uint64 `json:"s"`
}

// Entry leads from one version to the next. Its names are short, because each key crosses slow lines in one.
type Entry struct {
	Tab     string        `json:"t,omitempty"` // empty for an entry of the host
	Seq     uint64        `json:"n,omitempty"`
	Changes changeset.Set `json:"c,omitempty"`
	// By comes with the first change of a tab.
	By   *coedit.Writer `json:"by,omitempty"`
	Base *NewBase       `json:"base,omitempty"`
}

// NewBase says that the text builds on other commits from now on.
type NewBase struct {
	Page  string         `json:"page"`
	Heads []storage.Hash `json:"heads"`
	// Saved are the changes that these commits have gained.
	Saved coedit.Changes `json:"saved,omitempty"`
	// Commit is set if the session has made the one head itself.
	Commit Commit `json:"commit,omitempty"`
}

// Commit says whether watchers were told of a session's commit.
type Commit string

// The kinds of commits. The zero value stands for none.
const (
	Announced Commit = "announced"
	Quiet     Commit = "quiet"
)

// Tab is what a log knows about the changes of one tab.
type Tab struct {
	By    coedit.Writer `json:"by"`
	Seq   uint64        `json:"seq"`             // the last change that the text holds
	Saved uint64        `json:"saved,omitempty"` // the last that the base holds
	Added int           `json:"added,omitempty"` // the length of what the unsaved ones have inserted
}

// Snapshot is a log as it is stored or sent.
type Snapshot struct {
	Page       string         `json:"page"`
	Base       []storage.Hash `json:"base"`
	Text       string         `json:"text"`
	Tabs       map[string]Tab `json:"tabs"`
	LastCommit Commit         `json:"last_commit,omitempty"`
	// Recent are the entries that have led from Start to this text.
	Start  Position `json:"start"`
	Recent []Entry  `json:"recent,omitempty"`
}

// step is a recent entry.
type step struct {
	Entry
	sum  uint64
	cost int
}

// Log is not safe for concurrent use.
type Log struct {
	// Record, unless it is nil, stores an entry before it counts. Its error refuses the entry.
	Record func(Entry) error
	// Appended, unless it is nil, hears of each entry afterwards.
	Appended func(Entry)

	page       string
	base       []storage.Hash
	text       *changeset.Text
	tabs       map[string]Tab
	lastCommit Commit

	start  Position
	recent []step
	cost   int
}

// Begin returns the log of a new session with a unique ID.
func Begin(id string, d coedit.Draft) *Log {
	return Restore(Snapshot{Page: d.Page, Base: d.Base, Text: d.Text, Start: Position{Sum: nextSum(0, []byte(id))}})
}

// Restore returns the log of a snapshot.
func Restore(s Snapshot) *Log {
	l := &Log{page: s.Page, base: s.Base, text: changeset.NewText(s.Text), tabs: map[string]Tab{}, lastCommit: s.LastCommit, start: s.Start}
	maps.Copy(l.tabs, s.Tabs)
	for _, e := range s.Recent {
		l.remember(e)
	}
	return l
}

// Snapshot returns the log with as many recent entries as fit into some bytes.
func (l *Log) Snapshot(recentBytes int) Snapshot {
	first := len(l.recent)
	for first > 0 && l.recent[first-1].cost <= recentBytes {
		first--
		recentBytes -= l.recent[first].cost
	}
	return l.snapshotFrom(first)
}

// SnapshotSince is Snapshot with at least the entries after a position, if the log has that.
func (l *Log) SnapshotSince(p Position, recentBytes int) Snapshot {
	s := l.Snapshot(recentBytes)
	if l.Has(p) && p.Version < s.Start.Version {
		return l.snapshotFrom(int(p.Version - l.start.Version))
	}
	return s
}

func (l *Log) snapshotFrom(first int) Snapshot {
	return Snapshot{
		Page: l.page, Base: l.base, Text: l.text.String(), Tabs: maps.Clone(l.tabs), LastCommit: l.lastCommit,
		Start: l.positionAt(first), Recent: entriesOf(l.recent[first:]),
	}
}

func entriesOf(steps []step) []Entry {
	entries := make([]Entry, len(steps))
	for i, s := range steps {
		entries[i] = s.Entry
	}
	return entries
}

// positionAt returns the position after so many recent entries.
func (l *Log) positionAt(count int) Position {
	if count == 0 {
		return l.start
	}
	return Position{Version: l.start.Version + uint64(count), Sum: l.recent[count-1].sum}
}

// Position returns that of the text.
func (l *Log) Position() Position { return l.positionAt(len(l.recent)) }

// Has reports whether the log has passed a position, and still has the entries after it.
func (l *Log) Has(p Position) bool {
	return l.hasVersion(p.Version) && l.positionAt(int(p.Version-l.start.Version)) == p
}

func (l *Log) hasVersion(version uint64) bool {
	return version >= l.start.Version && version <= l.Position().Version
}

// Since returns the entries after a position that the log has.
func (l *Log) Since(p Position) []Entry { return entriesOf(l.recent[p.Version-l.start.Version:]) }

// Page returns the name of the page.
func (l *Log) Page() string { return l.page }

// Base returns the commits on which the text builds.
func (l *Log) Base() []storage.Hash { return l.base }

// Text converts the whole text.
func (l *Log) Text() string { return l.text.String() }

// Len returns the length of the text in UTF-16 units.
func (l *Log) Len() int { return l.text.Len() }

// Seq returns the last change of a tab that the text holds.
func (l *Log) Seq(tab string) uint64 { return l.tabs[tab].Seq }

// Unsaved returns the changes that the base lacks.
func (l *Log) Unsaved() coedit.Changes {
	unsaved := coedit.Changes{}
	for id, tab := range l.tabs {
		if tab.Seq > tab.Saved {
			unsaved[id] = coedit.Range{After: tab.Saved, Last: tab.Seq}
		}
	}
	return unsaved
}

// Holds reports whether the text has all of some changes.
func (l *Log) Holds(changes coedit.Changes) bool {
	for tab, r := range changes {
		if l.tabs[tab].Seq < r.Last {
			return false
		}
	}
	return true
}

// Draft returns the text with its base.
func (l *Log) Draft() coedit.Draft {
	return coedit.Draft{Page: l.page, Base: l.base, Text: l.Text(), Unsaved: l.Unsaved()}
}

// Append adds an entry, unless it does not fit the text.
func (l *Log) Append(e Entry) error {
	if err := l.text.Check(e.Changes); err != nil {
		return err
	}
	if l.Record != nil {
		if err := l.Record(e); err != nil {
			return fmt.Errorf("record a change: %w", err)
		}
	}
	l.text.Apply(e.Changes)
	if e.Tab != "" {
		l.count(e)
	}
	if e.Base != nil {
		l.moveBase(*e.Base)
	}
	l.remember(e)
	if l.Appended != nil {
		l.Appended(e)
	}
	return nil
}

func (l *Log) count(e Entry) {
	tab := l.tabs[e.Tab]
	tab.Seq = e.Seq
	tab.Added += e.Changes.Added()
	if e.By != nil {
		tab.By = *e.By
	}
	l.tabs[e.Tab] = tab
}

func (l *Log) moveBase(b NewBase) {
	l.page, l.base = b.Page, b.Heads
	if b.Commit != "" {
		l.lastCommit = b.Commit
	}
	for id, r := range b.Saved {
		tab := l.tabs[id]
		tab.Saved = max(tab.Saved, r.Last)
		if tab.Saved >= tab.Seq {
			tab.Seq, tab.Added = tab.Saved, 0
		}
		l.tabs[id] = tab
	}
}

// remember keeps an entry, and drops the oldest ones beyond the limit.
func (l *Log) remember(e Entry) {
	encoded, _ := json.Marshal(e) // it has only texts and numbers
	s := step{Entry: e, sum: nextSum(l.Position().Sum, encoded), cost: len(encoded) + entryCost}
	l.recent = append(l.recent, s)
	l.cost += s.cost
	if l.cost <= MaxRecent {
		return
	}
	dropped := 0
	for ; l.cost > MaxRecent*3/4 && dropped < len(l.recent)-1; dropped++ {
		l.cost -= l.recent[dropped].cost
	}
	l.start = l.positionAt(dropped)
	l.recent = slices.Clone(l.recent[dropped:])
}

// ForgetRecent drops the entries, which hold text that has been deleted since.
func (l *Log) ForgetRecent() {
	l.start, l.recent, l.cost = l.Position(), nil, 0
}

// Bases returns the commits that the text builds on, or that a recent entry names.
func (l *Log) Bases() []storage.Hash {
	all := slices.Clone(l.base)
	for _, s := range l.recent {
		if s.Base != nil {
			all = append(all, s.Base.Heads...)
		}
	}
	return all
}

func nextSum(previous uint64, encoded []byte) uint64 {
	sum := sha256.Sum256(append(binary.BigEndian.AppendUint64(nil, previous), encoded...))
	return binary.BigEndian.Uint64(sum[:])
}
