package integration

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestDamagedDiskHeals kills one of three nodes, flips bytes in its newest log, table
// or manifest, or in a chunk, and starts it. The node recovers without help, and keeps
// the damaged files.
func TestDamagedDiskHeals(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "e1", "e2", "e3")
	victim := all[1]
	data := harness.RandomBytes(1<<20 + 1000)
	all[0].PutFile("a.bin", data)
	victim.AwaitFile("a.bin", data)
	for _, pattern := range []string{"*.log", "*.sst", "MANIFEST-*"} {
		save(t, all, 60)
		harness.AwaitEqual(t, all...)
		victim.Kill()
		if pattern != "*.log" { // a start writes the log to a table
			victim.Start().AwaitReady()
			victim.Kill()
		}
		flip(t, filepath.Join(victim.Dir, "pebble", pattern))
		victim.Start().AwaitReady()
		t.Logf("%s: equal after %v", pattern, harness.AwaitEqual(t, all...))
	}
	if n := strings.Count(victim.Log.String(), "the database was repaired"); n < 2 {
		t.Errorf("repaired %d times: %s", n, victim.Log)
	}
	if text, _ := exec.Command(harness.Binary(), "doctor", "--node", "http://"+victim.Address).CombinedOutput(); !strings.Contains(string(text), "damaged copy is in") {
		t.Errorf("doctor does not report the repair: %s", text)
	}
	victim.Kill()
	flip(t, filepath.Join(victim.Dir, "chunks", "[0-9a-f][0-9a-f]", "*"))
	victim.Start().AwaitReady()
	readAgain(victim, t, "a.bin", data)
	if _, _, err := victim.Put("Healed", "and takes saves\n"); err != nil {
		t.Error(err)
	}
	harness.AwaitEqual(t, all...)
	for _, pattern := range []string{"0*/pebble/*.sst", "0*/pebble/MANIFEST-*", "0*/report.txt", "chunks/*"} {
		if kept, err := filepath.Glob(filepath.Join(victim.Dir, "damaged", pattern)); err != nil || len(kept) == 0 {
			t.Errorf("no damaged file like %s is kept: %v", pattern, err)
		}
	}
}

// TestDamagedWhileRunning flips bytes in all tables and in a chunk of a running node.
// Readers get no wrong byte. The node restarts within its process, and recovers.
func TestDamagedWhileRunning(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "e1", "e2")
	victim := all[1]
	data := harness.RandomBytes(1<<20 + 1000)
	all[0].PutFile("a.bin", data)
	victim.AwaitFile("a.bin", data)
	texts := map[string]string{} // more than the caches hold
	for i := range 96 {
		name := fmt.Sprintf("Long-%d", i)
		// As a comment, which the search index leaves out.
		texts[name] = "<!-- " + hex.EncodeToString(harness.RandomBytes(200_000+i)) + " -->\n"
		all[0].MustPut(name, texts[name])
	}
	harness.AwaitEqual(t, all...)
	victim.Stop()
	victim.Start().AwaitReady()
	harness.AwaitEqual(t, all...)
	process := victim.Cmd.Process.Pid
	flipAll(t, filepath.Join(victim.Dir, "pebble", "*.sst"))
	flip(t, filepath.Join(victim.Dir, "chunks", "[0-9a-f][0-9a-f]", "*"))
	readAgain(victim, t, "a.bin", data)
	refused := 0
	for name, text := range texts {
		status, got, err := victim.Do("GET", "/"+name+".md", nil, nil)
		if err != nil || status != http.StatusOK {
			refused++
		} else if string(got) != text {
			t.Fatalf("%s: %d bytes of %d are given that are not its own", name, len(got), len(text))
		}
	}
	timing.Eventually(t, "the node repairs its database", func() error {
		if !strings.Contains(victim.Log.String(), "the database was repaired") {
			return fmt.Errorf("not yet; %d of %d pages were refused", refused, len(texts))
		}
		return nil
	})
	took := harness.AwaitEqual(t, all...)
	for name, text := range texts {
		timing.Eventually(t, name+" is read", func() error {
			status, got, err := victim.Do("GET", "/"+name+".md", nil, nil)
			if err != nil || status != http.StatusOK || string(got) != text {
				return fmt.Errorf("status %d, %v, %d bytes of %d", status, err, len(got), len(text))
			}
			return nil
		})
	}
	select {
	case <-victim.Ended:
		t.Error("the process has ended")
	default:
	}
	families, err := metricFamilies(victim)
	if err != nil {
		t.Fatal(err)
	}
	if repaired, found := value(families, "erwik_repaired"); !found || repaired != 1 {
		t.Errorf("erwik_repaired is %v (%v) after a repair", repaired, found)
	}
	t.Logf("%d of %d pages refused before process %d repaired itself; equal %v after that", refused, len(texts), process, took)
}

// readAgain asks for a file of which a chunk is damaged until it is whole again.
func readAgain(n *harness.Node, t *testing.T, name string, want []byte) {
	t.Helper()
	timing.Eventually(t, name+" is whole again", func() error {
		status, got, err := n.Do("GET", "/-/files/"+name, nil, nil)
		if err != nil || status != http.StatusOK {
			return fmt.Errorf("status %d, %w", status, err)
		}
		if !bytes.Equal(got, want) {
			t.Fatalf("%s: %d bytes of %d, and they are not its own", name, len(got), len(want))
		}
		return nil
	})
}

// flipAll damages 64 bytes in every 16 KiB of all files of a pattern, in place.
func flipAll(t *testing.T, pattern string) {
	t.Helper()
	names, err := filepath.Glob(pattern)
	if err != nil || len(names) == 0 {
		t.Fatalf("no %s: %v", pattern, err)
	}
	for _, name := range names {
		f, err := os.OpenFile(name, os.O_RDWR, 0)
		if err != nil {
			t.Fatal(err)
		}
		info, err := f.Stat()
		if err != nil {
			t.Fatal(err)
		}
		for at := int64(1000); at+64 < info.Size(); at += 16 << 10 {
			if _, err := f.WriteAt(bytes.Repeat([]byte{0x55}, 64), at); err != nil {
				t.Fatal(err)
			}
		}
		if err := f.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// flip damages 64 bytes in the middle of the newest file of a pattern that has
// any content.
func flip(t *testing.T, pattern string) {
	t.Helper()
	names, err := filepath.Glob(pattern)
	if err != nil || len(names) == 0 {
		t.Fatalf("no %s: %v", pattern, err)
	}
	slices.Sort(names)
	for _, name := range slices.Backward(names) {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		end := len(b)
		for end > 0 && b[end-1] == 0 {
			end--
		}
		if end < 150 {
			continue
		}
		for i := end / 2; i < end/2+64; i++ {
			b[i] ^= 0x55
		}
		if err := os.WriteFile(name, b, 0o600); err != nil {
			t.Fatal(err)
		}
		return
	}
	t.Fatalf("no %s has any content", pattern)
}
