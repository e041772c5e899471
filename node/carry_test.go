package node

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/operate/carry/medium"
	"github.com/erwik/erwik/wiki/server"
)

func TestMistreatedSticksCostOnlyTime(t *testing.T) {
	for seed := range testsize.Setting(t, "ERWIK_SEEDS", testsize.Pick(t, 2, 8)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			inBubble(t, func(t *testing.T) { mistreatSticks(t, rand.New(rand.NewPCG(uint64(seed), 0))) })
		})
	}
}

func mistreatSticks(t *testing.T, random *rand.Rand) {
	town := startAsOperator(t, Config{Name: "town"})
	town.create("Shared", "first\n")
	village, first := town.addCarried("village")
	farm, second := village.addCarried("farm")
	sites, sticks := []caller{town, village, farm}, []*testStick{first, second, newStick()}
	saved := map[string]string{}
	for step := range 70 {
		c, at := sites[random.IntN(len(sites))], random.IntN(len(sticks))
		other, text := sticks[random.IntN(len(sticks))], noise(uint64(step), 1+random.IntN(9000))
		switch random.IntN(12) {
		case 0:
			c.create(fmt.Sprint("P", step), text)
			saved[fmt.Sprintf("/P%d.md", step)] = text
		case 1:
			c.decide("Shared", fmt.Sprintln("step", step))
		case 2:
			name := fmt.Sprintf("/-/files/f%d.txt", step)
			c.want(201, "PUT", name, text)
			saved[name] = text
		case 3:
			sticks[at] = []*testStick{newStick(), other.clone()}[random.IntN(2)]
		case 4: // one folder is copied over another
			for _, name := range other.order {
				sticks[at].put(name, other.files[name])
			}
		case 5:
			sticks[at].damage(random)
		case 6:
			c.carryWith(sticks[at], api.CarryRequest{Max: 12_000})
		default:
			c.carry(sticks[at])
		}
	}
	tour(sticks[0], town, village, farm, town, village, farm, town)
	wantSameDigest(t, sites...)
	tour(sticks[0], town, village, farm) // with the decision about the last arrivals
	awaitSameWiki(sites...)
	for _, c := range sites {
		for address, text := range saved {
			c.want(200, "GET", address, "", text)
		}
		if quorums, err := c.node.store.Quorums(); err != nil || len(quorums) != 1 {
			t.Errorf("%s knows %d quorums: %v", c.node.cfg.Name, len(quorums), err)
		}
	}
	if tour(sticks[0], town, village, farm); len(sticks[0].files) != 1 {
		t.Errorf("the stick has %d files, want only the states", len(sticks[0].files))
	}
}

func wantSameDigest(t *testing.T, nodes ...caller) {
	t.Helper()
	for _, c := range nodes {
		if got, want := c.node.store.Stats(), nodes[0].node.store.Stats(); got.Digest != want.Digest {
			t.Fatalf("%s has %+v, want %+v", c.node.cfg.Name, got, want)
		}
	}
}

// At each change of a visit, the stick is pulled or full. What it has then does no harm, and the next round trip mends it.
func TestStickFailsAtEveryWrite(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		village, stick := town.addCarried("village")
		round := 0
		failOnce := func(prepare func(*testStick)) (failed bool) {
			round++
			name, text := fmt.Sprint("n", round), noise(uint64(round), 3000)
			village.create(name, text)
			village.carry(stick)
			town.want(201, "PUT", "/-/files/"+name+".txt", text)
			town.addUser(name, api.RoleReader)
			stick = stick.clone()
			prepare(stick)
			report, err := town.tryCarry(stick, api.CarryRequest{})
			if err != nil && !errors.Is(err, errPulled) && !errors.Is(err, medium.ErrFull) {
				t.Fatal(err)
			}
			stick = stick.clone()
			tour(stick, village, town, village)
			town.want(200, "GET", "/"+name+".md", "", text)
			village.want(200, "GET", "/-/files/"+name+".txt", "", text)
			return err != nil || report.Left != api.CarryAmount{}
		}
		changes, room := 1, 1
		for failOnce(func(s *testStick) { s.pullAt = changes }) {
			changes++
		}
		for failOnce(func(s *testStick) { s.room = room }) {
			room += 1200
		}
		if changes < 7 || room < 6000 {
			t.Errorf("only %d changes and %d bytes were tried", changes, room)
		}
	})
}

