package node

import (
	"cmp"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"
)

// start runs a whole node in this process until the test ends.
func start(t testing.TB, cfg Config) *Node {
	t.Helper()
	cfg.Listen, cfg.Data, cfg.Drain = "127.0.0.1:0", cmp.Or(cfg.Data, t.TempDir()), time.Minute
	n, err := Start(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
		wantAllClaimed(t, n)
	})
	return n
}

// TestFailedStartLeaksNothing fails one step after the other. No goroutine of erwik is left, and the data
// directory opens again.
func TestFailedStartLeaksNothing(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	data := t.TempDir()
	for step, cfg := range map[string]Config{
		"credentials": {TLSCert: file, TLSKey: file},
		"store":       {Join: []string{"127.0.0.1:1"}},
		"services":    {DNS: "127.0.0.1:99999"},
		"git":         {Mirrors: []string{"http://%"}},
		"folders":     {Folders: []string{t.TempDir(), filepath.Join(file, "below") + "=Below"}},
	} {
		cfg.Listen, cfg.Data, cfg.Name = "127.0.0.1:0", data, "e1"
		if n, err := Start(cfg); err == nil {
			t.Fatalf("%s: the node started; closing it: %v", step, n.Close())
		}
		poll, late := time.Tick(10*time.Millisecond), time.After(time.Minute)
		for left := otherGoroutines(); strings.Contains(left, "github.com/erwik/"); left = otherGoroutines() {
			select {
			case <-poll:
			case <-late:
				t.Fatalf("%s: goroutines are left:\n%s", step, left)
			}
		}
	}
	if n := start(t, Config{Name: "e1", Data: data}); n.diagnose(t.Context()).Name != "e1" {
		t.Error("the node does not know its name")
	}
}

func otherGoroutines() string {
	stacks := make([]byte, 1<<20)
	_, others, _ := strings.Cut(string(stacks[:runtime.Stack(stacks, true)]), "\n\n")
	return strings.Replace(others, "github.com/erwik/erwik/cmd/erwik/internal/node.TestMain", "TestMain", 1)
}
