package storage

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/internal/voucher"
)

func newStore(t testing.TB, name string) *Store {
	t.Helper()
	return openTest(t, vfs.NewMem(), name)
}

// restoredAsNew returns a running copy of a store, with a new key.
func restoredAsNew(t testing.TB, s *Store) *Store {
	t.Helper()
	fs, _ := restore(t, backup(t, s), true)
	return openTest(t, fs, "restored")
}

func reopen(t testing.TB, s *Store) *Store {
	t.Helper()
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	return openTest(t, s.fs, s.Name())
}

// join makes the admissions of a join, and exchanges the commits.
func join(t *testing.T, newcomer, sponsor *Store) {
	t.Helper()
	mustAdmit(t, sponsor, newcomer)
	if err := newcomer.AdmitSponsor(t.Context(), sponsor.Node(), sponsor.Name()); err != nil {
		t.Fatal(err)
	}
	settle(t, newcomer, sponsor)
}

// settle exchanges commits until no store takes any more.
func settle(t *testing.T, stores ...*Store) {
	t.Helper()
	for changed := true; changed; {
		changed = false
		for _, to := range stores {
			for _, from := range stores {
				before := to.LastArrival()
				exchange(t, to, from)
				changed = changed || to.LastArrival() != before
			}
		}
	}
}

// wantPages checks that each store shows exactly these pages, and that all hold the same commits.
func wantPages(t *testing.T, want string, stores ...*Store) {
	t.Helper()
	for _, s := range stores {
		paths, err := s.Paths("", "", 1000)
		if err != nil {
			t.Fatal(err)
		}
		var names []string
		for _, p := range paths {
			names = append(names, strings.TrimSuffix(p.Path, ".md"))
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%s shows %q, want %q", s.Name(), got, want)
		}
		if s.Stats().Digest != stores[0].Stats().Digest || !maps.Equal(s.Vector(), stores[0].Vector()) {
			t.Errorf("%s and %s differ", s.Name(), stores[0].Name())
		}
		checkAgainstScratch(t, s)
	}
}

func wantMembers(t *testing.T, s *Store, members ...*Store) {
	t.Helper()
	var want []NodeID
	for _, m := range members {
		want = append(want, m.Node())
	}
	slices.SortFunc(want, NodeID.Compare)
	if got := s.Members(); !slices.Equal(got, want) {
		t.Errorf("%s has the members %v, want %v", s.Name(), got, want)
	}
}

