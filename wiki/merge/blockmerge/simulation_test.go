package blockmerge_test

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/proposal"
)

var (
	usualStyles = []style{tasks, table, prose, chinese}
	hardStyles  = []style{checklists, likeLines, plainLines, quoted, inCode}
)

// TestSimulatedSites: nodes edit a busy page, and meet in pairs. People accept each proposal unread.
//
//suite:heavy
func TestSimulatedSites(t *testing.T) {
	for _, c := range []struct {
		name   string
		styles []style
		nodes  int
		kinds  operation
		pages  int
		// At most so many pages may go wrong in silence, and so many percent of merges be false conflicts.
		wrong, falseConflicts int
	}{
		{"three nodes", usualStyles, 3, operations, testsize.Pick(t, 100, 1000), 2, 5},
		{"hard styles", hardStyles, 3, operations, testsize.Pick(t, 50, 500), 10, 8},
		{"five nodes", usualStyles, 5, operations, testsize.Pick(t, 8, 200), 4, 10},
		{"appends", usualStyles, 3, appendItem + 1, testsize.Pick(t, 20, 200), 0, 0},
		{"appends at six nodes", hardStyles, 6, appendItem + 1, testsize.Pick(t, 5, 100), 0, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := simulate(t, c.pages, c.styles, c.kinds, func(w *world) { w.meetInPairs(c.nodes) })
			if got.wrong > c.wrong || 100*got.falseConflicts > c.falseConflicts*got.merges {
				t.Errorf("want at most %d wrong pages, and %d %% of false conflicts", c.wrong, c.falseConflicts)
			}
		})
	}
}

// TestSimulatedEditors: two people open a page, and each saves once.
//
//suite:heavy
func TestSimulatedEditors(t *testing.T) {
	for name, c := range map[string]struct {
		styles []style
		wrong  int
	}{"usual styles": {usualStyles, 2}, "hard styles": {hardStyles, 5}} {
		t.Run(name, func(t *testing.T) {
			got := simulate(t, testsize.Pick(t, 1000, 10_000), c.styles, operations, (*world).saveTwice)
			if got.wrong+got.caught > c.wrong || got.swapped > 0 || 100*(got.falseConflicts+got.falseAlarms) > got.merges {
				t.Errorf("want at most %d wrong pages, none out of order, and 1 %% of needless questions", c.wrong)
			}
		})
	}
}

type tally struct {
	merges         int
	wrong          int // without a warning; the page ends there
	caught         int // wrong, with a warning
	falseAlarms    int // right, with a warning
	swapped        int // right, but for the order of two items
	conflicts      int // of edits that clash
	falseConflicts int // of others, without a proposal
	proposals      int
}

// simulate runs a story for some pages. ERWIK_MERGE_SEED is the seed of the first.
func simulate(t *testing.T, pages int, styles []style, kinds operation, story func(*world)) (got tally) {
	first := testsize.Setting(t, "ERWIK_MERGE_SEED", 0)
	for seed := first; seed < first+pages; seed++ {
		w := &world{t: t, seed: seed, kinds: kinds, tally: &got, store: newStore(), random: rand.New(rand.NewPCG(uint64(seed), 7))}
		w.style = styles[seed%len(styles)]
		w.pages = page.NewService(page.Config{Store: w.store})
		w.createPage()
		story(w)
	}
	t.Logf("%d pages: %+v", pages, got)
	return got
}

// world is one page, in the model and in the wiki.
type world struct {
	model
	t      *testing.T
	seed   int
	random *rand.Rand
	kinds  operation
	tally  *tally
	store  *store
	pages  *page.Service
	hashes []storage.Hash // by the numbers of commits
}

func (w *world) createPage() {
	const perSection = 6
	s := w.stateAt(&commits{})
	w.save(s, func() {
		for i := range sections * perSection {
			v := newItem(w.random, i/perSection)
			if w.style == checklists && i >= perSection {
				v = s.alive[i%perSection]
				v[fieldSection] = i / perSection
			}
			w.insert(s, v, i%perSection)
		}
	})
}

