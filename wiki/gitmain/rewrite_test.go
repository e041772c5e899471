package gitmain

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// scenario does random things to a wiki.
type scenario struct {
	*wiki
	random *rand.Rand
	saved  []*storage.Commit
	hidden map[storage.Hash]storage.Erasure
	sleepy *follower // is closed most of the time
}

// mark is in the author and the summary of a save.
func mark(save int) string { return fmt.Sprintf("mark%03d", save) }

// edit changes a line of an earlier revision, so that merges and conflicts arise, or replaces a page.
func (s *scenario) edit() {
	id := len(s.saved)
	e := page.Edit{Name: page.Name(fmt.Sprint("P", id%3)), Author: mark(id), Summary: mark(id), Mode: page.OnTop, EndsConflict: true}
	lines := strings.Split("a b c d e f g", " ")
	if id >= 6 && s.random.IntN(2) == 0 {
		base := s.saved[id-6].Hash
		if text, err := s.store.Content(base); err == nil {
			lines = strings.Fields(string(text))
			e.Base, e.Mode = []storage.Hash{base}, page.Beside
		}
	}
	lines[s.random.IntN(len(lines))] = fmt.Sprint("line", id)
	e.Text = []byte(strings.Join(lines, "\n\n") + "\n")
	saved, err := s.pages.Save(s.t.Context(), e)
	s.must(err)
	s.saved = append(s.saved, saved.Commit)
}

func (s *scenario) toggleErasure() {
	h := s.saved[s.random.IntN(len(s.saved))].Hash
	if _, found := s.hidden[h]; found {
		delete(s.hidden, h)
	} else {
		s.hidden[h] = storage.Erasure{By: "admin"}
	}
	s.store.Hide(maps.Clone(s.hidden))
}

func (s *scenario) calm() {
	s.quorum.setDown(nil)
	s.settle()
}

func (s *scenario) step() {
	switch s.random.IntN(16) {
	case 0, 1, 2:
		s.toggleErasure()
	case 3:
		s.restart(s.toggleErasure)
	case 4:
		s.quorum.setDown(errors.New("no majority"))
	case 5: // the later decisions become orphans, as those of the other side of a partition
		s.calm()
		number := 1 + s.random.Uint64()%s.main.Decisions()
		at, err := s.main.builder.followedAt(number)
		s.must(err)
		s.restart(func() { s.decideInstead(number, at.after) })
	case 6:
		s.sleepy = s.follow(s.sleepy.cfg)
		s.sleepy.awaitPosition(s.t.Context())
		s.sleepy.close()
	case 7, 8, 9:
		s.edit()
	default:
		s.edit()
		s.calm()
	}
}

// eraseMerges erases the packs of merges of orphans, which may have erased edits.
func (s *scenario) eraseMerges() {
	s.must(s.store.Scan(s.t.Context(), nil, func(c *storage.Commit) bool { return c.Kind == storage.KindPush }, func(r storage.Revision, _ []byte) error {
		s.hidden[r.Hash] = storage.Erasure{By: "admin"}
		return nil
	}))
	s.store.Hide(maps.Clone(s.hidden))
}

// check compares a clone with the wiki.
func (s *scenario) check() {
	a := s.clone("a")
	s.git(a, "fsck", "--strict")
	objects := s.git(a, "cat-file", "--batch-all-objects", "--batch")
	for i, c := range s.saved {
		if s.store.Erased().Has(c.Hash) && strings.Contains(objects, mark(i)) {
			s.t.Errorf("main has %s", mark(i))
		}
	}
	for _, name := range []string{"P0", "P1", "P2"} {
		if got, want := s.read(a, name+".md"), s.text(name); got != want {
			s.t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
}

// cleanHeads replaces the pages that have an erased head.
func (s *scenario) cleanHeads() {
	for _, name := range []string{"P0", "P1", "P2"} {
		heads, err := s.store.Heads(page.Name(name).Path())
		s.must(err)
		for _, h := range heads {
			if s.store.Erased().Has(h.Hash) {
				s.save(name, "clean\n")
			}
		}
	}
}

func TestErasuresConverge(t *testing.T) {
	t.Parallel()
	for seed := range uint64(testsize.Pick(t, 4, 40)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			s := &scenario{wiki: newWikiAt(t, hurried()), random: rand.New(rand.NewPCG(seed, 1)), hidden: map[storage.Hash]storage.Erasure{}}
			running, deferred := s.follow(s.followerConfig()), s.follow(s.followerConfig())
			running.builder.use()
			s.sleepy = s.follow(s.followerConfig())
			s.sleepy.close()
			s.edit()
			for range 40 {
				s.step()
			}
			s.cleanHeads()
			s.restart(s.eraseMerges)
			s.calm()
			s.check()
			for name, f := range map[string]*follower{"running": running, "deferred": deferred, "sleepy": s.follow(s.sleepy.cfg)} {
				f.builder.use()
				timing.Until(t, "the "+name+" node has the leader's main", func() bool {
					want, _ := s.main.State()
					got, err := f.State()
					return err == nil && got == want
				})
			}
		})
	}
}
