package storage

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
)

// command bans nodes as the operator's command does.
func command(t *testing.T, at *Store, nodes ...*Store) {
	t.Helper()
	noError(t, at.Ban(t.Context(), targetsOf(nodes)...))
}

func targetsOf(nodes []*Store) (targets []BanTarget) {
	for _, s := range nodes {
		targets = append(targets, BanTarget{Node: s.Node(), Name: s.Name()})
	}
	return targets
}

// mustSignBan saves a ban without any check, and without vouching, as an older release or a thief may.
func mustSignBan(t *testing.T, s *Store, node NodeID, isMarked bool) Hash {
	t.Helper()
	text := s.withPresentEnds([]BanTarget{{Node: node}})[0]
	draft := Draft{Kind: KindBan, Path: format.BanPath(node), Content: text.Encode(), Author: Ident{Name: "n"}, Message: banMessage(node, isMarked)}
	return mustSave(t, s, draft)[0].Hash
}

func mustReview(t *testing.T, s *Store) BanReview {
	t.Helper()
	review, err := ReviewBans(s)
	noError(t, err)
	return review
}

// star returns a founder and two nodes that have joined through it.
func star(t *testing.T) (laptop, server, office *Store) {
	laptop, server, office = newStore(t, "laptop"), newStore(t, "server"), newStore(t, "office")
	join(t, server, laptop)
	join(t, office, laptop)
	settle(t, laptop, server, office)
	return laptop, server, office
}

func TestBansAreMarkedOnlyForAReason(t *testing.T) {
	laptop, server, office := star(t)
	wantMark := func(at, target *Store, want bool) {
		t.Helper()
		plan, err := at.planBans(at.withPresentEnds(targetsOf([]*Store{target})), markUseful)
		noError(t, err)
		if got := plan.added[0].isMarked; got != want {
			t.Errorf("%s bans %s: got a mark: %t, want %t", at.Name(), target.Name(), got, want)
		}
	}
	wantMark(laptop, server, false)
	wantMark(server, office, false)
	wantMark(server, laptop, true)

	junior := newStore(t, "junior")
	join(t, junior, office)
	settle(t, junior, server)
	wantMark(junior, server, false)
	command(t, server, junior)
	exchange(t, junior, server)
	wantMark(junior, server, true) // whoever joins it would believe the server
}

func TestVoidBansStayVoid(t *testing.T) {
	laptop, server, office := star(t)
	mustSignBan(t, server, laptop.Node(), false)
	settle(t, laptop, server, office)
	wantMembers(t, server, laptop, server, office)

	// Of two siblings that ban each other, the lower id wins, also at a node that has joined through the other.
	winner, loser := server, office
	if office.Node().Compare(server.Node()) < 0 {
		winner, loser = office, server
	}
	child, guest := newStore(t, "child"), newStore(t, "guest")
	join(t, child, loser)
	join(t, guest, child)
	settle(t, laptop, server, office, child, guest)
	mustSignBan(t, winner, loser.Node(), false)
	mustSignBan(t, loser, winner.Node(), false)
	mustSignBan(t, child, guest.Node(), true) // a marked ban changes the order of no other
	settle(t, laptop, server, office, child)
	wantMembers(t, child, laptop, winner, child)
}

func TestBannedThiefGainsNothing(t *testing.T) {
	for _, isMarked := range []bool{false, true} {
		laptop, server, pi := star(t)
		mustSignBan(t, laptop, pi.Node(), isMarked)
		added := newStore(t, "added")
		mustAdmit(t, pi, added)
		mustAdmit(t, added, pi) // without a sponsor, it has the rank of a founder
		settle(t, added, pi)
		command(t, pi, laptop, server)
		mustSignBan(t, added, laptop.Node(), true)
		mustSignBan(t, added, server.Node(), true)
		settle(t, added, pi, laptop, server)
		wantMembers(t, laptop, laptop, server)
		wantMembers(t, server, laptop, server)
	}
}

