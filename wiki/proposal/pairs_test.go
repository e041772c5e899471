package proposal

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

type site struct {
	t     *testing.T
	store *storage.Store
	pages *page.Service
}

func newSite(t *testing.T, name string) *site {
	keys := rand.NewChaCha8(sha256.Sum256([]byte(name))) // the ID of the log goes into hashes
	clock := func() time.Time { return time.Unix(1, 0) }
	store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: name, Host: "test", Clock: clock, Random: keys})
	check(t, err)
	t.Cleanup(func() { check(t, store.Close()) })
	return &site{t, store, page.NewService(page.Config{Store: store})}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (s *site) page(name page.Name) *page.Page {
	p, err := s.pages.Page(s.t.Context(), name)
	check(s.t, err)
	return p
}

func (s *site) proposal(name page.Name) string {
	text, err := For(s.t.Context(), s.store, s.page(name))
	check(s.t, err)
	return text
}

// commit saves with a fixed time, because the order of hashes decides on merges.
func (s *site) commit(name page.Name, text string, parents ...storage.Hash) storage.Hash {
	draft := storage.Draft{Kind: storage.KindPage, Path: name.Path(), Content: []byte(text), Parents: parents, Author: storage.Ident{Name: "Ann", Time: 1}}
	commits, err := s.store.Save(s.t.Context(), draft)
	check(s.t, err)
	return commits[0].Hash
}

func (s *site) give(to *site) {
	var spans []storage.Span
	for log, sequence := range s.store.Vector() {
		if at := to.store.Position(log).Sequence; at < sequence {
			spans = append(spans, storage.Span{Log: log, After: at})
		}
	}
	var records []storage.Record
	check(s.t, s.store.Range(spans, func(r storage.Record) bool {
		r.Content = slices.Clone(r.Content)
		records = append(records, r)
		return true
	}))
	if len(records) > 0 {
		got, err := to.store.Receive(s.t.Context(), records)
		check(s.t, err)
		check(s.t, got.First)
	}
}

func meet(sites ...*site) {
	for _, from := range sites {
		for _, to := range sites {
			from.give(to)
		}
	}
}

// TestSitesThatMeetInPairs: three sites only append items. Each conflict gets a proposal with every item once.
//
//suite:heavy
func TestSitesThatMeetInPairs(t *testing.T) {
	for name, plan := range map[string]schedule{
		"six rounds":           {seed: 0, pages: testsize.Pick(t, 50, 500), rounds: 6},
		"accepting on the way": {seed: 1, pages: testsize.Pick(t, 50, 100), rounds: 8, accepts: true},
		"doubled items":        {seed: 4, pages: 120, rounds: 14, oneWay: true},
	} {
		t.Run(name, plan.run)
	}
}

type schedule struct {
	seed          uint64
	pages, rounds int
	accepts       bool // sites go on from a proposal; otherwise they leave a conflict alone
	oneWay        bool // the third site gets a delivery, too, with which some merges double items
}

func (plan schedule) run(t *testing.T) {
	pages, rounds := plan.pages, plan.rounds
	random := rand.New(rand.NewPCG(plan.seed, 1))
	sites := []*site{newSite(t, "elm"), newSite(t, "oak"), newSite(t, "ash")}
	for _, s := range sites[1:] {
		check(t, sites[0].store.Admit(t.Context(), s.store.Node(), "node"))
		check(t, s.store.Admit(t.Context(), sites[0].store.Node(), "elm"))
	}
	var names []page.Name
	written := map[page.Name]string{}
	for i := range pages {
		name := page.Name(fmt.Sprint("List", i))
		names = append(names, name)
		written[name] = "# List\n\n```\na\n```\n\n```\na\n```\n\n- first\n"
		sites[0].commit(name, written[name])
	}
	meet(sites...)
	pair, doubled := 0, 0
	for round := range rounds {
		for i, s := range sites {
			for _, name := range names {
				item := fmt.Sprintf("- item %d of site %d in round %d\n", random.IntN(1000), i, round)
				if random.IntN(3) == 0 {
					continue
				}
				p := s.page(name)
				if p.Conflict && !plan.accepts {
					continue
				}
				text := string(p.Text)
				if p.Conflict {
					if text = s.proposal(name); text == "" {
						t.Errorf("round %d: no proposal for\n%s", round, versionsOf(p))
						continue
					}
				}
				s.commit(name, text+item, p.Heads...)
				written[name] += item
			}
		}
		if plan.oneWay {
			pair += random.IntN(3)
			sites[pair%3].give(sites[(pair+2)%3])
		} else {
			pair += 1 + random.IntN(2)
		}
		meet(sites[pair%3], sites[(pair+1)%3])
		if plan.oneWay {
			doubled += mergeDoubledItems(sites, names)
		}
	}
	meet(sites...)

	conflicts := 0
	for _, name := range names {
		p := sites[0].page(name)
		want := slices.Sorted(strings.Lines(written[name]))
		if !p.Conflict {
			continue
		}
		conflicts++
		for _, s := range sites[:2] {
			text := s.proposal(name)
			if !slices.Equal(slices.Sorted(strings.Lines(text)), want) {
				t.Errorf("%s: the proposal\n%s\nfor\n%s", name, text, versionsOf(p))
				break
			}
			_, err := s.pages.Save(t.Context(), Edit(s.pages, p, text, "Ann"))
			check(t, err)
		}
	}
	t.Logf("of %d pages, %d were in conflict, and %d merges of the rules doubled an item", pages, conflicts, doubled)
	if conflicts < pages/50 || plan.oneWay && doubled == 0 {
		t.Error("the schedule no longer makes the conflicts that it is for")
	}
	meet(sites...)
	for _, name := range names {
		if sites[2].page(name).Conflict {
			t.Errorf("%s is in conflict after two sites have accepted", name)
		}
	}
}

func versionsOf(p *page.Page) (all string) {
	for _, version := range p.Versions {
		all += string(version.Text) + "=======\n"
	}
	return all
}

// mergeDoubledItems has each site correct the pages in which the merge rules double an item, before anybody edits them.
func mergeDoubledItems(sites []*site, names []page.Name) (count int) {
	for _, s := range sites {
		for _, name := range names {
			if !hasDoubledItem(s.page(name)) {
				continue
			}
			count++
			_, err := s.pages.MergeHeads(s.t.Context(), name)
			check(s.t, err)
			if p := s.page(name); hasDoubledItem(p) {
				s.t.Errorf("%s keeps a doubled item, with the warnings %q:\n%s", name, p.Warnings, p.Text)
			}
		}
	}
	return count
}

func hasDoubledItem(p *page.Page) bool {
	_, list, _ := strings.Cut(string(p.Text), "- first\n")
	items := slices.Sorted(strings.Lines(list))
	return len(slices.Compact(items)) < len(items)
}
