package session

import (
	"errors"
	"fmt"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/team/together/changeset"
)

// maxTabs bounds the tabs that have ever written in a session.
const maxTabs = 2000

// ErrStranded means that a tab cannot go on in a log. It then has its whole text saved, by [Rescue], and joins anew.
var ErrStranded = errors.New("the log does not continue the text of the tab")

// Change is what a tab has made of one version of the log.
type Change struct {
	Tab     string        `json:"t"`
	Seq     uint64        `json:"n"` // rises, perhaps in leaps, and is never used for other changes
	Version uint64        `json:"v"`
	Changes changeset.Set `json:"c"`
}

// Submit appends the change of a tab, as it reads after the entries that the tab had not seen. Refusing a late change
// instead would starve a writer behind a slow line. A change that the text holds already is dropped.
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
	e := Entry{Tab: c.Tab, Seq: c.Seq, Changes: c.Changes.Joined()}
	for _, newer := range l.recent[c.Version-l.start.Version:] {
		e.Changes = e.Changes.After(newer.Changes)
	}
	if tab.By != by {
		e.By = &by
	}
	return l.Append(e)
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
