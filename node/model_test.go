package node

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

var (
	modelSeeds = flag.Uint64("model.seeds", 0, "how many seeds TestModel runs; 0 leaves it to ERWIK_TEST_SIZE")
	modelFirst = flag.Uint64("model.first", 0, "the first of them")
	modelSteps = flag.Int("model.steps", 150, "how many steps each has")
)

// TestModel drives two nodes through random work and partitions. The model never asks the wiki which page is which:
// each line of a text names the page that it was written for.
//
//	go test ./node -run TestModel -model.seeds 500
//
//suite:model
func TestModel(t *testing.T) {
	t.Parallel()
	seeds := cmp.Or(*modelSeeds, testsize.Pick[uint64](t, 1, 6))
	first := testsize.FirstSeed(t, *modelFirst)
	for seed := first; seed < first+seeds; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			m := newModel(t, seed)
			for range *modelSteps {
				m.step(m.sites[m.random.IntN(2)])
				if !m.apart || m.random.IntN(12) == 0 {
					m.heal()
					m.apart = m.random.IntN(6) == 0
					if m.apart {
						m.log = append(m.log, "apart")
					}
				}
			}
			m.heal()
		})
	}
}

var (
	modelFolders = []string{"F", "G", "H"}
	modelNames   = []string{"A", "B", "C", "F/A", "F/B", "G/A", "G/B", "H/A", "H/B"}
	// Editors and watchers may read and write all. Rules decide about the outsiders.
	modelInsiders, modelOutsiders = []string{"ann", "bot", "walt"}, []string{"rita", "sam"}
)

// site is a node without links. The model hands it commits.
type site struct {
	*Node
	as      map[string]caller
	changed map[int]bool    // the pages that have got a name here since the last healing
	filled  map[string]bool // and those names
}

// revision is a page as somebody saw it.
type revision struct {
	name, text string
	heads      []storage.Hash
	page       int
}

type model struct {
	t      *testing.T
	random *rand.Rand
	sites  [2]*site
	apart  bool
	log    []string
	count  int

	same     map[int]int         // pages that have become one, as a forest
	unsure   map[int]bool        // pages that were split or displaced, so some of their comments may be out of sight
	stood    map[string][]string // line → the names under which it has stood, or was typed
	seen     []revision
	comments map[string]revision // by text: where each was written
	watched  map[int]bool        // by walt
	botsWork map[int]bool
}

func newModel(t *testing.T, seed uint64) *model {
	m := &model{
		t: t, random: rand.New(rand.NewPCG(seed, 0)), same: map[int]int{}, unsure: map[int]bool{},
		stood: map[string][]string{}, comments: map[string]revision{}, watched: map[int]bool{}, botsWork: map[int]bool{},
	}
	first, second := startAsOperator(t, Config{}), startAsOperator(t, Config{Name: "e2"})
	for i, operator := range []caller{first, second} {
		m.sites[i] = &site{operator.node, map[string]caller{"operator": operator}, map[int]bool{}, map[string]bool{}}
	}
	for _, name := range slices.Concat(modelInsiders, modelOutsiders) {
		c := first.addUser(name, api.RoleEditor)
		m.sites[0].as[name], m.sites[1].as[name] = c, caller{t, second.node, c.header}
	}
	m.setRule(m.sites[0], "H", nil)
	m.must(first.node.store.Admit(t.Context(), second.node.store.Node(), "e2"))
	m.must(second.node.store.Admit(t.Context(), first.node.store.Node(), "e1"))
	m.exchange()
	return m
}

func (m *model) must(err error) {
	m.t.Helper()
	if err != nil {
		m.fail("%v", err)
	}
}

func (m *model) fail(format string, args ...any) {
	m.t.Helper()
	m.t.Fatalf("%s\n%s", strings.Join(m.log, "\n"), fmt.Sprintf(format, args...))
}

func pick[T any](m *model, from []T) T { return from[m.random.IntN(len(from))] }

// root returns one number for all pages that have become one.
func (m *model) root(id int) int {
	for m.same[id] != 0 {
		id = m.same[id]
	}
	return id
}

func (m *model) unite(ids []int) {
	for _, id := range ids {
		if m.root(id) != m.root(ids[0]) {
			m.same[m.root(id)] = m.root(ids[0])
		}
	}
}

// among reports whether a set has a page.
func (m *model) among(set map[int]bool, id int) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(set)), func(other int) bool { return m.root(other) == m.root(id) })
}

var (
	modelLine = regexp.MustCompile(`line \d+ of page (\d+)`)
	modelLink = regexp.MustCompile(`\[\[.*?\]\]`)
)

func pagesIn(text string) (ids []int) {
	for _, match := range modelLine.FindAllStringSubmatch(text, -1) {
		var id int
		fmt.Sscan(match[1], &id)
		ids = append(ids, id)
	}
	return ids
}

// look returns the pages that a node shows, and the pages whose plain deletions it has, by name.
func (m *model) look(s *site) (live map[string]revision, deleted map[string][]int) {
	live, deleted = map[string]revision{}, map[string][]int{}
	for _, name := range modelNames {
		p, err := s.wiki.Pages.Page(m.t.Context(), page.Name(name))
		m.must(err)
		if !p.Live {
			deleted[name] = m.lastPages(s, p.Heads...)
			continue
		}
		text := string(p.Text)
		for _, v := range p.Versions {
			text += string(v.Text)
		}
		live[name] = revision{name, text, p.Heads, pagesIn(text)[0]}
	}
	return live, deleted
}

