//go:build network

package network

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"testing"

	"github.com/fsnotify/fsnotify"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/api"
)

// joinedByStick returns two running nodes after their first round trip.
func joinedByStick(t *testing.T, stick string) (town, village *harness.Node) {
	town = harness.NewNode(t, "town").Start().AwaitReady()
	var report api.CarryReport
	harness.NoError(t, json.Unmarshal([]byte(town.MustOperate("carry", stick, "--invite", "--json")), &report))
	village = harness.NewNode(t, "village", "--join-carried", stick, "--token-file", harness.PlainFile(t, report.Invitation.Code))
	village.Start().AwaitReady()
	town.MustOperate("carry", stick)
	village.MustOperate("carry", stick)
	return town, village
}

func TestFullStick(t *testing.T) {
	t.Parallel()
	stick := onSmallDisk(t, &harness.Node{Dir: t.TempDir() + "/unused"})
	town, village := joinedByStick(t, stick.dir)
	file := harness.RandomBytes(5 << 20)
	town.PutFile("film.bin", file)
	stick.leave(3500 << 10)
	harness.WantText(t, town.MustOperate("carry", stick.dir), "the stick is full", "3.0 MiB of files", "Left here:   2.0 MiB")
	stick.leave(0) // what has been delivered makes room for the acknowledgement
	village.MustOperate("carry", stick.dir)
	town.MustOperate("carry", stick.dir)
	village.MustOperate("carry", stick.dir)
	village.AwaitFile("film.bin", file)
}

// The command has the store of a stopped node open, and is killed at one change of the stick after the other.
func TestCarryIsKilled(t *testing.T) {
	t.Parallel()
	stick := t.TempDir()
	town, village := joinedByStick(t, stick)
	file := harness.RandomBytes(9 << 20)
	town.PutFile("film.bin", file)
	town.Stop()
	for changes := 1; changes <= 16; changes++ {
		village.MustPut(fmt.Sprint("Page", changes), "text\n")
		village.MustOperate("carry", stick)
		killAfterChanges(t, stick+"/erwik-carry", changes, exec.Command(harness.Binary(), "carry", stick, "--all", "--data", town.Dir))
	}
	town.Start().AwaitReady().MustOperate("carry", stick)
	village.MustOperate("carry", stick)
	harness.NoError(t, harness.Same(town.MustStatus().Digest, village.MustStatus().Digest))
	village.AwaitFile("film.bin", file)
}

func killAfterChanges(t *testing.T, dir string, changes int, cmd *exec.Cmd) {
	watcher, err := fsnotify.NewWatcher()
	harness.NoError(t, err)
	defer watcher.Close()
	harness.NoError(t, watcher.Add(dir), cmd.Start())
	ended := make(chan error)
	go func() { ended <- cmd.Wait() }()
	for range changes {
		select {
		case <-watcher.Events:
		case err := <-ended:
			harness.NoError(t, err)
			return
		}
	}
	_ = cmd.Process.Kill() // it may just have ended
	<-ended
}
