package node

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/operate/backup"
)

// This file tests how a node finds a loss, and what it tries before it gives up.

// restartWithout removes entries of the data directory.
func (c caller) restartWithout(entries ...string) caller {
	c.stop()
	for _, entry := range entries {
		if err := os.RemoveAll(filepath.Join(c.node.cfg.Data, entry)); err != nil {
			c.t.Fatal(err)
		}
	}
	return startAsOperator(c.t, c.node.cfg)
}

func TestLostBanKeepsItsNodeOut(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		secret := cluster.NewSecret()
		town := startAsOperator(t, Config{Name: "town", Secret: secret})
		stolen := startAsOperator(t, Config{Name: "stolen", Secret: secret, Join: []string{town.node.Addr().String()}})
		timing.Pause(15 * time.Second)
		stolen.stop()
		town.want(200, "POST", "network/ban", `{"node": "stolen"}`)
		town = town.restartWithout("pebble")
		town.want(200, "GET", "doctor", "", "whose bans are lost")
		town.create("New", "the sum is 4711")
		cfg := stolen.node.cfg
		cfg.Join = []string{town.node.Addr().String()}
		stolen = startAsOperator(t, cfg)
		timing.Pause(15 * time.Second)
		town.want(200, "POST", "repair/accept-loss", "", `"banned"`)
		timing.Pause(time.Minute)
		stolen.want(404, "GET", "pages/New", "")
	})
}

func TestAcceptanceTakesScheduledBackupsFirst(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town", Backups: backup.Plan{Dir: t.TempDir(), Every: 5 * time.Second, Keep: 2}})
		town.create("Harvest", "forty sacks")
		timing.Pause(7 * time.Second)
		town = town.restartWithout("pebble")
		timing.Pause(7 * time.Second)
		town.want(200, "POST", "repair/accept-loss", "", `"taken"`)
		town.want(200, "GET", "/Harvest.md", "", "forty sacks")
	})
}

func TestDamagedPlaceIsSentForAStick(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		town.addUser("ann", api.RoleAdmin)
		town.restrict("Salaries", "ann", "ann")
		village, stick := town.addCarried("village")
		village = village.restartWithout("pebble")
		village.want(200, "GET", "doctor", "", "take a stick", "to visitors on all nodes")
		village.want(400, "POST", "repair/accept-loss", "", "still at town")
		_, err := village.tryCarry(newStick(), api.CarryRequest{Invite: true})
		wantSentence(t, []string{fmt.Sprint(err)}, "invites nobody")
		tour(stick, village, town, village)
		village.lacks("doctor", "serves only its operator")

		village.restartWithout("pebble").want(200, "POST", "repair/accept-loss?force=1", "", `"closed"`)
	})
}

func TestPartOfAClosedWikiStopsNoSponsor(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town, club := startAsOperator(t, Config{Name: "town"}), startPublic(t, Config{Name: "club"})
		town.create("News", "market")
		club.create("Salaries", "the sum is 4711")
		club.addBallast()
		club.addUser("bob", api.RoleAdmin)
		club.restrict("Salaries", "bob", "bob")
		stick := newStick()
		club = club.rejoin(stick, town.invite(stick))
		wantSentence(t, club.carryWith(stick, api.CarryRequest{Max: 40_000}).Warnings, "town will not admit this node")
		wantSentence(t, town.carry(stick).Refusals, "one stick must hold all")
		caller{t, town.node, nil}.want(200, "GET", "/News.md", "", "market")

		tour(stick, club, town)
		town.wantClosed("Salaries")
		caller{t, town.node, nil}.want(200, "GET", "/News.md", "", "market")
	})
}
