// Package recordtest gives the tests of features several stores without a network, whose commits arrive in any order.
package recordtest

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/erwik/erwik/storage"
)

// Mesh is the stores of the members of one mesh. The first has founded it.
type Mesh struct {
	Stores []*storage.Store
	t      testing.TB
}

// New returns a mesh, which ends with the test.
func New(t testing.TB, size int) *Mesh {
	m := &Mesh{t: t}
	for i := range size {
		store, err := storage.Open(storage.Config{Dir: t.TempDir(), Name: fmt.Sprint("e", i)})
		m.must(err)
		t.Cleanup(func() { m.must(store.Close()) })
		m.Stores = append(m.Stores, store)
		if founder := m.Stores[0]; i > 0 {
			m.must(founder.Admit(t.Context(), store.Node(), store.Name()))
			m.must(store.AdmitSponsor(t.Context(), founder.Node(), founder.Name()))
		}
	}
	m.Heal()
	return m
}

func (m *Mesh) must(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatal(err)
	}
}

// pull gives a store up to most commits of each log that another has written.
func (m *Mesh) pull(to, from *storage.Store, most int) {
	for _, log := range slices.Collect(maps.Keys(from.Vector())) {
		if log.Node != from.Node() {
			continue
		}
		var commits []storage.Record
		m.must(from.Range([]storage.Span{{Log: log, After: to.Position(log).Sequence}}, func(c storage.Record) bool {
			commits = append(commits, c)
			return len(commits) < most
		}))
		if len(commits) > 0 {
			_, err := to.Receive(m.t.Context(), commits)
			m.must(err)
		}
	}
}

// Heal gives each store the next 1,000 commits of every other.
func (m *Mesh) Heal() {
	for _, from := range m.Stores {
		for _, to := range m.Stores {
			m.pull(to, from, 1000)
		}
	}
}

// Stir moves a few commits between stores. Now and then, the founder bans the last member or takes that back.
func (m *Mesh) Stir(random *rand.Rand) {
	founder, suspect := m.Stores[0], m.Stores[len(m.Stores)-1]
	switch {
	case random.IntN(12) > 0:
		pick := func() *storage.Store { return m.Stores[random.IntN(len(m.Stores))] }
		for range 3 {
			m.pull(pick(), pick(), 1+random.IntN(5))
		}
	case founder.IsBanned(suspect.Node()):
		m.must(founder.Unban(m.t.Context(), suspect.Node()))
	default:
		m.must(founder.Ban(m.t.Context(), storage.BanTarget{Node: suspect.Node(), Name: suspect.Name()}))
	}
}
