package storage

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/testsize"
)

func mustAdmit(t testing.TB, s *Store, others ...*Store) {
	t.Helper()
	for _, o := range others {
		if err := s.Admit(context.Background(), o.Node(), o.Name()); err != nil {
			t.Fatal(err)
		}
	}
}

func mustBan(t testing.TB, s *Store, node NodeID) {
	t.Helper()
	if err := s.Ban(context.Background(), BanTarget{Node: node, Name: "n"}); err != nil {
		t.Fatal(err)
	}
}

func headHashes(t testing.TB, s *Store, path string) (all []Hash) {
	t.Helper()
	heads, err := s.Heads(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, h := range heads {
		all = append(all, h.Hash)
	}
	return all
}

// trio returns three stores that have admitted one another.
func trio(t testing.TB) (a, b, c *Store) {
	t.Helper()
	a, b, c = openTest(t, vfs.NewMem(), "a"), openTest(t, vfs.NewMem(), "b"), openTest(t, vfs.NewMem(), "c")
	mustAdmit(t, a, b, c)
	mustAdmit(t, b, a, c)
	mustAdmit(t, c, a, b)
	return a, b, c
}

func TestBanHidesWhatCameAfter(t *testing.T) {
	a, b, c := trio(t)
	before := mustSave(t, b, page("P.md", "before"), page("Gone.md", "before"))
	exchange(t, a, b)
	exchange(t, c, b)
	after := mustSave(t, b, page("P.md", "after", before[0].Hash), page("New.md", "after"))
	exchange(t, c, b) // before the ban
	on := mustSave(t, c, page("P.md", "on top", after[0].Hash))[0]
	mustSave(t, b, page("Late.md", "later"))
	mustBan(t, a, b.Node())
	exchange(t, c, a)
	exchange(t, a, c)
	late := records(t, b, nil)
	for _, s := range []*Store{a, c} {
		mustReceive(t, s, late)
	}
	if x, y := a.Stats(), c.Stats(); x.Digest != y.Digest || x.Commits != y.Commits || x.Pages != 2 {
		t.Errorf("a has %+v, c %+v", x, y)
	}
	for _, s := range []*Store{a, c} {
		if got := headHashes(t, s, "P.md"); !slices.Equal(got, []Hash{on.Hash}) {
			t.Errorf("heads of P.md: %v, want %s alone: it replaces its revoked parent, and what that replaced", got, on.Hash)
		}
		if got := headHashes(t, s, "Gone.md"); !slices.Equal(got, []Hash{before[1].Hash}) {
			t.Errorf("heads of Gone.md: %v", got)
		}
		for _, path := range []string{"New.md", "Late.md"} {
			if got := headHashes(t, s, path); len(got) != 0 {
				t.Errorf("%s is shown", path)
			}
		}
		history, err := s.History("P.md", 0, 10)
		if err != nil || len(history) != 2 {
			t.Errorf("history of P.md: %d, %v", len(history), err)
		}
		recent, err := s.Recent(0, 10)
		if err != nil || len(recent) != 3 {
			t.Errorf("recent: %d, %v", len(recent), err)
		}
		if r, err := s.Revision(after[0].Hash); err != nil || !r.Revoked {
			t.Errorf("the revoked commit between: %+v, %v", r, err)
		}
		if s.IsMember(b.Node()) || !s.IsBanned(b.Node()) || slices.Contains(s.Members(), b.Node()) {
			t.Error("b is still a member")
		}
		if err := s.Admit(context.Background(), b.Node(), "b"); !errors.Is(err, ErrBanned) {
			t.Errorf("admitted again: %v", err)
		}
	}
	if got := headHashes(t, b, "Late.md"); len(got) != 1 {
		t.Error("the banned node can't continue alone")
	}
}

// A node can't ban itself. Of two nodes that ban one another, the one that the founder has banned loses.
func TestMutualBans(t *testing.T) {
	a, b, c := openTest(t, vfs.NewMem(), "a"), openTest(t, vfs.NewMem(), "b"), openTest(t, vfs.NewMem(), "c")
	mustAdmit(t, a, b, c)
	for _, s := range []*Store{b, c} {
		if err := s.AdmitSponsor(context.Background(), a.Node(), "a"); err != nil {
			t.Fatal(err)
		}
	}
	exchange(t, a, b)
	exchange(t, a, c)
	exchange(t, b, a)
	exchange(t, c, a)
	if err := b.Ban(context.Background(), BanTarget{Node: b.Node(), Name: "b"}); !errors.Is(err, ErrInvalid) {
		t.Fatalf("b bans itself: %v", err)
	}
	mustBan(t, b, c.Node())
	mustBan(t, c, b.Node()) // neither joined through the other
	mustBan(t, a, b.Node())
	for range 2 {
		exchange(t, a, b)
		exchange(t, a, c)
	}
	if got := a.Banned(); !slices.Equal(got, []NodeID{b.Node()}) {
		t.Errorf("banned: %v, want b alone: the ban by a comes first and revokes the ban by b", got)
	}
	void := 0
	for _, ban := range a.Bans() {
		if ban.Void != "" {
			void++
		}
	}
	if void != 1 {
		t.Errorf("bans: %+v", a.Bans())
	}
}

// A ban takes back the bans that its node issued before, and whom that node let in stays. The
// author of a ban and nodes closer to the founder can take a ban back, others can't.
func TestBanOfTheBanning(t *testing.T) {
	root, evil, honest, guest := openTest(t, vfs.NewMem(), "root"), openTest(t, vfs.NewMem(), "evil"), openTest(t, vfs.NewMem(), "honest"), openTest(t, vfs.NewMem(), "guest")
	all := []*Store{root, evil, honest, guest}
	mustAdmit(t, root, evil, honest)
	mustAdmit(t, evil, guest, honest) // the root has admitted honest, too
	for _, s := range []*Store{evil, honest} {
		if err := s.AdmitSponsor(context.Background(), root.Node(), "root"); err != nil {
			t.Fatal(err)
		}
	}
	if err := guest.AdmitSponsor(context.Background(), evil.Node(), "evil"); err != nil {
		t.Fatal(err)
	}
	talk := func() {
		t.Helper()
		for range 3 {
			for _, a := range all {
				for _, b := range all {
					if a != b {
						exchange(t, a, b)
					}
				}
			}
		}
	}
	banned := func(want ...NodeID) {
		t.Helper()
		talk()
		slices.SortFunc(want, NodeID.Compare)
		if got := root.Banned(); !slices.Equal(got, want) {
			t.Fatalf("banned %v, want %v: %+v", got, want, root.Bans())
		}
	}
	talk()
	if got := root.AdmittedThrough(evil.Node()); !slices.Equal(got, []NodeID{guest.Node()}) {
		t.Errorf("evil let in %v", got)
	}
	mustBan(t, evil, honest.Node())
	banned(honest.Node())
	mustBan(t, root, evil.Node())
	banned(evil.Node())
	if !root.IsMember(guest.Node()) || !root.IsMember(honest.Node()) {
		t.Error("the guest of the banned node, or its victim, is no member")
	}
	if err := guest.Unban(context.Background(), evil.Node()); !errors.Is(err, ErrInvalid) {
		t.Errorf("a guest takes back the ban by the root: %v", err)
	}
	if err := root.Unban(context.Background(), evil.Node()); err != nil {
		t.Fatal(err)
	}
	banned(honest.Node()) // now that ban counts again
	if err := root.Unban(context.Background(), honest.Node()); err != nil {
		t.Fatal(err)
	}
	banned()
	if err := root.Unban(context.Background(), honest.Node()); !errors.Is(err, ErrInvalid) {
		t.Errorf("unban of a member: %v", err)
	}
	mustBan(t, root, honest.Node())
	banned(honest.Node())
}

// ownRecords returns the logs of s itself.
func ownRecords(t testing.TB, s *Store) []Record {
	return slices.DeleteFunc(records(t, s, nil), func(r Record) bool { return r.Log.Node != s.Node() })
}

// Saves, forks, admissions and bans give equal digests, heads and members in any order of
// arrival.
func TestBansConverge(t *testing.T) {
	revoked, mutual := 0, 0
	seeds := testsize.Pick(t, 6, 120)
	for seed := range uint64(seeds) {
		rng := rand.New(rand.NewPCG(seed, 2))
		var all []*Store
		for i := range 4 {
			all = append(all, openTest(t, vfs.NewMem(), fmt.Sprint("n", i)))
		}
		members := slices.Clone(all)
		for _, s := range all {
			mustAdmit(t, s, all...)
		}
		everybody := func() {
			for range 2 {
				for _, x := range members {
					for _, y := range members {
						if x != y {
							exchange(t, x, y)
						}
					}
				}
			}
		}
		everybody()
		paths := []string{"A.md", "B.md", "C.md"}
		e := &equivocator{s: all[3]}
		for range 10 + rng.IntN(40) {
			s := members[rng.IntN(len(members))]
			switch k := rng.IntN(20); {
			case k < 10:
				path := paths[rng.IntN(len(paths))]
				c := mustSave(t, s, page(path, fmt.Sprint("text ", rng.Uint64()), headHashes(t, s, path)...))[0]
				if s == e.s {
					e.like = c
				}
			case k < 16:
				if o := members[rng.IntN(len(members))]; o != s {
					exchange(t, s, o)
				}
			case k == 16 && len(members) == 4: // a member with one admission
				late := openTest(t, vfs.NewMem(), "late")
				mustAdmit(t, s, late)
				mustAdmit(t, late, s)
				exchange(t, late, s)
				members = append(members, late)
			case k == 17 && e.like != nil: // the owner of a log forks it
				after := Record{}
				if rs := ownRecords(t, e.s); rng.IntN(4) > 0 {
					after = rs[rng.IntN(len(rs))]
				}
				r := e.commit(after, rng)
				if r.Sequence > 4 { // admissions stay valid
					mustReceive(t, s, []Record{r})
				}
			case k == 17:
				if all := s.Banned(); len(all) > 0 {
					if err := s.Unban(context.Background(), all[rng.IntN(len(all))]); err != nil && !errors.Is(err, ErrInvalid) {
						t.Fatal(err)
					}
				}
			case k >= 18:
				if o := members[rng.IntN(len(members))]; o != s && rng.IntN(2) == 0 {
					mustBan(t, s, o.Node())
				}
			}
		}
		// Each observer receives everything in its own order.
		var observers []*Store
		for i := range 3 {
			o := openTest(t, vfs.NewMem(), fmt.Sprint("o", i))
			mustAdmit(t, o, all...)
			observers = append(observers, o)
		}
		for range 6 {
			for _, i := range rng.Perm(len(observers) * len(members)) {
				o, s := observers[i%len(observers)], members[i/len(observers)]
				switch rng.IntN(3) {
				case 0:
					exchange(t, o, s)
				case 1:
					exchange(t, o, observers[rng.IntN(len(observers))])
				}
			}
		}
		for range 4 {
			for _, o := range observers {
				for _, s := range append(slices.Clone(members), observers...) {
					if s != o {
						exchange(t, o, s)
					}
				}
			}
		}
		first := observers[0]
		for _, o := range observers[1:] {
			if x, y := first.Stats(), o.Stats(); x.Digest != y.Digest || x.Commits != y.Commits || x.Pages != y.Pages {
				t.Fatalf("seed %d: digests differ: %+v, %+v", seed, x, y)
			}
			for _, path := range paths {
				if x, y := headHashes(t, first, path), headHashes(t, o, path); !slices.Equal(x, y) {
					t.Fatalf("seed %d: heads of %s: %v, %v", seed, path, x, y)
				}
			}
			if !slices.Equal(first.FormerMembers(), o.FormerMembers()) || !slices.Equal(first.Banned(), o.Banned()) || !slices.Equal(first.Bans(), o.Bans()) {
				t.Fatalf("seed %d: bans differ: %v, %v", seed, first.Bans(), o.Bans())
			}
		}
		for _, s := range members { // nodes that are still members agree with the observers
			if slices.Contains(first.FormerMembers(), s.Node()) {
				continue
			}
			for _, o := range observers {
				exchange(t, s, o)
			}
			if x, y := first.Stats(), s.Stats(); x.Digest != y.Digest {
				t.Fatalf("seed %d: member %s: %+v, observer %+v, bans %+v", seed, s.Name(), y, x, s.Bans())
			}
		}
		if len(first.Banned()) > 0 {
			revoked++
		}
		for _, b := range first.Bans() {
			if b.Void != "" {
				mutual++
				break
			}
		}
		checkAgainstScratch(t, first)
		for _, s := range slices.Concat(members, observers) {
			s.Close() // or those of all seeds would fill the memory
		}
	}
	if revoked < testsize.Pick(t, 1, 40) || mutual < seeds/24 {
		t.Errorf("%d seeds with a ban, %d with an invalid one: the test is too weak", revoked, mutual)
	}
}

// checkAgainstScratch compares all heads and totals with newly computed ones.
func checkAgainstScratch(t *testing.T, s *Store) {
	t.Helper()
	was := s.Stats()
	paths, err := s.Paths("", "", 1000)
	if err != nil {
		t.Fatal(err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	tx := s.begin()
	defer tx.batch.Close()
	for _, p := range paths {
		if err := tx.recomputeHeads(p.Path); err != nil {
			t.Fatal(err)
		}
		for _, h := range tx.heads[p.Path] {
			if !slices.ContainsFunc(p.Heads, func(o Head) bool { return o == h }) {
				t.Errorf("%s: heads %v, computed %v", p.Path, p.Heads, tx.heads[p.Path])
			}
		}
	}
	if tx.counters.digest != was.Digest || tx.counters.pages != was.Pages {
		t.Errorf("totals %+v, computed %+v", was, tx.counters)
	}
}

// A banned node forks its log before the end that the ban keeps. The new branch is never
// shown, in any order of arrival.
func TestForkOfABannedLog(t *testing.T) {
	a, b, c := trio(t)
	made := mustSave(t, b, page("P.md", "one"), page("Q.md", "two"), page("R.md", "three"))
	all := ownRecords(t, b)
	exchange(t, a, b)
	mustBan(t, a, b.Node())
	e := &equivocator{s: b, like: made[0]}
	after := slices.IndexFunc(all, func(r Record) bool { return r.Hash == made[0].Hash })
	forged := e.commit(all[after], rand.New(rand.NewPCG(1, 1)))
	bans := ownRecords(t, a)
	mustReceive(t, c, bans)
	mustReceive(t, c, all[:after+1])
	mustReceive(t, c, []Record{forged}) // alone it is not known as a fork
	mustReceive(t, c, all[after+1:])    // some of these begin a branch later
	exchange(t, c, a)
	exchange(t, a, c)
	if x, y := a.Stats(), c.Stats(); x.Digest != y.Digest || x.Pages != 3 {
		t.Errorf("a: %+v\nc: %+v", x, y)
	}
	for i, path := range []string{"P.md", "Q.md", "R.md"} {
		if got := headHashes(t, c, path); !slices.Equal(got, []Hash{made[i].Hash}) {
			t.Errorf("%s: heads %v", path, got)
		}
	}
}

func TestBansSurviveARestart(t *testing.T) {
	disk := vfs.NewMem()
	a, b := openTest(t, disk, "a"), openTest(t, vfs.NewMem(), "b")
	mustAdmit(t, a, b)
	mustAdmit(t, b, a)
	mustSave(t, b, page("P.md", "before"))
	exchange(t, a, b)
	mustBan(t, a, b.Node())
	mustSave(t, b, page("Q.md", "after"))
	mustReceive(t, a, records(t, b, nil))
	was := a.Stats()
	if err := a.Close(); err != nil {
		t.Fatal(err)
	}
	a = openTest(t, disk, "a")
	if now := a.Stats(); now.Digest != was.Digest || now.Commits != 1 || now.Pages != 1 {
		t.Errorf("%+v after the restart, %+v before", now, was)
	}
	if !a.IsBanned(b.Node()) || a.IsMember(b.Node()) {
		t.Error("the ban is lost")
	}
	mustSave(t, b, page("R.md", "after"))
	mustReceive(t, a, records(t, b, nil))
	if now := a.Stats(); now.Digest != was.Digest {
		t.Error("a commit after the restart counts")
	}
}

// After a crash between a ban and its effects, the next start applies the effects.
func TestCrashBetweenBanAndWhatFollows(t *testing.T) {
	disk := vfs.NewMem()
	a, b := openTest(t, disk, "a"), openTest(t, vfs.NewMem(), "b")
	mustAdmit(t, a, b)
	mustAdmit(t, b, a)
	exchange(t, b, a)
	mustSave(t, b, page("P.md", "after"))
	before := a.Stats().Digest
	mustBan(t, a, b.Node())
	mustReceive(t, a, records(t, b, nil))
	// Restore the state of such a crash: the effects are not stored.
	undo := func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.members.revocations = map[NodeID]revocation{}
		tx := a.begin()
		tx.changedCommits = map[uint64]bool{}
		paths := map[string]bool{}
		for id, l := range a.logs.ends {
			if err := tx.recheckLog(id, l, paths); err != nil {
				t.Fatal(err)
			}
		}
		for path := range paths {
			if err := tx.recomputeHeads(path); err != nil {
				t.Fatal(err)
			}
		}
		if err := errors.Join(tx.batch.Set([]byte{keyMeta, metaRecheck}, nil, nil), tx.apply(), tx.batch.SyncWait(), tx.batch.Close()); err != nil {
			t.Fatal(err)
		}
	}
	undo()
	if len(headHashes(t, a, "P.md")) != 1 {
		t.Fatal("the crash was not simulated")
	}
	if err := a.Close(); err != nil {
		t.Fatal(err)
	}
	a = openTest(t, disk, "a")
	if len(headHashes(t, a, "P.md")) != 0 || a.Stats().Digest != before {
		t.Error("a revoked commit is shown after the crash")
	}
}
