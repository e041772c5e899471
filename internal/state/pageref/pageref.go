// Package pageref lets features keep something with a page, whatever the page is called later. A feature stores a
// [Ref]. The wiki says where its page stands, and a [Tracker] remembers the answer until a commit may change it.
package pageref

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/erwik/erwik/storage"
)

// Ref is a page as it was at one time. Without a commit, it is whatever the name leads to.
type Ref struct {
	Page   string       `json:"page"`
	Commit storage.Hash `json:"commit,omitzero"`
}

// Place is where a page stands now. Its lists must not be changed.
type Place struct {
	Names   []string // under which readers see it; several after concurrent renames
	Deleted []string // under which it is deleted, and can be restored
	Via     []string // all names that it has had from the reference on
}

// At returns the place of a page that has stayed under a name.
func At(name string) Place {
	names := []string{name}
	return Place{Names: names, Via: names}
}

// Locator finds pages.
type Locator interface {
	// Locate checks no rights. A page whose commit is not here yet stands under the name of the reference.
	Locate(Ref) (Place, error)
}

// maxTouched is how many changed names a tracker notes. Beyond that, it doubts all answers.
const maxTouched = 10_000

// Tracker remembers places. It is not safe for concurrent use. Close it before its store.
type Tracker struct {
	wiki    Locator
	unwatch []func()
	places  map[Ref]Place
	byName  map[string]map[Ref]bool // by each name in Via

	mu      sync.Mutex      // taken inside the store's saves, and guards the rest
	touched map[string]bool // names with new commits → whether one was more than an edit
	all     bool
}

// Track returns a tracker without places.
func Track(store *storage.Store, wiki Locator) *Tracker {
	t := &Tracker{wiki: wiki}
	t.Clear()
	t.unwatch = []func(){store.Watch(t.note), store.WatchErased(t.doubtAll)}
	return t
}

// Close stops following the store.
func (t *Tracker) Close() {
	for _, cancel := range t.unwatch {
		cancel()
	}
}

// doubtAll follows an erasure: a page that is erased as a whole has no place.
func (t *Tracker) doubtAll() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.all = true
}

// Clear forgets all places.
func (t *Tracker) Clear() { t.places, t.byName = map[Ref]Place{}, map[string]map[Ref]bool{} }

// Len returns how many places it remembers.
func (t *Tracker) Len() int { return len(t.places) }

func (t *Tracker) note(commits []storage.Committed) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, c := range commits {
		t.all = t.all || c.MembersChanged || len(t.touched) == maxTouched
		name, isPage := strings.CutSuffix(c.Path, storage.PageSuffix)
		if !isPage || t.all {
			continue
		}
		isEdit := c.Kind == storage.KindPage && c.From == nil && len(c.Parents) == 1 &&
			len(c.Heads) == 1 && c.Heads[0].Hash == c.Hash
		if t.touched == nil {
			t.touched = map[string]bool{}
		}
		t.touched[name] = t.touched[name] || !isEdit
	}
}

// Locate returns the place of a page. It is at least as new as the last call of [Tracker.Expire].
func (t *Tracker) Locate(ref Ref) (Place, error) {
	if place, known := t.places[ref]; known {
		return place, nil
	}
	place, err := t.wiki.Locate(ref)
	if err != nil {
		return Place{}, err
	}
	t.places[ref] = place
	for _, name := range place.Via {
		if t.byName[name] == nil {
			t.byName[name] = map[Ref]bool{}
		}
		t.byName[name][ref] = true
	}
	return place, nil
}

// Expire forgets the places that new commits may have changed, and returns their references. An edit of a page
// changes no place that has the page's name.
func (t *Tracker) Expire() (expired []Ref) {
	t.mu.Lock()
	touched, all := t.touched, t.all
	t.touched, t.all = nil, false // a cleared map would keep the size of the largest import
	t.mu.Unlock()
	if all {
		expired = slices.Collect(maps.Keys(t.places))
		t.Clear()
		return expired
	}
	for name, moreThanEdits := range touched {
		for ref := range t.byName[name] {
			if moreThanEdits || !slices.Contains(t.places[ref].Names, name) {
				t.forget(ref)
				expired = append(expired, ref)
			}
		}
	}
	return expired
}

func (t *Tracker) forget(ref Ref) {
	for _, name := range t.places[ref].Via {
		delete(t.byName[name], ref)
		if len(t.byName[name]) == 0 {
			delete(t.byName, name)
		}
	}
	delete(t.places, ref)
}