func TestSmallStickTakesTheNewestFilesFirst(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		village, stick := town.addCarried("village")
		const size, limit = 100_000, 150_000
		for i := range 3 {
			town.want(201, "PUT", fmt.Sprintf("/-/files/%d.txt", i), noise(uint64(i), size))
		}
		for i := 2; i >= 0; i-- {
			town.carryWith(stick, api.CarryRequest{Max: limit})
			part := stick.order[len(stick.order)-1]
			report := town.carryWith(stick, api.CarryRequest{Max: limit})
			if stick.size() > limit || report.Left.FileBytes != int64(i*size) || !slices.Contains(stick.order, part) {
				t.Fatalf("%d bytes in %q, want %s among them: %+v", stick.size(), stick.order, part, report)
			}
			if lacks := village.carry(stick).Lacks; lacks != report.Left {
				t.Errorf("the receiver lacks %+v, want %+v", lacks, report.Left)
			}
			village.want(200, "GET", fmt.Sprintf("/-/files/%d.txt", i), "", noise(uint64(i), size))
		}
	})
}

// The ends of a chain never meet, and yet each learns what the other has.
func TestStatesAreRelayed(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		village, west := town.addCarried("village")
		farm, east := village.addCarried("farm")
		town.create("Plan", noise(1, 50_000))
		tour(west, town, village)
		tour(east, village, farm, village)
		tour(west, village)
		if report := town.carry(west); report.Bytes > 10_000 || !slices.Equal(report.For, []string{"farm", "village"}) {
			t.Errorf("got %+v", report)
		}
		town.carryWith(west, api.CarryRequest{All: true})
		if report := town.carry(west); report.Bytes < 30_000 {
			t.Errorf("a second visit has undone --all: %+v", report)
		}
	})
}

func (c caller) backup() string {
	var file bytes.Buffer
	if err := c.node.writeBackup(c.t.Context(), &file, server.BackupOptions{}); err != nil {
		c.t.Fatal(err)
	}
	return file.String()
}

func TestCarryAfterRestores(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		village, stick := town.addCarried("village")
		backup := village.backup()
		village.create("Lost", "there")
		town.create("Later", "here")
		tour(stick, village, town, village, town)
		village = restored(t, village, backup, RestoreOptions{})
		village.create("After", "the restore")
		wantSentence(t, village.carry(stick).Warnings, "a later state of this node")
		tour(stick, village, town, village)
		wantSameDigest(t, town, village)

		// The history of a copy under a new key is accepted only once its voucher is there, which comes last.
		town = restored(t, town, town.backup(), RestoreOptions{AsNew: true})
		stick = newStick()
		wantSameDigest(t, village, joinByStick(t, "farm", stick, town.invite(stick)))
	})
}

func TestTwoWikisShareAStick(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town, club := startAsOperator(t, Config{Name: "town"}), startAsOperator(t, Config{Name: "club"})
		village, stick := town.addCarried("village")
		town.create("Plan", "text")
		town.carry(stick)
		wantSentence(t, club.carryWith(stick, api.CarryRequest{Invite: true}).Warnings, "another wiki")
		village.carry(stick)
		village.want(200, "GET", "/Plan.md", "", "text")
		club.want(404, "GET", "/Plan.md", "")
	})
}

// A stick that the first release with sticks has written. It is never made again. The clock of a bubble begins before
// its invitation expires.
func TestStickOfFormat1Opens(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		stick := newStick()
		paths, _ := filepath.Glob("testdata/stick-1/*")
		for _, path := range paths {
			data, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			stick.put(filepath.Base(path), data)
		}
		village := joinByStick(t, "village", stick, "BD7P-QEHE-2CWO-37CC-XOXY-Z2PK")
		village.wantClosed("Salaries")
		village.want(200, "GET", "/Salaries.md", "", "4711")
		village.want(200, "GET", "/-/files/ledger.csv", "", "content of ledger.csv")
	})
}

func TestCarriedMemberGetsALine(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		stick := newStick()
		village := joinByStick(t, "village", stick, town.invite(stick))
		village.stop()
		cfg := village.node.cfg
		cfg.Join = []string{town.node.Addr().String()}
		village = startAsOperator(t, cfg)
		timing.Until(t, "a node without an admission is refused", func() bool { return town.node.member.Dropped()["join_refused"] > 0 })
		town.carry(stick)
		village.create("Online", "at last")
		town.await("/Online.md", "at last")
		awaitSameWiki(town, village)
	})
}