func (w *world) newNode() *commits {
	node := &commits{}
	node.add(w.ancestors[0])
	return node
}

func (w *world) headsOf(s *state) (heads []storage.Hash) {
	for _, number := range s.heads {
		heads = append(heads, w.hashes[number])
	}
	slices.SortFunc(heads, storage.Hash.Compare)
	return heads
}

func (w *world) save(s *state, edit func()) {
	w.commit(s, edit)
	w.hashes = append(w.hashes, w.store.add(w.text(s), w.headsOf(s)...))
}

// edit saves one or two changes.
func (w *world) edit(s *state) {
	w.save(s, func() {
		for left := 1 + w.random.IntN(2); left > 0; {
			if w.tryEdit(s, w.random, w.kinds) {
				left--
			}
		}
	})
}

func (w *world) meetInPairs(count int) {
	const rounds, percentOfEdits = 12, 66
	nodes := make([]*commits, count)
	for i := range nodes {
		nodes[i] = w.newNode()
	}
	for range rounds {
		for _, node := range nodes {
			if w.random.IntN(100) >= percentOfEdits {
				continue
			}
			s := w.stateAt(node)
			if !w.read(s) {
				return
			}
			w.edit(s)
		}
		for order := w.random.Perm(count); len(order) > 1; order = order[2:] {
			nodes[order[0]].add(nodes[order[1]])
			nodes[order[1]].add(nodes[order[0]])
		}
	}
	for _, node := range nodes {
		nodes[0].add(node)
	}
	w.read(w.stateAt(nodes[0]))
}

// read judges what the wiki shows for a state.
func (w *world) read(s *state) (goesOn bool) {
	if len(s.heads) == 1 {
		return true
	}
	w.store.heads = w.headsOf(s)
	p, err := w.pages.Page(w.t.Context(), "P")
	check(w.t, err)
	if !p.Conflict {
		return w.judge(s, string(p.Text), len(p.Warnings) > 0)
	}
	text, err := proposal.For(w.t.Context(), w.store, p)
	check(w.t, err)
	if text != "" {
		w.tally.proposals++
	}
	return w.judge(s, text, false)
}

func (w *world) saveTwice() {
	first, second := w.newNode(), w.newNode()
	w.edit(w.stateAt(first))
	w.edit(w.stateAt(second))
	first.add(second)

	w.store.heads = w.hashes[1:2]
	edit := page.Edit{Name: "P", Base: w.hashes[:1], Text: []byte(w.store.texts[w.hashes[2]]), Ask: true}
	merged, err := w.pages.Rebase(w.t.Context(), edit)
	conflict, isAsked := errors.AsType[*page.ConflictError](err)
	if isAsked && len(conflict.Warnings) == 0 {
		w.judge(w.stateAt(first), "", false)
		return
	}
	if isAsked {
		edit.Ask = false
		merged, err = w.pages.Rebase(w.t.Context(), edit)
	}
	check(w.t, err)
	w.judge(w.stateAt(first), string(merged.Text), isAsked)
}

// judge counts a merged text, which is empty for a conflict. People correct what they are warned of.
func (w *world) judge(s *state, merged string, hasWarning bool) (goesOn bool) {
	w.tally.merges++
	switch {
	case merged == "" && len(s.clashes) > 0:
		w.tally.conflicts++
	case merged == "":
		w.tally.falseConflicts++
	case w.accept(s, merged):
		if hasWarning {
			w.tally.falseAlarms++
		}
		if w.swapsItems(s) {
			w.tally.swapped++
		}
	case hasWarning:
		w.tally.caught++
	default:
		w.tally.wrong++
		w.t.Logf("seed %d (%s) goes wrong after %d commits, with %d clashes", w.seed, w.style, len(w.hashes), len(s.clashes))
		return false
	}
	return true
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
