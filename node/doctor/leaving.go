package doctor

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// This file is about nodes that should have left the mesh.

const (
	// leavingShownFor is how long doctor speaks of a node that has returned, or of what a ban has left in pages.
	leavingShownFor = 30 * 24 * time.Hour
	// maxRevoked bounds the revoked commits that one search reads.
	maxRevoked = 10_000
	// returnState, a node's ID and its forgotten incarnation name the time at which doctor first found it back.
	returnState = "returned/"
)

// Returns finds the nodes that an operator has forgotten, and that are members again because they have started again.
type Returns struct {
	Store    *storage.Store
	Removals func() ([]api.Removal, error)
	// Members returns the nodes that are neither banned nor forgotten.
	Members func() []storage.NodeID
	NameOf  func(storage.NodeID) string
}

// returned is a node that is back.
type returned struct {
	node  storage.NodeID
	state string    // its name; see returnState
	found time.Time // zero until [Returns.Note] has stored it
}

func (r Returns) list() (all []returned, err error) {
	removals, err := r.Removals()
	if err != nil || len(removals) == 0 {
		return nil, err
	}
	members := r.Members()
	for _, removal := range removals {
		isListed := slices.ContainsFunc(all, func(other returned) bool { return other.node == removal.Node })
		if isListed || removal.Node == r.Store.Node() || !slices.Contains(members, removal.Node) {
			continue
		}
		back := returned{node: removal.Node, state: fmt.Sprintf("%s%s/%d/", returnState, removal.Node, removal.Incarnation)}
		stored, err := r.Store.ReadState(back.state)
		if err == nil && len(stored) > 0 {
			err = back.found.UnmarshalText(stored[0].Value)
		}
		if err != nil {
			return nil, err
		}
		all = append(all, back)
	}
	return all, nil
}

// Note stores when each node was first found back. Call it when a person asks, so that no finding ends unseen.
func (r Returns) Note(now time.Time) error {
	all, err := r.list()
	for _, back := range all {
		if back.found.IsZero() {
			err = errors.Join(err, r.Store.PutState(storage.State{Name: back.state, Value: []byte(now.Format(time.RFC3339))}))
		}
	}
	return err
}

// Findings has a note for each node that is back, for leavingShownFor.
func (r Returns) Findings(now time.Time) (findings []api.Finding) {
	all, err := r.list()
	if err != nil {
		return []api.Finding{advise(api.LevelNote, "members", "the forgotten nodes cannot be read: "+err.Error(), "see the findings about the store")}
	}
	for _, back := range all {
		if back.found.IsZero() || now.Sub(back.found) < leavingShownFor {
			findings = append(findings, advise(api.LevelNote, "members",
				r.NameOf(back.node)+" was forgotten, and has returned: it gets all pages, also closed ones, and its operator can add admins",
				"nothing if it is welcome; this note ends after 30 days. To shut it out:  "+banCommand(back.node)))
		}
	}
	return findings
}

// revokedTextFindings names the pages of [RevokedTextWarning] while a ban is recent. They cannot be known at the time
// of the ban, which revokes just the saves that its node has not seen.
func revokedTextFindings(store *storage.Store, now time.Time) []api.Finding {
	if !hasRecentBan(store, now) {
		return nil
	}
	warning := RevokedTextWarning(store)
	if warning == "" {
		return nil
	}
	do := "read them, and remove what should go. If that node led git, such text can also be a push to another node. This note ends 30 days after the ban"
	return []api.Finding{advise(api.LevelNote, "bans", warning, do)}
}

// RevokedTextWarning names the pages in which an automatic merge or an edit was built on a save that a ban has revoked.
// It returns "" if there are none.
func RevokedTextWarning(store *storage.Store) string {
	pages, isComplete, err := pagesOnRevoked(store)
	switch {
	case err != nil:
		return "the pages that keep text of a banned node cannot be listed: " + err.Error()
	case !isComplete:
		pages = append(pages, "perhaps others")
	case len(pages) == 0:
		return ""
	}
	return "these pages keep text of a banned node, since a node has merged or edited it before it heard of the ban: " + strings.Join(pages, ", ")
}

func pagesOnRevoked(store *storage.Store) (pages []string, isComplete bool, err error) {
	revoked, isComplete, err := revokedEdits(store)
	if err != nil {
		return nil, false, err
	}
	for _, path := range slices.Sorted(maps.Keys(revoked)) {
		history, err := store.History(path, 0, page.MaxList)
		if err != nil {
			return nil, false, err
		}
		buildsOn := func(r storage.Revision) bool {
			return r.Kind == storage.KindPage && !r.Revoked && hasRevokedText(r.Commit, revoked[path])
		}
		if name, isPage := page.NameOfPath(path); isPage && slices.ContainsFunc(history, buildsOn) {
			pages = append(pages, string(name))
		}
	}
	return pages, isComplete, nil
}

// hasRevokedText reports whether a commit was made on one of some revoked texts. One that repeats a push is different:
// git's leader had only saved that for the honest node which took it, so what counts is the text on which the push was made.
func hasRevokedText(c *storage.Commit, revoked map[storage.Hash]*storage.Commit) bool {
	return slices.ContainsFunc(c.Parents, func(h storage.Hash) bool {
		parent := revoked[h]
		if parent != nil && c.Import != "" && c.Import == parent.Import {
			return hasRevokedText(parent, revoked)
		}
		return parent != nil
	})
}

// revokedEdits returns the revoked texts of pages by their paths.
func revokedEdits(store *storage.Store) (byPath map[string]map[storage.Hash]*storage.Commit, isComplete bool, err error) {
	counted, err := store.CountedVector()
	if err != nil {
		return nil, false, err
	}
	byPath = map[string]map[storage.Hash]*storage.Commit{}
	left, enough := maxRevoked, errors.New("enough")
	for log, end := range store.Vector() {
		err := store.Between(storage.Span{Log: log, After: counted[log].Sequence, UpTo: end}, func(_ uint64, r storage.Revision) error {
			left--
			if left < 0 {
				return enough
			}
			if r.Revoked && r.Kind == storage.KindPage {
				if byPath[r.Path] == nil {
					byPath[r.Path] = map[storage.Hash]*storage.Commit{}
				}
				byPath[r.Path][r.Hash] = r.Commit
			}
			return nil
		})
		if err != nil && !errors.Is(err, enough) {
			return nil, false, err
		}
	}
	return byPath, left >= 0, nil
}
