package node

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/state/capability"
	"github.com/erwik/erwik/operate/carry"
	"github.com/erwik/erwik/storage"
)

// startUpgraded starts a wiki as if release 0.5.0 had founded it.
func startUpgraded(t *testing.T, cfg Config) caller {
	first := startAsOperator(t, cfg)
	first.create("Old", "x")
	for _, mark := range capability.BirthMarks() {
		if err := first.node.store.PutState(storage.State{Name: mark}); err != nil {
			t.Fatal(err)
		}
	}
	first.stop()
	return startAsOperator(t, first.node.cfg)
}

func (c caller) wantFormat(want string) {
	c.t.Helper()
	got, err := os.ReadFile(filepath.Join(c.node.cfg.Data, "format"))
	if !strings.Contains(string(got), want) {
		c.t.Errorf("got %q and %v, want %s", got, err, want)
	}
}

func TestNewWikiActivatesAtFirstUse(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 2)
		member := m.nodes[1]
		member.create("Notes", "one")
		awaitAnnouncements(t, member.node)
		m.nodes[0].stop() // the founder need not be there

		member.wantFormat("format 1")
		member.want(200, "PATCH", "access/logins", `{"lifetime": "24h"}`)
		member.wantFormat("format 3")
	})
}

func TestUpgradedWikiIsAskedAndWarned(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		secret := cluster.NewSecret()
		founder := startUpgraded(t, Config{Name: "old", Secret: secret})
		member := startAsOperator(t, Config{Name: "new", Secret: secret, Join: []string{founder.node.Addr().String()}})
		awaitSameLogs(founder, member)
		awaitAnnouncements(t, member.node)
		member.want(409, "PATCH", "access/logins", `{"lifetime": "24h"}`, "before 0.4.0")
		member.want(200, "POST", "erasures", `{"kind": "page", "path": "Old"}`, "ends rollbacks")
		for _, request := range [][3]string{{"PATCH", "access/logins", `{"confirm": true}`}, {"POST", "credit/enable"}} {
			for _, want := range []bool{true, false} {
				got := api.Warnings(member.send(request[0], request[1], request[2]).Header())
				if strings.Contains(strings.Join(got, " "), "ends rollbacks") != want {
					t.Errorf("%s: got %q, want a warning only at the first use", request[1], got)
				}
			}
		}
	})
}

func TestStickRaisesTheFormatOfAStoppedNode(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		town.create("Servers", leaked)
		village, stick := town.addCarried("village")
		village.stop()
		town.want(200, "POST", "erasures", `{"kind": "page", "path": "Servers", "yes": true}`)
		town.carry(stick)
		err := Offline(village.node.cfg, func(service *carry.Service) error {
			_, err := service.Visit(t.Context(), stick, api.CarryRequest{}, noProgress)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		village.wantFormat("format 6")
	})
}

func TestNewWikiStaysNewUnderAnotherKey(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		lost := newSplitMesh(t, 1).nodes[0]
		lost.create("Notes", "one")
		backup, cfg := backupOf(lost), lost.node.cfg
		lost.stop()
		cfg.Data = filepath.Join(t.TempDir(), "data")
		if _, err := Restore(t.Context(), cfg.Data, strings.NewReader(backup), RestoreOptions{AsNew: true}); err != nil {
			t.Fatal(err)
		}
		timing.Until(t, "the wiki counts as new", start(t, cfg).capabilities.IsNewWiki)
	})
}
