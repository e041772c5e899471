package integration

import (
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// lockOfAnn is a lock file of LibreOffice. Its name is text that anybody can choose.
const lockOfAnn = "Ann <b>Lee</b>,ann,desk,09.01.2027 12:00,file:///home/ann;"

func TestCardSaysWhoHasAFileOpen(t *testing.T) {
	t.Parallel()
	dir := harness.SourceDir(t, "Budget.xlsx", "\x00first", "Money.md", "![[Budget.xlsx]]\n")
	north := harness.NewNode(t, "north", "--folder", dir+"=Drive").Start().AwaitReady()
	south := harness.NewNode(t, "south", "--join", north.Address).Start().AwaitReady()
	awaitScreens := func(file, want string, isShown bool) {
		t.Helper()
		for _, address := range []string{"/Drive/Money", "/-/files/Drive/" + file + "?history"} {
			timing.Eventually(t, address, func() error {
				status, got, err := south.Do("GET", address, nil, nil)
				if err == nil && (status != 200 || harness.Contains(got, want) != isShown) {
					err = fmt.Errorf("got %d with %q, want %q shown: %t", status, harness.LineWith(string(got), "has this open"), want, isShown)
				}
				return err
			})
		}
	}
	south.AwaitFile("Drive/Budget.xlsx", []byte("\x00first"))
	awaitScreens("Budget.xlsx", "has this open", false)
	lock := filepath.Join(dir, ".~lock.Budget.xlsx#")
	harness.NoError(t, os.WriteFile(lock, []byte(lockOfAnn), 0o644))
	awaitScreens("Budget.xlsx", "Ann &lt;b&gt;Lee&lt;/b&gt; has this open, in north.", true)
	south.AsOperator("file", "mv", "Drive/Budget.xlsx", "Drive/Plan.xlsx")
	awaitScreens("Plan.xlsx", "has this open, in north.", true)
	north.Kill()
	awaitScreens("Plan.xlsx", "has this open", false)
}

// TestKilledDriveLeavesFilesWhole kills a node at random moments, while another opens, saves and closes files.
func TestKilledDriveLeavesFilesWhole(t *testing.T) {
	t.Parallel()
	const files, kills = 6, 8
	random := rand.New(rand.NewPCG(7, 7))
	northDir, southDir := t.TempDir(), t.TempDir()
	north := harness.NewNode(t, "north", "--folder", northDir+"=Drive").Start().AwaitReady()
	south := harness.NewNode(t, "south", "--folder", southDir+"=Drive", "--join", north.Address).Start().AwaitReady()
	nameOf := func(i int) string { return fmt.Sprintf("%d.xlsx", i) }
	lockOf := func(i int) string { return filepath.Join(northDir, ".~lock."+nameOf(i)+"#") }
	contentOf := func(round int) string { return strings.Repeat(fmt.Sprintf("\x00round %02d", round), 20_000) }
	saveAll := func(round int) {
		for i := range files {
			temp := filepath.Join(northDir, "saving.tmp")
			rested := time.Now().Add(-time.Minute)
			harness.NoError(t, os.WriteFile(temp, []byte(contentOf(round)), 0o644), os.Chtimes(temp, rested, rested))
			harness.NoError(t, os.Rename(temp, filepath.Join(northDir, nameOf(i))))
		}
	}
	awaitSouth := func(round int) {
		t.Helper()
		timing.Eventually(t, "the folder in south", func() error { return checkDrive(southDir, files, contentOf(round)) })
	}
	saveAll(0)
	awaitSouth(0)
	for round := 1; round <= kills; round++ {
		for i := range files {
			harness.NoError(t, os.WriteFile(lockOf(i), []byte(lockOfAnn), 0o644))
		}
		saveAll(round)
		timing.Pause(time.Duration(random.IntN(250)) * time.Millisecond)
		for i := range files {
			harness.NoError(t, os.Remove(lockOf(i)))
		}
		timing.Pause(time.Duration(random.IntN(100)) * time.Millisecond)
		south.Kill()
		for i := range files {
			if got := string(harness.ContentOf(t, filepath.Join(southDir, nameOf(i)))); got != contentOf(round) && got != contentOf(round-1) {
				t.Fatalf("round %d: got %d bytes in %s, want a whole version", round, len(got), nameOf(i))
			}
		}
		south.Start().AwaitReady()
		awaitSouth(round)
	}
	if got := north.AsOperator("conflicts"); strings.Contains(got, "xlsx") {
		t.Errorf("got the conflicts %q, want none", got)
	}
}

// checkDrive returns an error unless a folder has its marker and count writable files with the content want, and nothing else.
func checkDrive(dir string, count int, want string) error {
	entries, err := os.ReadDir(dir)
	if err == nil && len(entries) != count+1 {
		return fmt.Errorf("got the entries %v, want the marker and %d files", entries, count)
	}
	for _, entry := range entries {
		if entry.Name() == ".erwik.folder" {
			continue
		}
		info, infoErr := entry.Info()
		got, readErr := os.ReadFile(filepath.Join(dir, entry.Name()))
		if err := errors.Join(infoErr, readErr); err != nil {
			return err
		}
		if string(got) != want || info.Mode()&fs.FileMode(0o200) == 0 {
			return fmt.Errorf("%s: got %.9q with the mode %v, want %.9q, writable", entry.Name(), got, info.Mode(), want)
		}
	}
	return err
}

func TestOfficesKeepTheirVersionsThroughRename(t *testing.T) {
	t.Parallel()
	northDir, southDir := harness.SourceDir(t, "Acme/Offer.xlsx", "\x00first"), t.TempDir()
	north := harness.NewNode(t, "north", "--folder", northDir+"=Drive").Start().AwaitReady()
	south := harness.NewNode(t, "south", "--folder", southDir+"=Drive", "--join", north.Address).Start().AwaitReady()
	awaitText := func(dir, file, want string) {
		t.Helper()
		timing.Eventually(t, file, func() error {
			got, err := os.ReadFile(filepath.Join(dir, file))
			return errors.Join(err, harness.Same(string(got), "\x00"+want))
		})
	}
	awaitText(southDir, "Acme/Offer.xlsx", "first")
	south.FolderRest()
	south.Stop()
	for dir, text := range map[string]string{northDir: "north", southDir: "south"} {
		harness.NoError(t, os.WriteFile(filepath.Join(dir, "Acme/Offer.xlsx"), []byte("\x00"+text), 0o644))
	}
	south.Start().AwaitReady()
	awaitBoth := func(client string) {
		t.Helper()
		awaitText(northDir, client+"/Offer (conflicted copy, south).xlsx", "south")
		awaitText(southDir, client+"/Offer (conflicted copy, north).xlsx", "north")
		awaitText(northDir, client+"/Offer.xlsx", "north")
		awaitText(southDir, client+"/Offer.xlsx", "south")
		north.FolderRest()
		south.FolderRest()
	}
	awaitBoth("Acme")
	harness.NoError(t, os.Rename(filepath.Join(northDir, "Acme"), filepath.Join(northDir, "Birch")))
	awaitBoth("Birch")
	harness.NoError(t, os.Mkdir(filepath.Join(southDir, "Cedar"), 0o755))
	harness.NoError(t, os.Rename(filepath.Join(southDir, "Birch/Offer.xlsx"), filepath.Join(southDir, "Cedar/Offer.xlsx")))
	awaitBoth("Cedar")
}

func TestSaveOfOpenFileFollowsIntoClosedFolder(t *testing.T) {
	t.Parallel()
	dir := harness.SourceDir(t, "Open/Pay.xlsx", "\x00first", "Open/.~lock.Pay.xlsx#", lockOfAnn)
	n := harness.NewNode(t, "north", "--folder", dir+"=Drive").Start().AwaitReady().KeepOpen()
	n.AwaitFile("Drive/Open/Pay.xlsx", []byte("\x00first"))
	n.AddUser("ann", "admin")
	n.Restrict("Drive/HR", "ann", "ann")
	n.AsOperator("file", "mv", "Drive/Open/Pay.xlsx", "Drive/HR/Pay.xlsx", "--yes")
	for _, text := range []string{"\x00second", "\x00third"} {
		harness.NoError(t, os.WriteFile(filepath.Join(dir, "Open/Pay.xlsx"), []byte(text), 0o644))
		timing.Eventually(t, "the save at the new name", func() error {
			got, err := os.ReadFile(filepath.Join(dir, "HR/Pay.xlsx"))
			return errors.Join(err, harness.Same(string(got), text))
		})
		if status, got, err := n.Do("GET", "/-/files/Drive/Open/Pay.xlsx", nil, nil); err != nil || harness.Contains(got, text) {
			t.Errorf("a visitor got %d %q at the old name, want no save: %v", status, got, err)
		}
	}
	harness.NoError(t, os.Remove(filepath.Join(dir, "Open/.~lock.Pay.xlsx#")))
	timing.Eventually(t, "the old file goes", func() error {
		entries, err := os.ReadDir(filepath.Join(dir, "Open"))
		return errors.Join(err, harness.Same(len(entries), 0))
	})
}
