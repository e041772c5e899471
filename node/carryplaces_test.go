package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
)

// This file tests places that fall behind, are lost or restored, or have a wrong clock.

func threePlaces(t *testing.T) (town, village, farm caller, stick *testStick) {
	town = startAsOperator(t, Config{Name: "town"})
	village, _ = town.addCarried("village")
	farm, stick = town.addCarried("farm")
	tour(stick, town, village, farm, town)
	return town, village, farm, stick
}

//suite:heavy
func TestSmallStickStarvesNoPlace(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town, village, farm, stick := threePlaces(t)
		town.addBallast()
		tour(stick, town, village, town)

		// The farm lacks more text than fits.
		stick.room = 40_000
		village.create("Line", "one")
		village.want(201, "PUT", "/-/files/photo.txt", noise(20, 20_000))
		tour(stick, village, village, town)
		town.want(200, "GET", "/Line.md", "", "one")
		town.want(200, "GET", "/-/files/photo.txt", "", noise(20, 20_000))

		// On this route, the stick never returns to its last writer, which always lacks more than fits.
		for i := range 20 {
			town.create(fmt.Sprint("More", i), noise(uint64(30+i), 10_000))
		}
		for range 3 {
			for _, place := range []caller{farm, village} {
				town.carry(stick)
				if report := place.carry(stick); report.Came.Commits == 0 {
					t.Fatalf("nothing came to %s: %+v", place.node.cfg.Name, report)
				}
			}
		}
	})
}

func TestRestoreOfBackupOlderThanTheInvitation(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		backup := town.backup()
		town.addBallast()
		village, stick := town.addCarried("village")
		village.create("Harvest", "forty sacks")
		town = restored(t, town, backup, RestoreOptions{})
		stick.room = 50_000
		wantSentence(t, town.carry(stick).Warnings, "Take this stick there and back")
		town.want(200, "GET", "doctor", "", "of its own, as after the restore")
		for range 3 {
			tour(stick, village, town)
		}
		town.want(200, "GET", "/Harvest.md", "", "forty sacks")
		town.lacks("doctor", "of its own, as after the restore")
	})
}

func TestStrangerReadsNoState(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		village, stick := town.addCarried("village")
		stranger := joinByStick(t, "stranger", stick, town.invite(stick))
		before := len(stick.opened(stranger))
		wantSentence(t, village.carry(stick).Warnings, "go to the node that invited it")
		if len(stick.opened(stranger)) > before {
			t.Error("a node that nobody has admitted can read what the village has written")
		}
	})
}

func (c caller) wantCounted(other caller, want bool) {
	c.t.Helper()
	if got := slices.Contains(c.node.member.CountedMembers(), other.node.store.Node()); got != want {
		c.t.Fatalf("%s counts %s: got %v, want %v", c.node.cfg.Name, other.node.cfg.Name, got, want)
	}
}

func (c caller) withClock(ahead time.Duration) caller {
	cfg := c.node.cfg
	cfg.clockError = ahead
	c.stop()
	return startAsOperator(c.t, cfg)
}

func TestForgetTravelsUntilTheNodeReturns(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town, village, farm, stick := threePlaces(t)
		backup := farm.backup()
		farm = farm.withClock(1000 * time.Hour)
		farm.carry(stick)
		old := stick.clone()
		town.carry(stick)
		town.want(200, "POST", "network/forget", `{"node": "farm"}`)
		tour(stick, town, village)
		mill, _ := village.addCarried("mill")
		mill.wantCounted(farm, false)
		wantSentence(t, []string{mill.node.describedName(farm.node.store.Node())}, "farm (")
		village = restored(t, village, village.backup(), RestoreOptions{})
		village.carry(old)
		village.wantCounted(farm, false)

		// It returns with a lower counter than the removal names.
		farm = restored(t, farm.withClock(0), backup, RestoreOptions{})
		tour(stick, farm, town, farm, town, village, mill)
		for _, c := range []caller{town, village, mill} {
			c.wantCounted(farm, true)
		}
	})
}

func TestPlacesThatForgotEachOtherMeetAgain(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		village, stick := town.addCarried("village")
		town.carry(stick)
		town.want(200, "POST", "network/forget", `{"node": "village"}`)
		village.want(200, "POST", "network/forget", `{"node": "town"}`)
		tour(stick, town, village, town, village)
		town.wantCounted(village, true)
		village.wantCounted(town, true)
	})
}

