package node

import (
	"testing"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/operate/backup"
)

// startWithSmallNode returns a server with the settings in cfg, and a laptop that fetches no files.
func startWithSmallNode(t *testing.T, cfg Config) (server, laptop caller) {
	cfg.Name, cfg.Secret = "server", cluster.NewSecret()
	server = startAsOperator(t, cfg)
	join := []string{server.node.Addr().String()}
	laptop = startAsOperator(t, Config{Name: "laptop", Secret: cfg.Secret, Join: join, FileSpace: new(int64)})
	server.putRevisions("map.txt", "old map", "new map")
	awaitSameLogs(server, laptop)
	timing.Pause(10 * time.Second)
	return server, laptop
}

func TestStickNamesTheFilesThatAreMissingAtItsNode(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		server, laptop := startWithSmallNode(t, Config{})
		const want = "2 files are missing at this node, so they cannot be put on the stick: map.txt, an old revision of map.txt."
		stick := newStick()
		first := laptop.carryWith(stick, api.CarryRequest{Invite: true})
		wantSentence(t, first.Warnings, want)

		joinByStick(t, "village", stick, first.Invitation.Code).carry(stick)
		wantSentence(t, laptop.carry(stick).Warnings, want) // now the village has the commits, and asks for the chunks
		if got := server.carryWith(newStick(), api.CarryRequest{Invite: true}).Warnings; len(got) > 0 {
			t.Errorf("a node with all files warns: %q", got)
		}
	})
}

func TestBackupsOnTheSameDiskAreNoSecondCopyOfFiles(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		server, _ := startWithSmallNode(t, Config{Backups: backup.Plan{Dir: t.TempDir(), Every: time.Hour, Keep: 2}})
		awaitDiagnosis(t, server.node, "its backups are on the same disk", true)
	})
}

func TestFewBytesFromAStickNeedNoSpareRoom(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town, stick := startAsOperator(t, Config{Name: "town"}), newStick()
		cfg := Config{Name: "village", Data: t.TempDir(), JoinCarried: "stick"}
		if err := takeInvitation(t, cfg, stick, town.invite(stick)); err != nil {
			t.Fatal(err)
		}
		cfg.hosting.quota = 3 << 20 // less than any headroom; a fiftieth is about 60 KB
		village := startAsOperator(t, cfg)
		tour(stick, village, town, village)

		town.putRevisions("first.txt", noise(1, 40_000))
		tour(stick, town, village)
		village.want(200, "GET", "/-/files/first.txt", "")

		town.putRevisions("second.txt", noise(2, 40_000))
		town.putRevisions("third.txt", noise(3, 40_000))
		town.carry(stick)
		wantSentence(t, village.carry(stick).Warnings, "no room for further files")
	})
}
