package node

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage/format"
)

func awaitDiagnosis(t *testing.T, n *Node, text string, present bool) {
	t.Helper()
	const limit = 3 * time.Minute // a node may wait a minute before it dials again
	timing.Within(t, limit, "the diagnosis of "+n.cfg.Name, func() error {
		report := fmt.Sprint(n.diagnose(t.Context(), true).Report)
		if strings.Contains(report, text) != present {
			return fmt.Errorf("want %q to be there: %v\n%s", text, present, report)
		}
		return nil
	})
}

// outdatedCapabilities stand in for a release below the minimum.
var outdatedCapabilities = []string{"records", "access", "erase"}

// restartWith starts a stopped node at its address, with the capabilities of another release.
func restartWith(t *testing.T, stopped *Node, capabilities []string) caller {
	cfg := stopped.cfg
	cfg.Listen, cfg.capabilities = stopped.Addr().String(), capabilities
	return startAsOperator(t, cfg)
}

func TestOutdatedMemberIsRefusedAndKeepsItsSaves(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		secret := cluster.NewSecret()
		office := startAsOperator(t, Config{Name: "office", Secret: secret})
		laptop := startAsOperator(t, Config{Name: "laptop", Secret: secret, Join: []string{office.node.Addr().String()}})
		office.create("Rota", "Monday")
		awaitSameLogs(office, laptop)
		laptop.stop()

		laptop = restartWith(t, laptop.node, outdatedCapabilities)
		laptop.create("Trip", "written on the train")
		office.create("News", "for current nodes")
		awaitDiagnosis(t, office.node, "runs a release before 0.8.0, so it is refused", true)
		awaitDiagnosis(t, office.node, "replace its binary with a current one; its saves are kept", true)
		timing.Pause(5 * time.Minute)
		laptop.want(404, "GET", "pages/News", "")
		office.want(404, "GET", "pages/Trip", "")

		laptop.stop()
		office.want(200, "POST", "erasures", `{"kind": "page", "path": "Rota", "yes": true}`) // it holds nothing back
		laptop = restartWith(t, laptop.node, nil)
		office.await("pages/Trip", "written on the train")
		laptop.await("pages/News", "for current nodes")
		awaitDiagnosis(t, office.node, "so it is refused", false)
	})
}

func TestOutdatedNodeIsToldWhyItCannotJoin(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		secret := cluster.NewSecret()
		office := start(t, Config{Name: "office", Secret: secret})
		old := start(t, Config{Name: "attic", Secret: secret, Join: []string{office.Addr().String()}, capabilities: outdatedCapabilities})
		for _, n := range []*Node{old, office} {
			awaitDiagnosis(t, n, `node "attic": it runs a release before 0.8.0: replace its binary with a current one; its saves are kept`, true)
		}
		awaitDiagnosis(t, office, "create a join token", false)
		if got := office.store.Members(); len(got) != 1 {
			t.Errorf("got the members %v, want only the office", got)
		}
	})
}

// Its last stick shows an old release, and the network has shown a current release since.
func TestUpgradedMemberGetsSticksWhileItIsOff(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		village, stick := town.addCarried("village")
		village.stop()
		village = restartWith(t, village.node, outdatedCapabilities)
		village.create("Harvest", "written before the upgrade")
		village.carry(stick)
		report, _ := town.tryCarry(stick, api.CarryRequest{})
		if len(report.For) > 0 || !strings.Contains(fmt.Sprint(report.Refusals), "nothing for village") {
			t.Errorf("got %+v, want the village refused", report)
		}

		village.stop()
		cfg := village.node.cfg
		cfg.Join, cfg.capabilities = []string{town.node.Addr().String()}, nil
		village = startAsOperator(t, cfg)
		awaitSameWiki(town, village)
		timing.Pause(time.Minute)
		village.stop()
		timing.Pause(10 * time.Minute)
		if report := town.carry(newStick()); !slices.Contains(report.For, "village") {
			t.Errorf("got %+v, want a stick for the village", report)
		}
	})
}

// visit is carry for a visit that may report a refusal.
func (c caller) visit(s *testStick) api.CarryReport {
	report, _ := c.tryCarry(s, api.CarryRequest{})
	timing.Pause(15 * time.Second)
	return report
}

func TestDeliveryForOutdatedPlaceStaysOnTheStick(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town, village, farm, stick := threePlaces(t)
		farm.stop()
		farm = restartWith(t, farm.node, outdatedCapabilities)
		side := newStick()
		farm.visit(side)
		town.create("Plan", "written before the town knew")
		town.carry(stick)
		village.visit(side)
		village.create("News", "for current nodes")
		village.visit(stick)
		farm.visit(stick)
		farm.want(200, "GET", "pages/Plan", "")
		farm.want(404, "GET", "pages/News", "")
	})
}