func TestForgetReachesTheNodesOwnSite(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		secret := cluster.NewSecret()
		town := startAsOperator(t, Config{Name: "town", Secret: secret})
		laptop := startAsOperator(t, Config{Name: "laptop", Secret: secret, Join: []string{town.node.Addr().String()}})
		timing.Pause(15 * time.Second)
		village, stick := town.addCarried("village")
		laptop.stop()
		village.want(200, "POST", "network/forget", `{"node": "laptop"}`)
		tour(stick, village, town, village)
		town.wantCounted(laptop, false)
		village.wantCounted(laptop, false)

		laptop = startAsOperator(t, laptop.node.cfg)
		timing.Pause(time.Minute)
		tour(stick, town, village)
		town.wantCounted(laptop, true)
		village.wantCounted(laptop, true)
	})
}

// rejoin restarts a node with an invitation.
func (c caller) rejoin(stick *testStick, code string) caller {
	c.t.Helper()
	c.stop()
	if err := takeInvitation(c.t, c.node.cfg, stick, code); err != nil {
		c.t.Fatal(err)
	}
	return startAsOperator(c.t, c.node.cfg)
}

func TestMemberJoinsTheCopyOfItsWiki(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		town.addUser("ann", api.RoleAdmin)
		village, stick := town.addCarried("village")
		village.create("Salaries", "the sum is 4711")
		village.restrict("Salaries", "ann", "ann")
		town = restored(t, town, town.backup(), RestoreOptions{AsNew: true})
		village = village.rejoin(stick, town.invite(stick))
		village.want(200, "GET", "doctor", "", "admission has not come back")
		wantSentence(t, town.carry(stick).Admitted, "village")
		town.wantClosed("Salaries")
		tour(stick, village, town, village, town, village)
		town.want(200, "GET", "/Salaries.md", "", "4711")
		village.lacks("doctor", "admission has not come back")
		awaitSameWiki(town, village)
	})
}

func TestJoinByStickAsksBeforeMergingAccounts(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town, club := startAsOperator(t, Config{Name: "town"}), startAsOperator(t, Config{Name: "club"})
		town.addUser("ann", api.RoleAdmin)
		club.addUser("bob", api.RoleAdmin)
		club.create("Salaries", "the sum is 4711")
		club.restrict("Salaries", "bob", "bob")
		club.stop()
		stick, cfg := newStick(), club.node.cfg
		code := town.invite(stick)
		wantSentence(t, []string{fmt.Sprint(takeInvitation(t, cfg, stick, code))}, "--merge-accounts")
		cfg.Accounts.Merge = true
		if err := takeInvitation(t, cfg, stick, code); err != nil {
			t.Fatal(err)
		}
		tour(stick, startAsOperator(t, club.node.cfg), town)
		town.wantClosed("Salaries")
		town.want(200, "GET", "/Salaries.md", "", "4711")
	})
}

func TestWrongClockOfACarriedPlaceIsNamed(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		village, stick := town.addCarried("village")
		village = village.withClock(-40 * 24 * time.Hour)
		wantSentence(t, village.carry(stick).Warnings, "the clock here is behind")
		wantSentence(t, town.carry(stick).Warnings, "the clock of village is behind")
		town.carry(stick)
		town.want(200, "GET", "doctor", "", "the clock of village is behind")
		town.lacks("doctor", "network forget")

		village = village.withClock(0)
		village.lacks("doctor", "is behind")
		tour(stick, village, town)
		town.lacks("doctor", "is behind")
	})
}

func TestEditsLeaveAfterAFailedIntake(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		village, stick := town.addCarried("village")
		village.create("Help", noise(1, 5000))
		town.want(201, "PUT", "/-/files/film.txt", noise(2, 100_000))
		town.carry(stick)
		stick.room = stick.size()
		chunks := filepath.Join(village.node.cfg.Data, "chunks")
		if err := errors.Join(os.RemoveAll(chunks), os.WriteFile(chunks, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
		wantSentence(t, village.carry(stick).Refusals, "not all was taken in")
		town.carry(stick)
		town.want(200, "GET", "/Help.md", "", noise(1, 5000))
	})
}

func TestCarriedPlaceSaysThatItLostAFile(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		village, stick := town.addCarried("village")
		village.attach("ledger.csv")
		tour(stick, village, town)
		for _, place := range []*caller{&village, &town} {
			*place = place.restartWithout("chunks")
			place.want(503, "GET", "/-/files/ledger.csv", "")
			*place = place.restartWithout()
			place.want(200, "GET", "doctor", "", "lost since: ledger.csv")
			tour(stick, village, town, village, town)
			place.lacks("doctor", "lost since")
		}
	})
}
