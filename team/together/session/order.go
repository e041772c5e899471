package session

import (
	"errors"
	"fmt"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/team/together/changeset"
)

// maxTabs bounds the tabs that have ever written in a session.
const maxTabs = 2000

// maxCompared bounds the entries, and their parts, with which a late change is compared. Its tab has to hear more first.
const maxCompared = 2000

// ErrStranded means that a tab cannot go on in a log. It then has its whole text saved, by [Rescue], and joins anew.
var ErrStranded = errors.New("the log does not continue the text of the tab")

// Change is what a tab has made of one version of the log.
type Change struct {
	Tab     string        `json:"t"`
	Seq     uint64        `json:"n"` // rises, perhaps in leaps, and is never used for other changes
	Version uint64        `json:"v"`
	Changes changeset.Set `json:"c"`
	// Late is set if the change has waited in its tab, so that it is more than keys which cross others in flight.
	Late bool `json:"late,omitempty"`
}

// Submit appends the change of a tab, as it reads after the entries that the tab had not seen. Refusing all such changes
// would starve a writer behind a slow line. A change that the text holds already is dropped.
//
// So is one that cannot be merged by characters. Its tab notices that too when it hears those entries, and sends the
// result of a merge of texts instead.
//
// Errors: [ErrStranded], [changeset.ErrInvalid], and those of Record.
func (l *Log) Submit(c Change, by coedit.Writer) error {
	tab, isKnown := l.tabs[c.Tab]
	if c.Seq <= tab.Seq {
		return nil
	}
	if !l.hasVersion(c.Version) {
		return ErrStranded
	}
	if !isKnown && len(l.tabs) >= maxTabs || tab.Seq == tab.Saved && len(l.Unsaved()) >= coedit.MaxTabs-1 {
		return fmt.Errorf("%w: too many tabs have written in it", ErrStranded)
	}
	if err := c.Changes.CheckOrder(); err != nil {
		return err
	}
	changes, merges := l.transform(c)
	if !merges {
		return nil
	}
	e := Entry{Tab: c.Tab, Seq: c.Seq, Changes: changes}
	if tab.By != by {
		e.By = &by
	}
	return l.Append(e)
}

// transform returns a change as it applies to the latest text, unless it cannot be merged by characters.
func (l *Log) transform(c Change) (changes changeset.Set, merges bool) {
	changes = c.Changes.Joined()
	unseen := l.recent[c.Version-l.start.Version:]
	for _, newer := range unseen {
		// An entry of the same tab has the same words. A deletion of what another has moved would vanish, and touch nothing.
		if c.Late && (newer.Tab == c.Tab || changes.Overlaps(newer.Changes)) {
			return nil, false
		}
		changes = changes.Without(newer.Changes)
		if changes.Collides(newer.Changes) {
			return nil, false
		}
		changes = changes.After(newer.Changes)
	}
	return changes, !c.Late || !l.touches(changes, unseen)
}

// touches reports whether changes of the latest text may be near those of the last entries.
func (l *Log) touches(changes changeset.Set, last []step) bool {
	var sets []changeset.Set
	parts := 0
	for _, s := range last {
		sets = append(sets, s.Changes)
		parts += 1 + len(s.Changes)
	}
	if parts > maxCompared {
		return true
	}
	for i, set := range sets {
		if l.text.Touch(changes, set.Written(sets[i+1:]...)) {
			return true
		}
	}
	return false
}

// Resume returns the entries that a tab has yet to hear. heard is the last of its changes that its position holds.
func (l *Log) Resume(tab string, p Position, heard uint64) ([]Entry, error) {
	if !l.Has(p) {
		return nil, ErrStranded
	}
	entries := l.Since(p)
	for _, e := range entries {
		if e.Tab == tab {
			heard = e.Seq
		}
		if e.Base != nil && e.Base.Saved[tab].Last > heard { // it would take its own change for somebody else's
			return nil, ErrStranded
		}
	}
	return entries, nil
}

// PlaceNow returns where a place of some version is in the text, and whether the log still has that version.
func (l *Log) PlaceNow(version uint64, at int) (int, bool) {
	if !l.hasVersion(version) {
		return 0, false
	}
	for _, newer := range l.recent[version-l.start.Version:] {
		at = newer.Changes.Place(at)
	}
	return min(max(at, 0), l.Len()), true
}
