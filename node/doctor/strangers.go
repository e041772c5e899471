package doctor

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

const (
	// unionState, followed by a node's ID, names the stored time at which it joined with pages of its own.
	unionState = "united/"
	// unionShownFor is how long those pages are named.
	unionShownFor = 7 * 24 * time.Hour
	// maxUnionCommits bounds the commits that are read for that.
	maxUnionCommits = 1000
)

// Strangers reports nodes that have the shared secret, and have begun a wiki of their own where they were meant to be
// part of this one. The zero value is ready for use.
type Strangers struct {
	mu      sync.Mutex
	keptOut map[string]bool // by address of --join
}

// KeptOut notes whether an address leads to a stranger that is not joined because it has accounts.
func (s *Strangers) KeptOut(address string, out bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.keptOut == nil {
		s.keptOut = make(map[string]bool)
	}
	if out {
		s.keptOut[address] = true
	} else {
		delete(s.keptOut, address)
	}
}

// United stores that strangers have joined. It keeps one note for each, so the limit of nodes bounds them.
func (*Strangers) United(store *storage.Store, strangers []storage.NodeID, now time.Time) error {
	value, err := json.Marshal(now.Unix())
	if err != nil {
		return err
	}
	var notes []storage.State
	for _, id := range strangers {
		notes = append(notes, storage.State{Name: unionState + id.String(), Value: value})
	}
	return store.PutState(notes...)
}

// Findings names the strangers that are kept out, and the pages that others have brought.
func (s *Strangers) Findings(store *storage.Store, now time.Time) (all []api.Finding) {
	s.mu.Lock()
	addresses := slices.Sorted(maps.Keys(s.keptOut))
	s.mu.Unlock()
	for _, address := range addresses {
		all = append(all, advise(api.LevelAct, "join",
			"a node of another wiki answers at "+address+", where one of this mesh was. It is not joined, because it has accounts of its own",
			"if it has lost its disk, export its pages, and start it with an empty data directory. To make its admins admins of this wiki, "+
				"start this node with --merge-accounts. If it is to stay apart, start this node without that --join"))
	}
	pages, complete, err := broughtPages(store, now)
	if err != nil {
		return append(all, advise(api.LevelNote, "join", "the pages that nodes have brought cannot be listed: "+err.Error(), "see the findings about the store"))
	}
	if len(pages) == 0 {
		return all
	}
	count := words.Count(len(pages), "page")
	if !complete {
		count = "at least " + count
	}
	return append(all, advise(api.LevelNote, "join",
		fmt.Sprintf("nodes that had begun a wiki of their own have joined this one, with edits of %s: %s", count, words.List(pages)),
		"review them, because this wiki's rules did not apply there; see  erwik page log PAGE  and  erwik conflicts.  This note ends after a week"))
}

// broughtPages returns the pages and files that strangers had changed when they joined, as far as they have arrived.
func broughtPages(store *storage.Store, now time.Time) (pages []string, complete bool, err error) {
	joined, err := recentUnions(store, now)
	if err != nil || len(joined) == 0 {
		return nil, true, err
	}
	names, left := make(map[string]bool), maxUnionCommits
	enough := errors.New("enough")
	vector := store.Vector()
	for _, log := range slices.SortedFunc(maps.Keys(vector), storage.LogID.Compare) {
		at, found := joined[log.Node]
		if !found {
			continue
		}
		err := store.Between(storage.Span{Log: log, UpTo: vector[log]}, func(_ uint64, r storage.Revision) error {
			if left == 0 || r.Committer.Time > at {
				return enough
			}
			left--
			if name, ok := page.ShownPath(r.Path); ok && !r.Revoked {
				names[name] = true
			}
			return nil
		})
		if err != nil && !errors.Is(err, enough) {
			return nil, false, err
		}
	}
	return slices.Sorted(maps.Keys(names)), left > 0, nil
}

// recentUnions returns the Unix times at which strangers have joined within unionShownFor.
func recentUnions(store *storage.Store, now time.Time) (map[storage.NodeID]int64, error) {
	notes, err := store.ReadState(unionState)
	joined := make(map[storage.NodeID]int64)
	for _, note := range notes {
		var at int64
		id, err := storage.ParseNodeID(note.Name[len(unionState):])
		if err == nil && json.Unmarshal(note.Value, &at) == nil && now.Sub(time.Unix(at, 0)) < unionShownFor {
			joined[id] = at
		}
	}
	return joined, err
}

// BroughtFindings names the members that have come in with a node which had a mesh before, for unionShownFor. One of
// them may be a machine that its earlier mesh has lost.
func BroughtFindings(store *storage.Store, nameOf func(storage.NodeID) string, now time.Time) (all []api.Finding) {
	brought, err := storage.BroughtAlong(store, now.Add(-unionShownFor))
	if err != nil {
		return []api.Finding{advise(api.LevelNote, "members", "the members that nodes have brought cannot be listed: "+err.Error(), "see the findings about the store")}
	}
	for _, newcomer := range slices.SortedFunc(maps.Keys(brought), storage.NodeID.Compare) {
		names := strings.Join(api.Map(brought[newcomer], nameOf), ", ")
		all = append(all, advise(api.LevelNote, "members",
			nameOf(newcomer)+" has joined with a history, and has brought these members along, which get all pages: "+names,
			"nothing if they are welcome; this note ends after a week. To shut one out:  erwik network ban ID --data DIR"))
	}
	return all
}
