// Package claim knows which files are open in a program, at any node. A claim is an entry of the replicated map, so it
// vanishes with its node and in a partition, and nothing is stored. It is advice: conflicts remain the safety net.
//
// Each claim has an entry of its own, which is sent at once and is short. So a slow line carries only what has changed, and
// delays nobody else. The entries are numbered and used again, because the map remembers each key that was deleted.
package claim

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/state/fact"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/storage"
)

const (
	// MaxClaims is how many claims a node shares.
	MaxClaims = 1000
	// maxHolder is how many characters of a holder's name are kept.
	maxHolder = 64
	// renamesEvery is how often the claimed files are looked for under new names.
	renamesEvery = 2 * time.Second
)

// Config connects a table to its node.
type Config struct {
	Self   storage.NodeID
	Wiki   pageref.Locator
	Facts  fact.Kind
	NameOf func(storage.NodeID) string
	Logger *slog.Logger
}

// entry is a claim in the replicated map.
type entry struct {
	pageref.Ref
	Holder string `json:"holder,omitempty"`
}

// found is a claim under the present name of its file.
type found struct {
	api.Claim
	source *Source // nil for another node
}

// Table holds the claims of all nodes. It is safe for concurrent use. Its owner calls [Table.Run].
type Table struct {
	cfg     Config
	facts   *fact.Table[entry]
	byName  atomic.Pointer[map[string][]found]
	changed task.Signal // byName has

	mu    sync.Mutex
	slots []slot // the index is the key of the entry
}

// slot is an entry of this node. It is free without a source.
type slot struct {
	source *Source
	file   string
}

// New returns a table without claims.
func New(cfg Config) *Table {
	t := &Table{cfg: cfg, facts: fact.Open[entry](cfg.Facts)}
	t.byName.Store(&map[string][]found{})
	return t
}

// Run follows the claims of the mesh until ctx ends. It sleeps while there are none.
func (t *Table) Run(ctx context.Context) {
	loop := task.Loop{What: "find the files that are open", Logger: t.cfg.Logger, Every: renamesEvery, Wake: task.On(t.facts.Changed)}
	loop.Run(ctx, func(context.Context) error { return t.refresh() })
}

// refresh finds the file of each claim. It returns [task.ErrIdle] if there is no claim.
func (t *Table) refresh() error {
	t.mu.Lock()
	facts, slots := t.facts.All(), slices.Clone(t.slots)
	t.mu.Unlock()
	byName := map[string][]found{}
	var errs error
	for _, f := range facts {
		place, err := t.cfg.Wiki.Locate(f.Value.Ref)
		errs = errors.Join(errs, err)
		one := found{Claim: api.Claim{Commit: f.Value.Commit, Holder: plainHolder(f.Value.Holder), Node: t.cfg.NameOf(f.Owner)}}
		if i, err := strconv.Atoi(f.Key); f.Owner == t.cfg.Self && err == nil && uint(i) < uint(len(slots)) {
			one.source = slots[i].source
		}
		for _, name := range place.Names {
			one.File = name
			byName[name] = append(byName[name], one)
		}
	}
	if before := t.byName.Swap(&byName); !maps.EqualFunc(*before, byName, slices.Equal) {
		t.changed.Notify()
	}
	if errs == nil && len(facts) == 0 {
		return task.ErrIdle
	}
	return errs
}

// plainHolder returns a name as one short line of visible characters.
func plainHolder(name string) string {
	visible := strings.Map(func(r rune) rune {
		if !unicode.IsGraphic(r) || r == unicode.ReplacementChar {
			return -1
		}
		return r
	}, name)
	return strings.TrimSpace(fmt.Sprintf("%.*s", maxHolder, visible))
}

// On returns a claim on the page or file of a name. It checks no rights.
func (t *Table) On(name string) (claim api.Claim, isClaimed bool) {
	if all := (*t.byName.Load())[name]; len(all) > 0 {
		return all[0].Claim, true
	}
	return api.Claim{}, false
}

// Source is a part of this node at which files are opened, such as a synced folder.
type Source struct{ table *Table }

// NewSource returns a source without claims.
func (t *Table) NewSource() *Source { return &Source{t} }

// Set replaces the claims of the source. refused counts those that the node has no entry for.
func (s *Source) Set(open []api.Claim) (refused int, err error) {
	t := s.table
	t.mu.Lock()
	defer t.mu.Unlock()
	slotOf := map[string]int{}
	for _, claim := range open {
		slotOf[claim.File] = -1
	}
	for i, old := range t.slots {
		if _, stays := slotOf[old.file]; old.source == s && stays {
			slotOf[old.file] = i
		} else if old.source == s {
			if err := t.facts.Delete(strconv.Itoa(i)); err != nil {
				return 0, err
			}
			t.slots[i] = slot{}
		}
	}
	for _, claim := range open {
		i := slotOf[claim.File]
		if i < 0 {
			i = t.freeSlot()
		}
		if i < 0 {
			refused++
			continue
		}
		t.slots[i], slotOf[claim.File] = slot{s, claim.File}, i
		value := entry{pageref.Ref{Page: claim.File, Commit: claim.Commit}, plainHolder(claim.Holder)}
		if putErr := t.facts.Put(strconv.Itoa(i), value); putErr != nil {
			refused, err = refused+1, putErr
		}
	}
	return refused, err
}

// freeSlot returns -1 if there is none. The caller holds mu.
func (t *Table) freeSlot() int {
	i := slices.Index(t.slots, slot{})
	if i < 0 && len(t.slots) < MaxClaims {
		i, t.slots = len(t.slots), append(t.slots, slot{})
	}
	return i
}

// Others returns the claims of all other sources and nodes. Those on one file are in a stable order.
func (s *Source) Others() (claims []api.Claim) {
	for _, all := range *s.table.byName.Load() {
		for _, one := range all {
			if one.source != s {
				claims = append(claims, one.Claim)
			}
		}
	}
	return claims
}

// Changed returns a channel that is closed when Others may have another result.
func (s *Source) Changed() <-chan struct{} { return s.table.changed.Changed() }
