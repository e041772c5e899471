package node

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// TestMovesKeepReaders mixes moves, rules, shares, deletions and restores on two nodes, apart and together. Moves come by
// the browser, the API, git and a synced folder; commands and agents are clients of the API. Each revision, file and
// comment has a word of its own. After each step, everybody tries every address. The model allows:
//
//   - Nobody gains a word, unless the step has named them in a rule, a share or a confirmation.
//   - Nobody loses a word by a mere rename.
//   - Whoever loses a page loses its old revisions, its comments and the files that only it uses, also deleted ones.
//   - When the nodes meet again, nobody gains a word that neither had shown them, unless they were named meanwhile, or a
//     node has put something under a name to which the other has moved a rule.
//
// More seeds: go test ./node -run TestMovesKeepReaders -model.seeds 2000 -parallel 16
//
//suite:model
func TestMovesKeepReaders(t *testing.T) {
	t.Parallel()
	seeds := cmp.Or(*modelSeeds, testsize.Pick[uint64](t, 3, 20))
	first := testsize.FirstSeed(t, *modelFirst)
	for seed := first; seed < first+seeds; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			m := newMoveModel(t, seed)
			defer m.releaseUploads()
			for range moveSteps {
				m.takeStep()
				if m.random.IntN(8) == 0 {
					m.switchLink()
				}
			}
			if m.apart {
				m.switchLink()
			}
		})
	}
}

// moveSteps is small, because each step reads all revisions so far.
const moveSteps = 20

// movePeople are those whose rights the model follows. eve is an external user.
var movePeople = []string{"ann", "bob", "eve", "visitors"}

// sight is what people can read at one node: by person, then by word, one of the names under which they get it.
type sight map[string]map[string]string

// moveSecret is what the model knows of a word.
type moveSecret struct {
	page int
	// isLoose says that it need not follow its page: it is in a deleted file that lies elsewhere.
	isLoose           bool
	isFile, isComment bool
}

type moveModel struct {
	*model  // for its nodes, its log and its random numbers
	secrets map[string]*moveSecret
	sights  [2]sight
	uploads []*storage.Upload
	clone   *clone // of the first node, once a step has needed it

	wasApart bool
	// While the nodes are apart, named collects whom steps have named, and ruled the names that moves have given a rule.
	named, ruled []string
	shown        []sight // by either node since then
}

func newMoveModel(t *testing.T, seed uint64) *moveModel {
	m := &moveModel{model: &model{t: t, random: rand.New(rand.NewPCG(seed, 2))}, secrets: map[string]*moveSecret{}}
	first := startAsOperator(t, Config{Folders: []string{t.TempDir()}})
	second := startAsOperator(t, Config{Name: "e2", Folders: []string{t.TempDir()}})
	if first.node.store.Node().Compare(second.node.store.Node()) > 0 { // only the lower ID begins main once both are members
		first, second = second, first
	}
	// The nodes have no link, so their quorums cannot meet. Two leaders would take main from each other every ten seconds.
	m.must(second.node.quorum.Close())
	callers := map[string]caller{
		"root": first.addUser("root", api.RoleAdmin), "visitors": {},
		"ann": first.addUser("ann", api.RoleEditor), "bob": first.addUser("bob", api.RoleEditor), "eve": first.addExternal("eve", api.RoleEditor),
	}
	for i, n := range []*Node{first.node, second.node} {
		m.sites[i] = &site{Node: n, as: map[string]caller{}}
		for name, c := range callers {
			m.sites[i].as[name] = caller{t, n, c.header}
		}
	}
	if seed%3 == 0 {
		first.restrict("/", "everyone", "users")
	}
	first.restrict("Dc", "ann", "ann")
	m.must(first.node.store.Admit(t.Context(), second.node.store.Node(), second.node.cfg.Name))
	m.must(second.node.store.Admit(t.Context(), first.node.store.Node(), first.node.cfg.Name))
	m.exchange()
	for _, kind := range []func(*moveStep){(*moveStep).create, (*moveStep).create, (*moveStep).create, (*moveStep).attach, (*moveStep).attach} {
		kind(m.stepAt(0))
	}
	m.meet()
	return m
}

// releaseUploads is for a defer; see [leakModel.releaseUploads].
func (m *moveModel) releaseUploads() {
	for _, upload := range m.uploads {
		m.must(upload.Release())
	}
}

func (m *moveModel) takeStep() {
	at := 0
	if m.random.IntN(3) == 0 {
		at = 1
	}
	step := m.stepAt(at)
	step.run()
	m.log = append(m.log, "\tsaid: "+step.said)
	before, after := m.sights[at], m.sightAt(step.site)
	step.checkGains(before, after)
	if step.isMereRename {
		step.checkLosses(before, after)
	}
	if !m.wasApart {
		step.checkBelongings(before, after)
	}
	if m.apart {
		m.sights[at], m.shown = after, append(m.shown, after)
		m.named = append(m.named, slices.DeleteFunc(slices.Clone(movePeople), func(who string) bool { return !step.hasNamed(who) })...)
		return
	}
	m.exchange()
	m.sights = [2]sight{after, after}
}

