package storage

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/testsize"
)

// What the thief does with the node.
const (
	staysOff  = "stays off"
	starts    = "starts"
	bansFirst = "bans first"
	bansBack  = "bans back"
)

// theft is a random mesh of 2 to 8 real stores, of which one is stolen. Nodes meet in random pairs, unless one refuses
// the other, and then exchange all that they hold.
type theft struct {
	t   *testing.T
	rng *rand.Rand
	// keys is the source of the nodes' keys, which decide ties. So a seed replays exactly.
	keys *rand.ChaCha8

	all, team []*Store
	stolen    *Store
	hostile   []*Store // the stolen node, and one that its thief adds; they refuse nobody
	pages     []string // what the team must show in the end
}

// theftOutcome says after which step all remaining nodes had the right members.
type theftOutcome struct{ oneCommand, everyWrongNode, newcomer bool }

func (w *theft) newStore() *Store {
	s, err := Open(Config{Dir: "/data", FS: vfs.NewMem(), Name: fmt.Sprint("n", len(w.all)), Host: "host", Random: w.keys})
	noError(w.t, err)
	w.all = append(w.all, s)
	return s
}

func (w *theft) join(sponsor *Store) *Store {
	s := w.newStore()
	join(w.t, s, sponsor)
	return s
}

func (w *theft) pick(from []*Store) *Store { return from[w.rng.IntN(len(from))] }

func (w *theft) write(s *Store) {
	path := fmt.Sprintf("Page%d.md", len(w.pages))
	mustSave(w.t, s, page(path, "honest"))
	w.pages = append(w.pages, path)
}

func (w *theft) meet(a, b *Store) (isNews bool) {
	takes := func(s, other *Store) bool { return slices.Contains(w.hostile, s) || s.IsMember(other.Node()) }
	if !takes(a, b) || !takes(b, a) {
		return false
	}
	before := a.LastArrival() + b.LastArrival()
	settle(w.t, a, b)
	return a.LastArrival()+b.LastArrival() != before
}

func (w *theft) settle(running []*Store) {
	for isNews := true; isNews; {
		isNews = false
		for _, pair := range w.rng.Perm(len(running) * len(running)) {
			a, b := pair/len(running), pair%len(running)
			isNews = a < b && w.meet(running[a], running[b]) || isNews
		}
	}
}

// grow makes the mesh before the theft. Its founder may be restored as new, and it may have old bans and unbans.
func (w *theft) grow(stealsFounder bool) {
	founder := w.newStore()
	w.write(founder)
	if w.rng.IntN(3) == 0 {
		fs, _ := restore(w.t, backup(w.t, founder), true)
		founder = openTest(w.t, fs, "restored")
		w.all = append(w.all, founder)
	}
	nodes := []*Store{founder}
	for range 1 + w.rng.IntN(7) {
		nodes = append(nodes, w.join(w.pick(nodes)))
		w.settle(nodes)
	}
	w.stolen = founder
	if !stealsFounder {
		w.stolen = w.pick(nodes[1:])
	}
	w.team = slices.DeleteFunc(slices.Clone(nodes), func(s *Store) bool { return s == w.stolen })
	w.write(w.stolen)
	if w.rng.IntN(5) == 0 {
		mustBan(w.t, w.stolen, w.join(w.stolen).Node())
	}
	if w.rng.IntN(5) == 0 {
		pardoned := w.pick(nodes[1:])
		mustBan(w.t, founder, pardoned.Node())
		noError(w.t, founder.Unban(w.t.Context(), pardoned.Node()))
	}
	w.settle(nodes)
}

// fight lets the thief add a node, and ban some of the team with both. It also lifts the old bans of the stolen node.
func (w *theft) fight() {
	w.hostile = []*Store{w.stolen, w.join(w.stolen)}
	for _, s := range w.hostile {
		var targets []BanTarget
		for _, i := range w.rng.Perm(len(w.team))[:1+w.rng.IntN(len(w.team))] {
			targets = append(targets, BanTarget{Node: w.team[i].Node()})
		}
		noError(w.t, s.Ban(w.t.Context(), targets...))
	}
	for _, node := range w.stolen.Banned() {
		if !w.isOfTeam(node) {
			noError(w.t, w.stolen.Unban(w.t.Context(), node))
		}
	}
}

// forkLog gives a node that still trusts the stolen one a second branch of its log.
func (w *theft) forkLog() {
	trusting := slices.DeleteFunc(slices.Clone(w.team), func(s *Store) bool { return !s.IsMember(w.stolen.Node()) })
	if len(trusting) == 0 {
		return
	}
	own := ownRecords(w.t, w.stolen)
	like := mustSave(w.t, w.stolen, page("Loot.md", "by the thief"))[0]
	forged := (&equivocator{s: w.stolen, like: like}).commit(own[len(own)-1], w.rng)
	mustReceive(w.t, w.pick(trusting), slices.Concat(own, []Record{forged}))
}

func (w *theft) isOfTeam(node NodeID) bool {
	return slices.ContainsFunc(w.team, func(s *Store) bool { return s.Node() == node })
}

