package directory

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/state/record"
)

// views keep the combined records between two states. Making a state then costs what is in force, and not what has
// ever been; the end of a login, which is the most frequent change, costs nothing. They are not safe for concurrent use.
type views struct {
	users       *view[User]
	passwords   *view[Password]
	tokens      *view[Token] // without removed ones, as are groups
	groups      *view[Group]
	rules       *view[Rule]
	epochs      *view[removal]
	activations *view[activation]
	settings    *view[Settings]
	standings   *view[Standing]
	factors     *view[SecondFactor]
	displays    *view[Display]
	languages   *view[Language]
	sharing     *view[Sharing]
	owners      *view[owner]
	likeness    likenessKeys
	removals    *view[removal] // hands its keys on to removed
	removed     *sync.Map      // only grows, because a revoked removal still counts
	pending     pending
	carried     pending
	indexed     *State // nil if outdated
	version     uint64 // of indexed
}

func newViews(t tables) *views {
	return &views{
		users: newView(t.users, User{}), passwords: newView(t.passwords, Password{}), tokens: newView(t.tokens, Token{}),
		groups: newView(t.groups, Group{}), rules: newView(t.rules, Rule{Read: Condition{{}}, Write: Condition{{}}}),
		epochs: newView(t.epochs, removal{}), removals: newView(t.removals, removal{}), removed: &sync.Map{},
		activations: newView(t.activations, activation{}), settings: newView(t.settings, damagedSettings),
		standings: newView(t.standings, Standing{Suspended: true}), factors: newView(t.factors, SecondFactor{Void: true}),
		displays: newView(t.displays, Display{}), languages: newView(t.languages, Language{}),
		sharing: newView(t.sharing, Sharing{NoGuests: true}), owners: newView(t.owners, owner{}),
	}
}

// State returns the part of a state that follows from the tables and the time alone.
func (v *views) state(clock func() time.Time) (State, error) {
	outdate := func(string) { v.indexed = nil }
	err := errors.Join(
		v.users.update(outdate), v.groups.update(outdate), v.passwords.update(outdate), v.tokens.update(outdate),
		v.removals.update(v.noteRemoval), v.epochs.update(outdate), v.rules.update(outdate),
		v.activations.update(outdate), v.settings.update(outdate), v.standings.update(outdate), v.factors.update(outdate),
		v.displays.update(outdate), v.languages.update(outdate), v.sharing.update(outdate), v.owners.update(outdate),
	)
	if err != nil {
		return State{}, err
	}
	if v.indexed == nil || v.indexed.isOverdue(clock) {
		v.indexed = v.index()
		v.indexed.indexClaims(clock)
		v.version++
		v.indexed.Version = v.version
	}
	s := *v.indexed
	s.revoked = slices.Concat(v.users.rewrites(), v.groups.rewrites(), v.passwords.rewrites(), v.tokens.rewrites(),
		v.removals.rewrites(), v.epochs.rewrites(), v.rules.rewrites(),
		v.activations.rewrites(), v.settings.rewrites(), v.standings.rewrites(), v.factors.rewrites(),
		v.displays.rewrites(), v.languages.rewrites(), v.sharing.rewrites(), v.owners.rewrites())
	return s, nil
}

func (v *views) noteRemoval(id string) {
	v.removed.Store(id, nil)
	delete(v.removals.current, id)
	if v.users.current[id] != nil || v.groups.current[id] != nil || v.tokens.current[id] != nil {
		v.indexed = nil
	}
}

func (v *views) index() *State {
	s := &State{
		userNames: names{}, groupNames: names{}, externals: map[ExternalID]string{}, rules: map[string]Rule{},
		governing: map[string]Rule{}, removals: v.removed,
	}
	early := []*pending{&v.pending, &v.carried}
	for _, p := range early {
		for id := range p.of(v.removals.table.Type()) {
			v.removed.Store(id, nil)
		}
	}
	maps.DeleteFunc(v.tokens.current, func(id string, _ *combined[Token]) bool { return s.IsRemoved(id) })
	maps.DeleteFunc(v.groups.current, func(id string, _ *combined[Group]) bool { return s.IsRemoved(id) })
	s.users, s.UpdateUser = v.users.valuesWith(early), v.users.updater()
	s.groups, s.UpdateGroup = v.groups.valuesWith(early), v.groups.updater()
	s.passwords, s.tokens, s.Epoch = v.passwords.valuesWith(early), v.tokens.values(), epochOf(v.epochs.values())
	s.Settings, s.updateSettings = v.settings.values()[settingsKey], v.settings.updater()
	s.standings, s.UpdateStanding = v.standings.valuesWith(early), v.standings.updater()
	s.factors, s.UpdateFactor = v.factors.values(), v.factors.updater()
	s.Guarded = len(v.activations.current)+len(v.settings.current)+len(s.standings)+len(s.factors) > 0 // whichever arrives first
	for key, r := range v.rules.valuesWith(early) {
		s.rules[strings.TrimPrefix(key, "/")] = r
	}
	s.displays, s.languages, s.hadUsers = v.displays.values(), v.languages.values(), len(s.users) > 0
	s.Sharing, s.updateSharing = v.sharing.valuesWith(early)[sharingKey], v.sharing.updater()
	s.owners = v.owners.values()
	v.likeness = s.indexDisplayNames(v.likeness)
	s.index()
	return s
}

// view holds the combined values of one table.
type view[V narrowing[V]] struct {
	table   *record.Table[V]
	feed    *record.Feed[V]
	damaged V // stands for a version that cannot be decoded
	current map[string]*combined[V]
	revoked map[string]*combined[V] // those with revoked versions
}

// combined never changes.
type combined[V any] struct {
	value V
	from  record.Record[V]
}

func newView[V narrowing[V]](t *record.Table[V], damaged V) *view[V] {
	return &view[V]{t, t.Follow(), damaged, map[string]*combined[V]{}, map[string]*combined[V]{}}
}

// update calls changed with each key that it has combined again. No key leaves a table, so it never starts afresh.
func (v *view[V]) update(changed func(key string)) error {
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
		changed(now.Key)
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
			return v.table.Replace(ctx, c.from, value, note)
		}
		return v.table.PutNoted(ctx, key, value, note)
	}
}

// rewrites returns what writes the remains of each record with a revoked version, which other nodes may never get.
func (v *view[V]) rewrites() (all []func(context.Context) error) {
	for _, c := range v.revoked {
		all = append(all, func(ctx context.Context) error { return v.table.Replace(ctx, c.from, c.value, record.Note{}) })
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