// switchLink cuts the nodes off from each other, or lets them meet again.
func (m *moveModel) switchLink() {
	m.apart, m.wasApart = !m.apart, true
	m.log = append(m.log, fmt.Sprint("apart: ", m.apart))
	if m.apart {
		m.named, m.ruled, m.shown = nil, nil, []sight{m.sights[0]}
		return
	}
	m.meet()
	for who, words := range m.sights[0] {
		for word, place := range words {
			isRuled := slices.ContainsFunc(m.ruled, func(name string) bool { return authz.Contains(name, place) })
			wasShown := slices.ContainsFunc(m.shown, func(seen sight) bool { return seen[who][word] != "" })
			if !wasShown && !slices.Contains(m.named, who) && !isRuled {
				m.fail("%s gets %s under %s, which neither node had shown them", who, word, place)
			}
		}
	}
}

// meet lets the nodes exchange their commits and carry late edits, and takes a look.
func (m *moveModel) meet() {
	for m.exchange() || m.sites[0].store.LastArrival() != m.sites[1].store.LastArrival() {
		for _, s := range m.sites {
			for _, name := range m.namesAt(s) {
				if !strings.HasPrefix(name, page.FilesFolder) {
					// It fails if the node has begun the same by itself.
					_ = s.wiki.Pages.CarryEdits(m.t.Context(), page.Name(name), s.store.Node())
				}
			}
		}
	}
	seen := m.sightAt(m.sites[0])
	m.sights = [2]sight{seen, seen}
}

func (m *moveModel) revisionsAt(s *site) []storage.Revision {
	revisions, err := s.store.Recent(0, page.MaxList)
	m.must(err)
	return revisions
}

// namesAt returns all names that a page or file has ever had, sorted.
func (m *moveModel) namesAt(s *site) []string {
	names := map[string]bool{}
	for _, r := range m.revisionsAt(s) {
		name, _ := page.ShownPath(r.Path)
		names[name] = true
	}
	return slices.Sorted(maps.Keys(names))
}

// sightAt lets everybody ask for each revision, and for the comments under each name.
func (m *moveModel) sightAt(s *site) sight {
	places := map[string]string{}
	for _, r := range m.revisionsAt(s) {
		name, _ := page.ShownPath(r.Path)
		switch r.Kind {
		case storage.KindFile:
			places["/"+name+"?rev="+r.Hash.String()] = name
		case storage.KindPage:
			places["pages/"+name+"?rev="+r.Hash.String()], places["comments/"+name] = name, name
		}
	}
	seen := sight{}
	for _, who := range movePeople {
		seen[who] = map[string]string{}
		for _, address := range slices.Sorted(maps.Keys(places)) {
			for _, word := range wordsAt(s.as[who], address) {
				seen[who][word] = places[address]
			}
		}
	}
	return seen
}

// fail also lists the commits of the step's node.
func (s *moveStep) fail(format string, args ...any) {
	s.t.Helper()
	for _, r := range slices.Backward(s.revisionsAt(s.site)) {
		s.log = append(s.log, fmt.Sprintf("\t%.7s %s %s from %v: %s", r.Hash, r.Kind, r.Path, r.From, strings.TrimSpace(r.Message)))
	}
	s.model.fail(format, args...)
}

func (s *moveStep) hasNamed(who string) bool {
	return slices.Contains(s.granted, who) || mentions(s.said, who)
}

func (s *moveStep) checkGains(before, after sight) {
	for who, words := range after {
		for word, place := range words {
			isNew := before[who][word] == "" && !slices.Contains(s.written, word)
			isBack := s.isRestore && s.secrets[word].isComment && s.hasReadPage(before[who], word)
			if isNew && !isBack && !s.hasNamed(who) {
				s.fail("%s has gained %s under %s, unnamed", who, word, place)
			}
		}
	}
}

// hasReadPage reports whether some words include a revision of the page that a word belongs to. The comments of a
// deleted page are shown to nobody, and come back with it.
func (m *moveModel) hasReadPage(words map[string]string, word string) bool {
	for other := range words {
		if secret := m.secrets[other]; secret.page == m.secrets[word].page && !secret.isFile {
			return true
		}
	}
	return false
}

func (s *moveStep) checkLosses(before, after sight) {
	for who, words := range before {
		for word, place := range words {
			if after[who][word] == "" {
				s.fail("%s has lost %s under %s by a mere rename", who, word, place)
			}
		}
	}
}

// loosenDeleted notes the deleted files of a page that its new reader has not got: a move publishes nothing deleted.
func (s *moveStep) loosenDeleted(p livePage, after sight, reader string) {
	for _, words := range after {
		for word, place := range words {
			secret := s.secrets[word]
			isHeldBack := secret.isFile && secret.page == s.secrets[p.word].page && after[reader][word] == ""
			if isHeldBack && !s.site.wiki.Pages.Exists(place) {
				secret.isLoose = true
			}
		}
	}
}

// checkBelongings looks at those who have lost a page. A file that not all readers of the page may read cannot go below it.
func (s *moveStep) checkBelongings(before, after sight) {
	for _, p := range s.livePages() {
		for _, who := range movePeople {
			if before[who][p.word] == "" && after[who][p.word] != "" {
				s.loosenDeleted(p, after, who)
			}
			if before[who][p.word] == "" || after[who][p.word] != "" {
				continue
			}
			for word, place := range after[who] {
				lacksIt := func(reader string) bool { return after[reader][p.word] != "" && after[reader][word] == "" }
				secret := s.secrets[word]
				mayStay := secret.isLoose || secret.isFile && slices.ContainsFunc(movePeople, lacksIt)
				if secret.page == s.secrets[p.word].page && !mayStay {
					s.fail("%s has lost %s, but still gets its %s under %s", who, p.name, word, place)
				}
			}
		}
	}
}
