package node

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
)

// start runs a whole node in this process until the test ends.
func start(t testing.TB, cfg Config) *Node {
	t.Helper()
	cfg.Listen, cfg.Data, cfg.Drain = "127.0.0.1:0", cmp.Or(cfg.Data, t.TempDir()), time.Minute
	n, err := Start(onTestNetwork(cfg))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		wantStatesClaimed(t, n)
		if err := n.Close(); err != nil {
			t.Error(err)
		}
		wantAllClaimed(t, n)
		n = nil // package testing keeps the cleanups of parallel tests, and every collection would scan their nodes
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
		timing.Eventually(t, step+": all goroutines end", func() error {
			if left := otherGoroutines(); strings.Contains(left, "github.com/erwik/") {
				return errors.New(left)
			}
			return nil
		})
	}
	if n := start(t, Config{Name: "e1", Data: data}); n.diagnose(t.Context(), true).Report.Name != "e1" {
		t.Error("the node does not know its name")
	}
}

// otherGoroutines returns the stacks of all goroutines but this one, and those that wait for it to end.
func otherGoroutines() string {
	buffer := make([]byte, 1<<20)
	stacks := strings.Split(string(buffer[:runtime.Stack(buffer, true)]), "\n\n")
	others := slices.DeleteFunc(stacks[1:], func(stack string) bool {
		return strings.Contains(stack, "node.TestMain(") || strings.Contains(stack, "testing.(*T).Parallel(")
	})
	return strings.Join(others, "\n\n")
}