// Each place has last heard that the other is outdated.
func TestPlacesFindOutThatBothAreUpgraded(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		village, stick := town.addCarried("village")
		restartBoth := func(capabilities []string) {
			town.stop()
			village.stop()
			town, village = restartWith(t, town.node, capabilities), restartWith(t, village.node, capabilities)
		}
		restartBoth(outdatedCapabilities)
		for _, place := range []caller{town, village, town} {
			place.visit(stick)
		}
		restartBoth(nil)
		town.create("Plan", "from the town")
		village.create("Harvest", "from the village")
		for _, place := range []caller{town, village, town, village} {
			place.visit(stick)
		}
		town.want(200, "GET", "pages/Harvest", "")
		village.want(200, "GET", "pages/Plan", "")
	})
}

func TestOutdatedNodeIsNotAdmittedByStick(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		stick := newStick()
		village := joinByStick(t, "village", stick, town.invite(stick))
		village.stop()
		village = restartWith(t, village.node, outdatedCapabilities)
		village.create("Harvest", "written before the upgrade")
		village.visit(stick)
		if report := town.visit(stick); len(report.Admitted) > 0 || !strings.Contains(fmt.Sprint(report.Refusals), "its saves are kept") {
			t.Errorf("got %+v, want the village refused", report)
		}
		town.want(404, "GET", "pages/Harvest", "")

		village.stop()
		village = restartWith(t, village.node, nil)
		village.visit(stick)
		town.visit(stick)
		town.want(200, "GET", "pages/Harvest", "")
	})
}

// Only a node of another version may need to be told the minimum.
func TestMinimumIsRecordedInAMixedMesh(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		secret := cluster.NewSecret()
		office := startAsOperator(t, Config{Name: "office", Secret: secret, Version: "0.9.0"})
		countRecords := func() (count int) {
			err := office.node.store.Envelopes(format.RecordFolder(api.CapabilityRecords), func(string, []byte) error {
				count++
				return nil
			})
			if err != nil {
				t.Fatal(err)
			}
			return count
		}
		for _, version := range []string{"0.9.0", "0.8.0"} {
			cfg := Config{Name: "at-" + version, Secret: secret, Version: version, Join: []string{office.node.Addr().String()}}
			awaitSameLogs(office, startAsOperator(t, cfg))
			timing.Pause(time.Minute)
			if got, want := countRecords() > 0, version == "0.8.0"; got != want {
				t.Errorf("beside %s: got a record: %t, want %t", version, got, want)
			}
		}
	})
}

// Programs that were written for a node which asks send "confirm".
func TestConfirmIsAcceptedWithoutAQuestion(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		operator := startAsOperator(t, Config{})
		operator.want(200, "POST", "users", `{"name": "eve", "role": "editor", "is_external": true, "confirm": true}`)
		operator.want(200, "POST", "invitations", `{"name": "fay", "role": "reader", "is_external": true, "confirm": true}`)
		operator.want(200, "PUT", "access/rules", `{"folder": "HR", "read": ["eve"], "write": ["eve"], "confirm": true}`)
		operator.want(200, "PUT", "access/personal", `{"enabled": true, "confirm": true}`)
		operator.want(200, "PATCH", "access/logins", `{"lifetime": "24h", "confirm": true}`)
		operator.want(204, "PUT", "users/eve/suspension?confirm=1", "")
		operator.want(204, "DELETE", "users/eve/logins?confirm=1", "")
		operator.want(204, "DELETE", "users/fay/invitation?confirm=1", "")
	})
}

// TestReplacedNode: a node joins while a member is off, and then that member comes back without its data.
//
//suite:heavy
func TestReplacedNode(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		secret := cluster.NewSecret()
		office := start(t, Config{Name: "office", Secret: secret})
		join := []string{office.Addr().String()}
		laptop := start(t, Config{Name: "laptop", Secret: secret, Join: join})
		awaitDiagnosis(t, office, "node laptop reachable", true)
		if err := laptop.Close(); err != nil {
			t.Fatal(err)
		}
		awaitDiagnosis(t, office, "node laptop dead", true)

		next, err := Start(onTestNetwork(Config{Name: "laptop", Secret: secret, Join: join, Data: t.TempDir(), Listen: laptop.Addr().String()}))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { next.Close() })
		old := "laptop~" + laptop.store.Node().Short()
		awaitDiagnosis(t, next, "upgrade", false)
		for _, n := range []*Node{office, next} {
			awaitDiagnosis(t, n, "it was replaced: laptop~"+next.store.Node().Short(), true)
			awaitDiagnosis(t, n, "run  erwik network forget "+old+" --data DIR", true)
		}
		if _, err := next.member.Forget(old); err != nil {
			t.Fatal(err)
		}
		awaitDiagnosis(t, office, "replaced", false)
	})
}

// awaitAnnouncements waits until a node takes all other members for its peers.
func awaitAnnouncements(t *testing.T, n *Node) {
	t.Helper()
	timing.Until(t, "all members have announced themselves", func() bool { return len(peersOf(n.member)) == len(n.member.CountedMembers())-1 })
}
