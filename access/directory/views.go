package directory

import (
	"context"
	"maps"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/state/record"
)

// Views keep the combined records between two states. Making a state then costs what is in force, and not what has
// ever been; the end of a login, which is the most frequent change, costs nothing.

// state returns the part of a state that follows from the tables and the time alone.
func (t *tables) state(clock func() time.Time) (State, error) {
	for _, table := range t.views {
		if err := table.update(); err != nil {
			return State{}, err
		}
	}
	if t.indexed == nil || t.indexed.isOverdue(clock) {
		t.indexed = t.index()
		t.indexed.indexClaims(clock)
		t.version++
		t.indexed.Version = t.version
	}
	s := *t.indexed
	for _, table := range t.views {
		s.revoked = append(s.revoked, table.rewrites()...)
	}
	return s, nil
}

func (t *tables) noteRemoval(id string) {
	t.removed.Store(id, nil)
	delete(t.removals.current, id)
	if t.users.current[id] != nil || t.groups.current[id] != nil || t.tokens.current[id] != nil {
		t.indexed = nil
	}
}

func (t *tables) index() *State {
	s := &State{
		userNames: names{}, groupNames: names{}, externals: map[ExternalID]string{}, rules: map[string]Rule{},
		governing: map[string]Rule{}, removals: t.removed,
	}
	early := []*pending{&t.pending, &t.carried}
	for _, p := range early {
		for id := range p.of(t.removals.Type()) {
			t.removed.Store(id, nil)
		}
	}
	maps.DeleteFunc(t.tokens.current, func(id string, _ *combined[Token]) bool { return s.IsRemoved(id) })
	maps.DeleteFunc(t.groups.current, func(id string, _ *combined[Group]) bool { return s.IsRemoved(id) })
	s.users, s.UpdateUser = t.users.valuesWith(early), t.users.updater()
	s.groups, s.UpdateGroup = t.groups.valuesWith(early), t.groups.updater()
	s.passwords, s.tokens, s.Epoch = t.passwords.valuesWith(early), t.tokens.values(), epochOf(t.epochs.values())
	s.Settings, s.updateSettings = t.settings.values()[settingsKey], t.settings.updater()
	s.standings, s.UpdateStanding = t.standings.valuesWith(early), t.standings.updater()
	s.factors, s.UpdateFactor = t.factors.values(), t.factors.updater()
	s.Guarded = len(t.activations.current)+len(t.settings.current)+len(s.standings)+len(s.factors) > 0 // whichever arrives first
	s.updateRule = t.rules.updater()
	for key, r := range t.rules.valuesWith(early) {
		s.rules[strings.TrimPrefix(key, "/")] = r
	}
	s.displays, s.languages, s.hadUsers = t.displays.values(), t.languages.values(), len(s.users) > 0
	s.Sharing, s.updateSharing = t.sharing.valuesWith(early)[sharingKey], t.sharing.updater()
	s.owners = t.owners.values()
	t.likeness = s.indexDisplayNames(t.likeness)
	s.index()
	return s
}

// view is a table with its combined values.
type view[V narrowing[V]] struct {
	*record.Table[V]
	feed     *record.Feed[V]
	onChange func(key string)
	damaged  V // stands for a version that cannot be decoded
	current  map[string]*combined[V]
	revoked  map[string]*combined[V] // those with revoked versions
}

// combined never changes.
type combined[V any] struct {
	value V
	from  record.Record[V]
}

// anyView is a view of any type.
type anyView interface {
	update() error
	rewrites() []func(context.Context) error
	Close() error
}

// addView opens a table whose changes outdate the state.
func addView[V narrowing[V]](t *tables, recordType string, damaged V) *view[V] {
	table := record.Open[V](t.store, recordType)
	v := &view[V]{
		Table: table, feed: table.Follow(), damaged: damaged, onChange: func(string) { t.indexed = nil },
		current: map[string]*combined[V]{}, revoked: map[string]*combined[V]{},
	}
	t.views = append(t.views, v)
	return v
}

// update calls onChange with each key that it has combined again. No key leaves a table, so it never starts afresh.
func (v *view[V]) update() error {
	changes, err := v.feed.Next()
	if err != nil {
		return err
	}
	for _, now := range changes.Records() {
		c := &combined[V]{combine(now, v.damaged), now}
		v.current[now.Key] = c
		delete(v.revoked, now.Key)
		if len(now.Revoked) > 0 {
			v.revoked[now.Key] = c
		}
		v.onChange(now.Key)
	}
	return nil
}

func (v *view[V]) values() map[string]V {
	values := make(map[string]V, len(v.current))
	for key, c := range v.current {
		values[key] = c.value
	}
	return values
}

func (v *view[V]) updater() Updater[V] {
	seen := maps.Clone(v.current)
	return func(ctx context.Context, key string, value V, note record.Note) error {
		if c := seen[key]; c != nil {
			return v.Replace(ctx, c.from, value, note)
		}
		return v.PutNoted(ctx, key, value, note)
	}
}

// rewrites returns what writes the remains of each record with a revoked version, which other nodes may never get.
func (v *view[V]) rewrites() (all []func(context.Context) error) {
	for _, c := range v.revoked {
		all = append(all, func(ctx context.Context) error { return v.Replace(ctx, c.from, c.value, record.Note{}) })
	}
	return all
}

// narrowing is a value that combines with a concurrent or revoked one, without gaining a right.
type narrowing[V any] interface {
	narrow(other V, revoked bool) V
}

// Updater writes a value that was computed from a state. What has arrived since stays concurrent with it.
type Updater[V any] func(ctx context.Context, key string, value V, note record.Note) error

// combine returns the value of a record. One of which a ban has left nothing starts from the zero value. A version
// that cannot be decoded counts as damaged.
func combine[V narrowing[V]](r record.Record[V], damaged V) (value V) {
	valid := r.Versions()
	for i, v := range append(valid, r.Revoked...) {
		if v.Err != nil {
			v.Value = damaged
		}
		if revoked := i >= len(valid); i > 0 || revoked {
			v.Value = value.narrow(v.Value, revoked)
		}
		value = v.Value
	}
	return value
}