// command bans the stolen node, and each member that is not of the team. Of their bans, it repeats those of other nodes than
// the team's. Then it checks that the command has set its own node right.
func (w *theft) command(at *Store) {
	targets := []BanTarget{{Node: w.stolen.Node()}}
	for _, node := range at.Members() {
		if !w.isOfTeam(node) && node != w.stolen.Node() {
			targets = append(targets, BanTarget{Node: node})
		}
	}
	plan, err := at.PlanBans(targets...)
	noError(w.t, err)
	for _, node := range slices.DeleteFunc(plan.Readmitted, w.isOfTeam) {
		targets = append(targets, BanTarget{Node: node})
	}
	noError(w.t, at.Ban(w.t.Context(), targets...))
	if w.isWrong(at) {
		w.t.Errorf("the command has not set its node right: %+v", at.Bans())
	}
}

func (w *theft) isWrong(s *Store) bool {
	members := s.Members()
	return len(members) != len(w.team) || slices.ContainsFunc(members, func(id NodeID) bool { return !w.isOfTeam(id) })
}

func (w *theft) isRight() bool { return !slices.ContainsFunc(w.team, w.isWrong) }

func (w *theft) run(story string) (outcome theftOutcome) {
	here := w.pick(w.team)
	present := slices.DeleteFunc(slices.Clone(w.team), func(s *Store) bool { return s != here && w.rng.IntN(3) == 0 })
	if story == bansFirst {
		w.fight()
		w.settle(slices.Concat(present, w.hostile))
	}
	w.command(here)
	w.settle(present)
	if story == bansBack {
		w.fight()
	}
	outside := w.hostile
	if story == starts {
		outside = []*Store{w.stolen}
	}
	if story != staysOff && w.rng.IntN(2) == 0 {
		w.forkLog()
	}
	for _, s := range w.team {
		w.write(s)
	}
	w.settle(slices.Concat(w.team, outside))
	outcome.oneCommand = w.isRight()
	for done := []*Store{here}; ; {
		wrong := slices.DeleteFunc(slices.Clone(w.team), func(s *Store) bool { return !w.isWrong(s) || slices.Contains(done, s) })
		if len(wrong) == 0 {
			break
		}
		done = append(done, w.pick(wrong))
		w.command(done[len(done)-1])
		w.settle(slices.Concat(w.team, outside))
	}
	outcome.everyWrongNode = w.isRight()
	w.checkEqual()
	w.team = append(w.team, w.join(w.pick(w.team)))
	w.settle(slices.Concat(w.team, outside))
	outcome.newcomer = w.isRight()
	return outcome
}

// checkEqual wants the same pages on all nodes of the team, with all honest saves among them, and no dissent.
func (w *theft) checkEqual() {
	for _, s := range w.team {
		if s.Stats().Digest != w.team[0].Stats().Digest {
			w.t.Errorf("%s and %s have different pages", s.Name(), w.team[0].Name())
		}
		for _, path := range w.pages {
			if len(headHashes(w.t, s, path)) != 1 {
				w.t.Errorf("%s has lost %s", s.Name(), path)
			}
		}
		if review := mustReview(w.t, s); len(review.Dissents) > 0 {
			w.t.Errorf("%s still sees dissent: %+v", s.Name(), review)
		}
	}
}

// TestTheftsEnd gives the command at one node while a third of the others are away, then at each node that is wrong,
// and lets a newcomer join. The targets are in percent of the runs, and come from a model of the rule.
func TestTheftsEnd(t *testing.T) {
	for _, c := range []struct {
		stealsFounder        bool
		story                string
		oneCommand, newcomer int
	}{
		{true, staysOff, 100, 100}, {true, starts, 100, 100}, {true, bansFirst, 18, 100}, {true, bansBack, 82, 99},
		{false, staysOff, 100, 100}, {false, starts, 100, 100}, {false, bansFirst, 25, 100},
	} {
		t.Run(fmt.Sprintf("founder %v, %s", c.stealsFounder, c.story), func(t *testing.T) {
			t.Parallel()
			runs := testsize.Pick(t, 4, 300)
			var oneCommand, newcomer int
			for seed := range runs {
				t.Run(fmt.Sprint(seed), func(t *testing.T) {
					w := &theft{t: t, rng: rand.New(rand.NewPCG(uint64(seed), 3)), keys: rand.NewChaCha8([32]byte{byte(seed), byte(seed >> 8)})}
					w.grow(c.stealsFounder)
					outcome := w.run(c.story)
					if !outcome.everyWrongNode {
						t.Error("nodes are wrong although the command has run at each")
					}
					oneCommand += count(outcome.oneCommand)
					newcomer += count(outcome.newcomer)
					for _, s := range w.all {
						noError(t, s.Close())
					}
				})
			}
			t.Logf("of %d runs, right after one command: %d; with a newcomer: %d", runs, oneCommand, newcomer)
			if !meetsShare(oneCommand, runs, c.oneCommand) || !meetsShare(newcomer, runs, c.newcomer) {
				t.Errorf("want %d %% and %d %%", c.oneCommand, c.newcomer)
			}
		})
	}
}

func count(yes bool) int {
	if yes {
		return 1
	}
	return 0
}

// meetsShare allows for two standard deviations of a sample. A target of 100 percent has none.
func meetsShare(hits, runs, percent int) bool {
	share := float64(percent) / 100
	return float64(hits) >= float64(runs)*share-2*math.Sqrt(float64(runs)*share*(1-share))
}
