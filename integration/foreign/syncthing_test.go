//go:build foreign

package foreign

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// syncthing is a running Syncthing that shares one folder with another.
type syncthing struct {
	home, folder, id, address string
}

const syncthingConfig = `<configuration version="36">
<folder id="notes" path="%s" type="sendreceive" fsWatcherEnabled="true" fsWatcherDelayS="1" rescanIntervalS="5"><device id="%s"/><device id="%s"/></folder>
<device id="%s" name="self"><address>tcp://%s</address></device>
<device id="%s" name="other"><address>tcp://%s</address></device>
<gui enabled="false"></gui>
<options><listenAddress>tcp://%s</listenAddress><globalAnnounceEnabled>false</globalAnnounceEnabled><localAnnounceEnabled>false</localAnnounceEnabled>
<relaysEnabled>false</relaysEnabled><natEnabled>false</natEnabled><startBrowser>false</startBrowser><urAccepted>-1</urAccepted><crashReportingEnabled>false</crashReportingEnabled>
<reconnectionIntervalS>1</reconnectionIntervalS><autoUpgradeIntervalH>0</autoUpgradeIntervalH><stunServer>127.0.0.1:9</stunServer></options>
</configuration>`

func newSyncthing(t *testing.T, folder string) *syncthing {
	t.Helper()
	s := &syncthing{home: t.TempDir(), folder: folder}
	if out, err := exec.Command("syncthing", "generate", "--home", s.home, "--no-default-folder").CombinedOutput(); err != nil {
		t.Fatalf("syncthing generate: %v: %s", err, out)
	}
	id, err := exec.Command("syncthing", "serve", "--home", s.home, "--device-id").Output()
	if err != nil {
		t.Fatal(err)
	}
	s.id = strings.TrimSpace(string(id))
	s.address = "127.0.0.1:" + harness.FreePort(t)
	return s
}

func (s *syncthing) start(t *testing.T, other *syncthing) {
	t.Helper()
	config := fmt.Sprintf(syncthingConfig, s.folder, s.id, other.id, s.id, s.address, other.id, other.address, s.address)
	err := errors.Join(os.MkdirAll(filepath.Join(s.folder, ".stfolder"), 0o777), os.WriteFile(filepath.Join(s.home, "config.xml"), []byte(config), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	harness.StartProgram(t, exec.Command("syncthing", "serve", "--home", s.home, "--no-browser", "--no-restart", "--no-upgrade"))
}

// visibleFiles returns the files of a folder, without hidden ones.
func visibleFiles(dir string) (map[string]string, error) {
	entries, err := os.ReadDir(dir)
	files := map[string]string{}
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), ".") && err == nil {
			var text []byte
			text, err = os.ReadFile(filepath.Join(dir, e.Name()))
			files[e.Name()] = string(text)
		}
	}
	return files, err
}

// TestSyncthing shares the folder of e2 with a fourth place, by Syncthing. Edits at all four
// arrive everywhere, and nothing goes round in circles.
func TestSyncthing(t *testing.T) {
	t.Parallel()
	const pages, rounds = 5, 10
	places := []string{t.TempDir(), t.TempDir(), t.TempDir()} // e1, e2, and the fourth place
	e1 := harness.NewNode(t, "e1", "--folder", places[0]).Start().AwaitReady()
	e2 := harness.NewNode(t, "e2", "--folder", places[1], "--join", e1.Address).Start().AwaitReady()
	here, there := newSyncthing(t, places[1]), newSyncthing(t, places[2])
	here.start(t, there)
	there.start(t, here)
	draft := filepath.Join(t.TempDir(), "draft") // renamed into place, so that no node sees a truncated file
	want := map[string]string{}
	equal := func() {
		t.Helper()
		timing.Eventually(t, "all places are equal", func() error {
			for i, dir := range places {
				got, err := visibleFiles(dir)
				if err != nil {
					return err
				}
				if fmt.Sprint(got) != fmt.Sprint(want) {
					return fmt.Errorf("place %d has %q, want %q", i, got, want)
				}
			}
			return nil
		})
	}
	for round := range rounds {
		for p := range pages {
			name := fmt.Sprintf("p%d", p)
			text := want[name+".md"] + fmt.Sprintf("round %d\n", round)
			want[name+".md"] = text
			if place := (round + p) % 4; place == 3 {
				if info, err := e2.Page(name); err != nil {
					e2.MustPut(name, text)
				} else {
					e2.MustPut(name, text, info.Heads...)
				}
			} else if err := errors.Join(os.WriteFile(draft, []byte(text), 0o666), os.Rename(draft, filepath.Join(places[place], name+".md"))); err != nil {
				t.Fatal(err)
			}
		}
		equal()
	}
	harness.AwaitEqual(t, e1, e2)
	if s := e1.MustStatus(); s.Commits != pages*rounds {
		t.Errorf("%d commits for %d edits", s.Commits, pages*rounds)
	}
}