func TestOnlyItsSignerLiftsAMarkedBan(t *testing.T) {
	laptop, server, office := star(t)
	junior := newStore(t, "junior")
	join(t, junior, server)
	hash := mustSignBan(t, junior, server.Node(), true)
	settle(t, junior, server, laptop, office)
	if err := laptop.Unban(t.Context(), server.Node()); !errors.Is(err, ErrInvalid) {
		t.Errorf("the founder lifts it: %v", err)
	}
	forced := format.Unban{Node: server.Node(), Bans: []Hash{hash}}
	mustSave(t, laptop, Draft{Kind: KindUnban, Path: format.BanPath(server.Node()), Content: forced.Encode(), Author: Ident{Name: "n"}})
	settle(t, junior, laptop, office)
	wantMembers(t, office, laptop, office, junior)

	// With two signers, each lifts its own.
	command(t, office, server)
	settle(t, junior, office)
	if err := junior.Unban(t.Context(), server.Node()); !errors.Is(err, ErrInvalid) {
		t.Errorf("one of two bans is lifted: %v", err)
	}
	settle(t, junior, office)
	noError(t, office.Unban(t.Context(), server.Node()))
	settle(t, junior, office)
	wantMembers(t, junior, laptop, server, office, junior)
}

// bannedPi returns a mesh in which the server has banned a node whose later save is hidden.
func bannedPi(t *testing.T) (main, server, pi *Store) {
	main, server, pi = star(t)
	mustSave(t, pi, page("Kept.md", "honest"))
	settle(t, main, server, pi)
	command(t, server, pi)
	mustSave(t, pi, page("Loot.md", "by the thief"))
	settle(t, main, server, pi)
	wantPages(t, "Kept", main)
	return main, server, pi
}

func TestRepeatedBanKeepsItsCutOff(t *testing.T) {
	main, server, pi := bannedPi(t)
	plan, err := main.PlanBans(targetsOf([]*Store{server})...)
	if err != nil || !slices.Equal(plan.Readmitted, []NodeID{pi.Node()}) {
		t.Errorf("%+v, %v", plan, err)
	}
	command(t, main, server, pi)
	own := ownRecords(t, main)
	if last := own[len(own)-2:]; last[0].Path != format.BanPath(pi.Node()) || last[1].Path != format.BanPath(server.Node()) {
		t.Errorf("the repeated ban is not saved first: %s, %s", last[0].Path, last[1].Path)
	}
	wantPages(t, "Kept", main)

	main, server, pi = bannedPi(t)
	command(t, main, server)
	wantPages(t, "Kept Loot", main)
	if got := mustReview(t, main).Fallen; !slices.Equal(got, []FallenBan{{Node: pi.Node(), By: server.Node()}}) {
		t.Errorf("fallen: %+v", got)
	}
	command(t, main, pi)
	wantPages(t, "Kept", main)
	if got := mustReview(t, main).Fallen; len(got) > 0 {
		t.Errorf("fallen: %+v", got)
	}
}

func TestUnbanSettlesAFallenBan(t *testing.T) {
	main, server, pi := bannedPi(t)
	command(t, main, server)
	settle(t, main, pi)
	if err := pi.Unban(t.Context(), pi.Node()); !errors.Is(err, ErrInvalid) {
		t.Errorf("its target settles it: %v", err)
	}
	noError(t, main.Unban(t.Context(), pi.Node()))
	if got := mustReview(t, reopen(t, main)).Fallen; len(got) > 0 {
		t.Errorf("fallen: %+v", got)
	}
}

func TestMarkedBanFallsWithItsSignerEverywhere(t *testing.T) {
	laptop, server, office := star(t)
	child := newStore(t, "child")
	join(t, child, server)
	settle(t, laptop, server, office, child)
	command(t, server, laptop)
	settle(t, server, office, child)
	command(t, office, server)
	settle(t, office, child)
	for _, s := range []*Store{office, child} {
		wantMembers(t, s, laptop, office, child)
		if len(mustReview(t, s).Fallen) != 1 {
			t.Errorf("%s does not see that the laptop is back", s.Name())
		}
	}
}