// lastPages returns the pages in the last texts up to some commits, without those that were renamed away since.
func (m *model) lastPages(s *site, commits ...storage.Hash) (stayed []int) {
	history := m.ancestry(s, commits...)
	for _, text := range m.lastTexts(s, commits...) {
		earlier := m.ancestry(s, text.Hash)
		left := map[int]bool{}
		for h, r := range history {
			if _, isEarlier := earlier[h]; isEarlier || !m.isRename(s, r) {
				continue
			}
			for _, moved := range m.lastTexts(s, r.Parents...) {
				for _, id := range pagesIn(string(moved.Content)) {
					left[id] = true
				}
			}
		}
		for _, id := range pagesIn(string(text.Content)) {
			if !m.among(left, id) || m.among(m.unsure, id) { // a split page may have left and stayed
				stayed = append(stayed, id)
			}
		}
	}
	return stayed
}

// lastTexts goes back from some commits through plain deletions.
func (m *model) lastTexts(s *site, commits ...storage.Hash) (texts []storage.Record) {
	for _, h := range commits {
		r, err := s.store.Record(h)
		m.must(err)
		switch {
		case r.Kind == storage.KindPage:
			texts = append(texts, r)
		case !m.isRename(s, r):
			texts = append(texts, m.lastTexts(s, r.Parents...)...)
		}
	}
	return texts
}

// isRename reports whether a commit is the deletion of a rename.
func (m *model) isRename(s *site, r storage.Record) bool {
	if r.Kind != storage.KindDelete {
		return false
	}
	previous, err := s.store.Commit(r.Previous)
	return err == nil && previous.From != nil && slices.Contains(r.Parents, previous.From.Commit)
}

// ancestry returns some commits with all their ancestors.
func (m *model) ancestry(s *site, commits ...storage.Hash) map[storage.Hash]storage.Record {
	all := map[storage.Hash]storage.Record{}
	for open := slices.Clone(commits); len(open) > 0; open = open[1:] {
		if _, seen := all[open[0]]; seen {
			continue
		}
		r, err := s.store.Record(open[0])
		m.must(err)
		all[open[0]] = r
		open = append(open, r.Parents...)
	}
	return all
}

// exchange gives each node the commits of the other, and reports whether there were any.
func (m *model) exchange() (gave bool) {
	for i, to := range m.sites {
		from := m.sites[1-i].store
		var spans []storage.Span
		for log := range from.Vector() {
			spans = append(spans, storage.Span{Log: log, After: to.store.Position(log).Sequence})
		}
		var records []storage.Record
		m.must(from.Range(spans, func(r storage.Record) bool {
			records = append(records, r)
			return true
		}))
		got, err := to.store.Receive(m.t.Context(), records)
		m.must(err)
		m.must(got.First)
		gave = gave || len(records) > 0
	}
	return gave
}

// agree reports whether both nodes show the same heads. A node shows an edit that it has carried in the background
// before that is on its disk, and only then hands it on.
func (m *model) agree() bool {
	for _, name := range modelNames {
		path := page.Name(name).Path()
		first, err := m.sites[0].store.Heads(path)
		m.must(err)
		second, err := m.sites[1].store.Heads(path)
		m.must(err)
		if !slices.EqualFunc(first, second, func(a, b storage.Head) bool { return a.Hash == b.Hash }) {
			return false
		}
	}
	return true
}

// heal lets the nodes exchange and carry edits, settles what is left as a user would, and checks the result.
func (m *model) heal() {
	for m.exchange() || !m.agree() {
		for _, s := range m.sites {
			for _, name := range modelNames {
				// It fails if the node has begun the same by itself.
				_ = s.wiki.Pages.CarryEdits(m.t.Context(), page.Name(name), s.store.Node())
			}
		}
	}
	if m.apart {
		m.log = append(m.log, "healed")
	}
	s := m.sites[0]
	live, _ := m.look(s)
	m.checkReaders(m.readers(s), s, live)
	m.note(live)
	for id := range s.changed {
		if m.among(m.sites[1].changed, id) {
			m.unsure[id] = true // both may have renamed it
		}
	}
	for _, name := range modelNames {
		m.settle(s, name)
	}
	m.exchange()
	for _, s := range m.sites {
		clear(s.changed)
		clear(s.filled)
		m.checkPlaces(s)
	}
}

// settle leaves one head under a name. Pages that have met there are one from now on.
func (m *model) settle(s *site, name string) {
	p, err := s.wiki.Pages.Page(m.t.Context(), page.Name(name))
	m.must(err)
	if len(p.Heads) < 2 {
		return
	}
	var ids []int
	for _, h := range p.Heads {
		ids = append(ids, m.lastPages(s, h)...)
	}
	met := m.sites[0].filled[name] && m.sites[1].filled[name] // then they are one page, like two that were created there
	if p.Merged && !met && slices.ContainsFunc(ids, func(id int) bool { return m.root(id) != m.root(ids[0]) }) {
		m.fail("%s has merged the pages %v without a word: %q", name, ids, p.Text)
	}
	if slices.ContainsFunc(ids, func(id int) bool { return id != ids[0] }) {
		m.unite(ids)
		m.unsure[ids[0]] = true
	}
	if !p.Conflict {
		return
	}
	e := page.Edit{Name: p.Name, Text: p.Text, Base: p.Heads, EndsConflict: true}
	e.Delete = slices.ContainsFunc(p.Versions, func(v page.Version) bool { return v.Deleted })
	m.log = append(m.log, fmt.Sprintf("settled the conflict of %v at %s; deleted: %t", ids, name, e.Delete))
	_, err = s.wiki.Pages.Save(m.t.Context(), e)
	m.must(err)
}
