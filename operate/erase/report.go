package erase

import (
	"context"
	"encoding/json"
	"errors"
	"path/filepath"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/storage"
)

const (
	// maxReported bounds each list of a report, which must fit into an entry of the replicated map.
	maxReported = 100
	maxUnsaved  = 10               // pages, whose names may be long
	donePrefix  = "erasures-done/" // and a node ID → the records that it has carried out
)

// report is what a node says about itself. It names only the erasures that need attention, so it does not grow.
type report struct {
	// Known is the fingerprint of its valid records. It is empty if Open is cut.
	Known   string              `json:"known"`
	Open    map[string]string   `json:"open,omitempty"` // erasure → its state, unless that is done
	Problem string              `json:"problem,omitempty"`
	Backups []string            `json:"backups,omitempty"` // the oldest first
	Older   map[string]int      `json:"older,omitempty"`   // erasure → how many of those are older
	Mirrors []string            `json:"mirrors,omitempty"` // that the open erasures wait for
	Unsaved map[string][]string `json:"unsaved,omitempty"` // erasure → pages
	// Carried are the carried members that have done all.
	Carried []storage.NodeID `json:"carried,omitempty"`
}

func (s *Service) stateHere(e *ledger.Erasure) string {
	state := api.ErasureDone
	for _, r := range e.Valid() {
		switch s.cfg.Ledger.Progress(r).Stage {
		case ledger.Held:
			return api.ErasureHeld
		case ledger.Done:
		default:
			state = api.ErasureWorking
		}
	}
	return state
}

func (s *Service) problem() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.failure
}

// recordsOf returns the commits of the valid records, sorted.
func recordsOf(erasures ...*ledger.Erasure) (commits []storage.Hash) {
	for _, e := range erasures {
		for _, r := range e.Valid() {
			commits = append(commits, r.Commit.Hash)
		}
	}
	slices.SortFunc(commits, storage.Hash.Compare)
	return commits
}

func (s *Service) reportOn(all []*ledger.Erasure) report {
	r := report{Known: fingerprint(recordsOf(all...)), Open: map[string]string{}, Older: map[string]int{}, Problem: s.problem()}
	r.Carried = s.carriedOf(s.othersDone(all))
	r.Carried = r.Carried[:min(len(r.Carried), maxReported)]
	r.Mirrors, r.Unsaved = s.awaitedMirrors(), s.unsavedIn(all)
	backups := s.olderBackups(all...)
	r.Backups = api.Map(backups[:min(len(backups), maxReported)], filepath.Base)
	for _, e := range slices.Backward(all) {
		if older := s.olderBackups(e); len(older) > 0 && len(r.Older) < maxReported {
			r.Older[e.ID] = 1 + slices.Index(backups, older[len(older)-1])
		}
		switch state := s.stateHere(e); {
		case state == api.ErasureDone:
		case len(r.Open) < maxReported:
			r.Open[e.ID] = state
		default:
			r.Known = ""
		}
	}
	return r
}

func (s *Service) unsavedIn(all []*ledger.Erasure) map[string][]string {
	unsaved, room := map[string][]string{}, maxUnsaved
	for _, e := range slices.Backward(all) {
		if pages := s.unsavedOf(e); len(pages) > 0 && room > 0 {
			unsaved[e.ID] = pages[:min(len(pages), room)]
			room -= len(pages)
		}
	}
	return unsaved
}

func (s *Service) exchangeReports(context.Context) error {
	all := s.cfg.Ledger.All()
	if len(all) == 0 {
		return task.ErrIdle
	}
	err := s.reports.Put("", s.reportOn(all))
	known := fingerprint(recordsOf(all...))
	for _, f := range s.reports.All() {
		if f.Value.Known != known || f.Owner == s.cfg.Store.Node() {
			continue
		}
		done := slices.DeleteFunc(slices.Clone(all), func(e *ledger.Erasure) bool { return f.Value.Open[e.ID] != "" })
		err = errors.Join(err, s.noteDone(f.Owner, recordsOf(done...)))
		err = errors.Join(err, s.NoteCompletion(api.ErasureCompletion{Known: known, Nodes: f.Value.Carried}))
	}
	return err
}

// noteDone stores what another node has carried out, so that it still counts while that sleeps.
func (s *Service) noteDone(node storage.NodeID, records []storage.Hash) error {
	name := donePrefix + node.String()
	s.mu.Lock()
	defer s.mu.Unlock()
	if slices.Equal(s.done[name], records) {
		return nil
	}
	s.done[name] = records
	value, err := json.Marshal(records)
	if err != nil {
		return err
	}
	return s.cfg.Store.PutStateUnsynced(storage.State{Name: name, Value: value})
}

func readDone(store *storage.Store) (map[string][]storage.Hash, error) {
	states, err := store.ReadState(donePrefix)
	done := map[string][]storage.Hash{}
	for _, state := range states {
		var records []storage.Hash
		if json.Unmarshal(state.Value, &records) == nil {
			done[state.Name] = records
		}
	}
	return done, err
}

// hasDone leaves out records that only ask for a review.
func (s *Service) hasDone(node storage.NodeID, e *ledger.Erasure) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !slices.ContainsFunc(e.Valid(), func(r *ledger.Record) bool {
		_, done := slices.BinarySearchFunc(s.done[donePrefix+node.String()], r.Commit.Hash, storage.Hash.Compare)
		return !done && len(r.Targets) > 0
	})
}