func mustVouched(t *testing.T, s *Store) Vouched {
	t.Helper()
	v, err := s.Vouched()
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func countVouchers(t *testing.T, s *Store) (count int) {
	t.Helper()
	err := s.Envelopes(voucher.Folder(), func(string, []byte) error {
		count++
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return count
}

// bannedMesh has a founder, a member that has received what the ban hides, and the banned node. Kept.md is valid.
// Late.md and the page of a node that the banned one admitted afterwards are hidden.
func bannedMesh(t *testing.T) (founder, member, banned *Store, unaware *Store) {
	t.Helper()
	founder, member, banned = newStore(t, "founder"), newStore(t, "member"), newStore(t, "banned")
	join(t, member, founder)
	join(t, banned, founder)
	mustSave(t, banned, page("Kept.md", "before the ban"))
	settle(t, founder, member, banned)
	mustBan(t, founder, banned.Node())
	mustSave(t, banned, page("Late.md", "after the ban"))
	guest := newStore(t, "guest")
	join(t, guest, banned)
	mustSave(t, guest, page("Guest.md", "admitted after the ban"))
	settle(t, member, banned, guest)
	unaware = restoredAsNew(t, member)
	settle(t, founder, member)
	wantPages(t, "Kept", founder, member)
	return founder, member, banned, unaware
}

func TestEmptyNodeCopiesARestoredWiki(t *testing.T) {
	old, other := newStore(t, "old"), newStore(t, "other")
	join(t, other, old)
	first := mustSave(t, old, page("A.md", "one"))[0]
	mustSave(t, other, page("B.md", "two"))
	settle(t, old, other)

	restored, empty := restoredAsNew(t, old), newStore(t, "empty")
	edit := mustSave(t, restored, page("A.md", "edited", first.Hash))[0]
	join(t, empty, restored)
	wantPages(t, "A B", restored, empty)
	if got := headHashes(t, empty, "A.md"); !slices.Equal(got, []Hash{edit.Hash}) {
		t.Errorf("heads of A.md: %v", got)
	}

	third := newStore(t, "third")
	empty = reopen(t, empty)
	join(t, third, empty)
	wantPages(t, "A B", empty, third)
	wantMembers(t, third, restored, empty, third)
	if v := mustVouched(t, third); len(v.Nodes) != 2 || len(v.Incomplete)+len(v.BannedSigners) != 0 || len(third.FormerMembers()) != 0 {
		t.Errorf("%+v, former members %v", v, third.FormerMembers())
	}
	if count := countVouchers(t, reopen(t, restored)) + countVouchers(t, third); count != 2 {
		t.Errorf("two stores hold %d vouchers, want the same one", count)
	}
}

func TestOldKeysGetNoRights(t *testing.T) {
	old := newStore(t, "old")
	mustSave(t, old, page("A.md", "one"))
	restored, empty, accomplice := restoredAsNew(t, old), newStore(t, "empty"), newStore(t, "accomplice")
	join(t, empty, restored)

	mustSave(t, old, page("Forged.md", "in the vouched log"))
	join(t, accomplice, old)
	mustBan(t, old, empty.Node())
	old = reopen(t, old)
	mustSave(t, old, page("Forged.md", "in a new log"))
	for _, s := range []*Store{restored, empty} {
		got := mustReceive(t, s, records(t, old, s.Vector()))
		if got.Accepted != 0 || got.Refused[RefusedStranger] == 0 {
			t.Errorf("%s: %+v", s.Name(), got)
		}
		if s.Accepts(old.Node()) || s.IsMember(old.Node()) {
			t.Errorf("%s takes the old key for a member", s.Name())
		}
	}
	wantPages(t, "A", restored, empty)
}

// The admissions of a join form a cycle. In one batch of vouched commits, they admit neither node.
func TestVouchedAdmissionsAdmitNobody(t *testing.T) {
	old, other := newStore(t, "old"), newStore(t, "other")
	join(t, other, old)
	restored, empty := restoredAsNew(t, old), newStore(t, "empty")
	mustSave(t, other, page("Late.md", "after the backup"))
	mustAdmit(t, empty, restored)
	mustReceive(t, empty, ownRecords(t, restored))
	got := mustReceive(t, empty, records(t, other, nil))
	if got.Accepted != 2 || got.Refused[RefusedStranger] != 1 {
		t.Errorf("%+v", got)
	}
	wantMembers(t, empty, restored, empty)
}

func TestVoucherNamesCommitsByHash(t *testing.T) {
	old := newStore(t, "old")
	made := mustSave(t, old, page("A.md", "one"), page("B.md", "two"))
	restored, empty := restoredAsNew(t, old), newStore(t, "empty")
	mustAdmit(t, restored, empty)
	mustAdmit(t, empty, restored)
	mustReceive(t, empty, ownRecords(t, restored))

	forger, rng := &equivocator{s: old, like: made[0]}, rand.New(rand.NewPCG(1, 1))
	forged := forger.commit(Record{}, rng)
	mustReceive(t, empty, []Record{forged, forger.commit(forged, rng)})
	if pages := empty.Stats().Pages; pages != 0 {
		t.Errorf("%d pages of a log that does not lead to the vouched tip", pages)
	}
	if v := mustVouched(t, empty); !slices.Equal(v.Incomplete, []NodeID{old.Node()}) {
		t.Errorf("%+v", v)
	}
	settle(t, empty, restored)
	wantPages(t, "A B", restored, empty)

	again, last := restoredAsNew(t, restored), newStore(t, "last") // now with a fork in the backup
	join(t, last, again)
	wantPages(t, "A B", again, last)
}

func TestWhatABanHidStaysHidden(t *testing.T) {
	_, member, _, _ := bannedMesh(t)
	restored, empty := restoredAsNew(t, member), newStore(t, "empty")
	mustAdmit(t, restored, empty)
	mustAdmit(t, empty, restored)
	defer empty.Watch(func(commits []Committed) {
		for _, c := range commits {
			if c.Kind == KindPage && c.Hidden == (c.Path == "Kept.md") {
				t.Errorf("%s arrives with Hidden = %v", c.Path, c.Hidden)
			}
		}
	})()
	settle(t, restored, empty)
	wantPages(t, "Kept", restored, empty)

	twice, last := restoredAsNew(t, empty), newStore(t, "last")
	join(t, last, twice)
	wantPages(t, "Kept", twice, last)
	wantMembers(t, last, twice, last)
}

func TestBackupFromBeforeABanRevealsNothing(t *testing.T) {
	t.Run("in another restored wiki", func(t *testing.T) {
		_, member, _, unaware := bannedMesh(t)
		wantPages(t, "Guest Kept Late", unaware)
		restored := restoredAsNew(t, member)
		join(t, unaware, restored)
		wantPages(t, "Kept", restored, unaware)
	})
	t.Run("in its old mesh", func(t *testing.T) {
		founder, _, _, unaware := bannedMesh(t)
		join(t, unaware, founder)
		wantPages(t, "Kept", founder, unaware)
	})
}

func TestBackupFromAfterAnUnbanPrevails(t *testing.T) {
	founder, member, banned, _ := bannedMesh(t)
	during := restoredAsNew(t, member)
	if err := founder.Unban(t.Context(), banned.Node()); err != nil {
		t.Fatal(err)
	}
	after := restoredAsNew(t, founder)
	join(t, after, during)
	wantPages(t, "Guest Kept Late", during, after)
}

func TestVouchersUnite(t *testing.T) {
	a, b := newStore(t, "a"), newStore(t, "b")
	join(t, b, a)
	mustSave(t, a, page("A.md", "only here"))
	mustSave(t, b, page("B.md", "only there"))
	first, second, empty := restoredAsNew(t, a), restoredAsNew(t, b), newStore(t, "empty")
	join(t, second, first)
	join(t, empty, first)
	settle(t, first, second, empty)
	wantPages(t, "A B", first, second, empty)
	wantMembers(t, empty, first, second, empty)
}

func TestVoucherCapsNoMember(t *testing.T) {
	old := newStore(t, "old")
	mustSave(t, old, page("A.md", "one"))
	restored, empty := restoredAsNew(t, old), newStore(t, "empty")
	join(t, empty, restored)
	mustSave(t, old, page("B.md", "after the backup"))
	join(t, restored, old)
	mustSave(t, old, page("C.md", "after the join"))
	settle(t, old, restored, empty)
	wantPages(t, "A B C", old, restored, empty)
	wantMembers(t, empty, old, restored, empty)
	if v := mustVouched(t, empty); len(v.Nodes) != 0 {
		t.Errorf("members count as vouched for: %+v", v)
	}
}

func TestVoucherFallsWithItsSigner(t *testing.T) {
	old, founder := newStore(t, "old"), newStore(t, "founder")
	mustSave(t, old, page("Old.md", "vouched for"))
	signer := restoredAsNew(t, old)
	mustSave(t, signer, page("Own.md", "before the ban"))
	join(t, signer, founder)
	wantPages(t, "Old Own", founder, signer)

	mustSignBan(t, founder, signer.Node(), false)
	founder = reopen(t, founder)
	empty := newStore(t, "empty")
	join(t, empty, founder)
	wantPages(t, "Own", founder, empty)
	if v := mustVouched(t, empty); !slices.Equal(v.BannedSigners, []NodeID{signer.Node()}) {
		t.Errorf("%+v", v)
	}

	if err := founder.Unban(t.Context(), signer.Node()); err != nil {
		t.Fatal(err)
	}
	settle(t, founder, empty)
	wantPages(t, "Old Own", founder, empty)
}

// A banned node must not be able to hide history for good, so what only it knew as revoked counts again.
func TestBannedSignerHidesNothing(t *testing.T) {
	_, member, _, unaware := bannedMesh(t)
	signer := restoredAsNew(t, member)
	join(t, signer, unaware)
	mustSignBan(t, unaware, signer.Node(), false)
	wantPages(t, "Guest Kept Late", unaware)
	if v := mustVouched(t, unaware); !slices.Equal(v.BannedSigners, []NodeID{signer.Node()}) {
		t.Errorf("%+v", v)
	}
}

// Otherwise a stolen node could hide the whole history, by admitting the old keys just after its ban.
func TestRevokedAdmissionOfAnOldKeyHidesNothing(t *testing.T) {
	old := newStore(t, "old")
	mustSave(t, old, page("A.md", "one"))
	restored, stolen := restoredAsNew(t, old), newStore(t, "stolen")
	join(t, stolen, restored)
	mustBan(t, restored, stolen.Node())
	mustAdmit(t, stolen, old)
	mustSave(t, old, page("Forged.md", "with the old key"))
	exchange(t, restored, stolen)
	exchange(t, restored, old)
	wantPages(t, "A", restored)
	wantMembers(t, restored, restored)
}

// withoutVouchers lets a store go on as an older release would.
func withoutVouchers(s *Store) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.members.vouchers.init()
	s.members.revocations = nil
}

func TestBanThatAnOlderReleaseStoredTakesEffect(t *testing.T) {
	old, founder := newStore(t, "old"), newStore(t, "founder")
	mustSave(t, old, page("Old.md", "vouched for"))
	signer := restoredAsNew(t, old)
	join(t, signer, founder)
	withoutVouchers(founder)
	mustSignBan(t, founder, signer.Node(), false)
	wantPages(t, "Old", founder)
	founder = reopen(t, founder)
	wantPages(t, "", founder)
	if pages := founder.Stats().Pages; pages != 0 {
		t.Errorf("the totals have %d pages", pages)
	}
}

func repaired(t *testing.T, s *Store) *Store {
	t.Helper()
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if err := datadir.WriteFile(s.fs, "/data", repairName, repair{phase: repairWanted, reason: "a test"}.encode()); err != nil {
		t.Fatal(err)
	}
	return openTest(t, s.fs, s.Name())
}

func TestRepairAdmitsNoOldKey(t *testing.T) {
	_, member, _, _ := bannedMesh(t)
	restored, empty := restoredAsNew(t, member), newStore(t, "empty")
	join(t, empty, restored)
	restored, empty = repaired(t, restored), repaired(t, empty)
	wantPages(t, "Kept", restored, empty)
	wantMembers(t, restored, restored, empty)
	wantMembers(t, empty, restored, empty)
}

// Damage can take the voucher, too, and leave gaps in the old logs.
func TestRepairOfARestoredWiki(t *testing.T) {
	old := newStore(t, "old")
	mustAdmit(t, old, newStore(t, "silent"))
	for i := range 40 {
		mustSave(t, old, page(fmt.Sprintf("P%d.md", i), fmt.Sprintf("%x", randomBytes(uint64(i), 600))))
	}
	detached := 0
	for seed := range uint64(8) {
		rng := rand.New(rand.NewPCG(seed, 3))
		s := reopen(t, restoredAsNew(t, old))
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		for _, table := range listFiles(t, vfs.Root(s.fs).(*vfs.MemFS))["table"] {
			flipAt(t, s.fs, table, rng)
		}
		s = repaired(t, s)
		wantMembers(t, s, s)
		detached += s.Damage().Detached
		again := restoredAsNew(t, s)
		if again.Stats().Digest != s.Stats().Digest || s.Stats().Pages == 0 {
			t.Errorf("seed %d: %d pages after the repair, %d after another restore", seed, s.Stats().Pages, again.Stats().Pages)
		}
	}
	if detached == 0 {
		t.Error("no repair has left a gap: the test is too weak")
	}
}

func TestFullDiskPostponesTheVoucher(t *testing.T) {
	old := newStore(t, "old")
	mustSave(t, old, page("A.md", "one"))
	disk, cfg := onFillingDisk(t)
	if _, err := Restore(t.Context(), cfg, strings.NewReader(string(backup(t, old))), true); err != nil {
		t.Fatal(err)
	}
	free := disk.free.Swap(0)
	s := openWith(t, cfg)
	if v := mustVouched(t, s); !errors.Is(v.Unsaved, ErrDiskFull) || s.Stats().Pages != 1 {
		t.Errorf("%+v, %d pages", v, s.Stats().Pages)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	disk.free.Store(free)
	s = openWith(t, cfg)
	if v := mustVouched(t, s); v.Unsaved != nil || len(v.Nodes) != 1 {
		t.Errorf("%+v", v)
	}
}

// Nodes save, ban, and are restored and joined at random. Those of one mesh end equal.
func TestVouchersConverge(t *testing.T) {
	for seed := range testsize.Pick[uint64](t, 2, 12) {
		rng := rand.New(rand.NewPCG(seed, 5))
		mesh := []*Store{newStore(t, "founder")}
		var strays []*Store // restored, and not joined yet
		pick := func() *Store { return mesh[rng.IntN(len(mesh))] }
		for step := range 40 {
			switch s := pick(); rng.IntN(10) {
			case 0:
				newcomer := newStore(t, "empty")
				join(t, newcomer, s)
				mesh = append(mesh, newcomer)
			case 1:
				strays = append(strays, restoredAsNew(t, s))
			case 2:
				mesh = []*Store{restoredAsNew(t, s)}
			case 3:
				if len(strays) > 0 {
					join(t, strays[0], s)
					mesh, strays = append(mesh, strays[0]), strays[1:]
				}
			case 4:
				if i := rng.IntN(len(mesh)); i > 0 && mesh[0].IsMember(mesh[i].Node()) {
					settle(t, mesh...)
					mustBan(t, mesh[0], mesh[i].Node())
					mustSave(t, mesh[i], page(fmt.Sprintf("Late%d.md", step), "after the ban"))
					exchange(t, mesh[0], mesh[i])
					mesh = slices.Delete(mesh, i, i+1)
				}
			case 5:
				exchange(t, s, pick())
			default:
				path := fmt.Sprintf("P%d.md", rng.IntN(4))
				mustSave(t, s, page(path, fmt.Sprint(step), headHashes(t, s, path)...))
			}
		}
		last := newStore(t, "last")
		join(t, last, mesh[0])
		settle(t, append(mesh, last)...)
		for _, s := range mesh {
			if s.Stats().Digest != last.Stats().Digest || !maps.Equal(s.Vector(), last.Vector()) {
				t.Errorf("seed %d: a node has %+v, an empty one gets %+v", seed, s.Stats(), last.Stats())
			}
			checkAgainstScratch(t, s)
		}
	}
}