func TestDuelIsSeenUntilEachNodeHasDecided(t *testing.T) {
	laptop, server, office := star(t)
	command(t, laptop, server)
	command(t, server, laptop)
	settle(t, laptop, server, office)
	wantMembers(t, office, laptop, office)
	if got := mustReview(t, office).Duels; len(got) != 1 || got[0].Loser != server.Node() || !slices.Equal(got[0].Opponents, []NodeID{laptop.Node()}) {
		t.Errorf("at the office: %+v", got)
	}
	if got := mustReview(t, server).Dissents; len(got) != 1 || got[0].Member != office.Node() {
		t.Errorf("at the server: %+v", got)
	}
	command(t, office, laptop)
	settle(t, server, office)
	for _, s := range []*Store{server, office} {
		wantMembers(t, s, server, office)
		if r := mustReview(t, s); len(r.Duels)+len(r.Dissents)+len(r.Fallen) > 0 {
			t.Errorf("%s: %+v", s.Name(), r)
		}
	}

	tomorrow := func() time.Time { return time.Now().Add(24 * time.Hour) }
	newcomer, err := Open(Config{Dir: "/data", FS: vfs.NewMem(), Name: "newcomer", Host: "host", Clock: tomorrow})
	noError(t, err)
	defer newcomer.Close()
	join(t, newcomer, server)
	wantMembers(t, newcomer, server, office, newcomer)
	if r := mustReview(t, newcomer); len(r.Duels) > 0 {
		t.Errorf("a newcomer has to decide: %+v", r)
	}
}

// The server's cut-off must count at the village, whichever of the server and the office is first in its order.
func TestBanOfTheThiefRevivesTheBansOfItsVictim(t *testing.T) {
	laptop, server, office := star(t)
	if office.Node().Compare(server.Node()) < 0 {
		server, office = office, server
	}
	village := newStore(t, "village")
	join(t, village, laptop)
	settle(t, laptop, server, office, village)
	command(t, server, laptop)
	mustSave(t, laptop, page("Loot.md", "by the thief"))
	command(t, laptop, server)
	settle(t, laptop, office, village)
	command(t, office, laptop)
	settle(t, server, office, village)
	wantPages(t, "", server, office, village)
}

func TestLaggingNodeKeepsTheCutOffOfAnother(t *testing.T) {
	laptop, server, village := star(t)
	mustSave(t, laptop, page("Last.md", "honest"))
	exchange(t, server, laptop)
	command(t, server, laptop)
	mustReceive(t, village, ownRecords(t, server))
	command(t, village, laptop)
	settle(t, server, village)
	wantPages(t, "Last", server, village)
}

func TestBanOfARestoredFounderKeepsTheHistory(t *testing.T) {
	_, member, _, _ := bannedMesh(t)
	founder, server := restoredAsNew(t, member), newStore(t, "server")
	join(t, server, founder)
	command(t, server, founder)
	server = reopen(t, server)
	newcomer := newStore(t, "newcomer")
	join(t, newcomer, server)
	wantPages(t, "Kept", server, newcomer) // and what an older ban hid stays hidden
	if v := mustVouched(t, newcomer); len(v.BannedSigners) > 0 {
		t.Errorf("%+v", v)
	}
}

func TestMarkedBanThatAnOlderReleaseStoredTakesEffect(t *testing.T) {
	laptop, server, office := star(t)
	command(t, server, laptop)
	mustSave(t, laptop, page("Loot.md", "by the thief"))
	settle(t, laptop, server, office)
	// That release takes the ban for unmarked, and keeps its format.
	office.mu.Lock()
	office.members.bans[0].isMarked = false
	noError(t, office.recheckAllCommits())
	office.mu.Unlock()
	noError(t, datadir.WriteFile(office.fs, "/data", datadir.FormatName, []byte(datadir.OpenText)))
	if len(headHashes(t, office, "Loot.md")) != 1 {
		t.Fatal("the older release was not simulated")
	}
	office = reopen(t, office)
	wantPages(t, "", office, server)
	if !office.dir.hasJudgedMarkedBans() {
		t.Error("the format is not raised")
	}
}

func TestJoinerNamesWhomItBringsAlong(t *testing.T) {
	laptop, server, office := star(t)
	host, guest := newStore(t, "host"), newStore(t, "guest")
	join(t, guest, host)
	join(t, newStore(t, "later"), guest) // it joins the mesh, and is not brought along
	join(t, server, host)
	settle(t, host, guest, server)
	brought, err := BroughtAlong(host, time.Time{})
	noError(t, err)
	want := sortedNodes(map[NodeID]bool{laptop.Node(): true, office.Node(): true})
	if len(brought) != 1 || !slices.Equal(brought[server.Node()], want) {
		t.Errorf("got %v, want %v with the server", brought, want)
	}
	if brought, err := BroughtAlong(host, time.Now().Add(time.Hour)); err != nil || len(brought) > 0 {
		t.Errorf("an old join: %v, %v", brought, err)
	}
}
