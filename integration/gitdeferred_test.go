package integration

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// mainStatus is what a node's status says about main.
type mainStatus struct {
	Main     string
	Cut      int
	Deferred bool `json:"main_deferred"`
}

// awaitMainOf waits until a node reports the main of another, without using git.
func awaitMainOf(t *testing.T, source, n *harness.Node, deferred bool) {
	t.Helper()
	timing.Eventually(t, "main in the status of "+n.Name, func() error {
		var want, got mainStatus
		err := errors.Join(source.Get("status", &want), n.Get("status", &got))
		if want.Deferred = deferred; err != nil || got != want || got.Main == "" {
			return fmt.Errorf("%+v, want %+v: %v", got, want, err)
		}
		return nil
	})
	if _, err := os.Stat(filepath.Join(n.Dir, "git")); errors.Is(err, fs.ErrNotExist) != deferred {
		t.Errorf("git/ of %s, whose main is deferred (%t): %v", n.Name, deferred, err)
	}
}

// The founder builds main from the start, two nodes when they join Raft, and the fourth for a clone.
func TestMainBuiltAtDifferentTimes(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "e1", "e2")
	first := all[0]
	texts := map[string]string{}
	edit := func(name string) {
		texts[name], texts["Pushed-"+name] = "saved\n", "pushed\n"
		first.PushFiles("Pushed-"+name+".md", "pushed\n")
		all[1].MustPut(name, "saved\n")
		harness.AwaitSameMain(t, timing.Patience, texts, first)
	}
	join := func(name string) {
		all = append(all, harness.NewNode(t, name, "--join", first.Address).Start().AwaitReady())
	}
	edit("A")
	awaitMainOf(t, first, all[1], true)
	join("e3")
	harness.AwaitVoters(t, first, 3)
	awaitMainOf(t, first, all[1], false)
	awaitMainOf(t, first, all[2], false)
	join("e4")
	edit("B")
	harness.AwaitSameMain(t, timing.Patience, texts, all...)
	awaitMainOf(t, first, all[3], false)
}

func TestRecoverDeferredMain(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "e1", "e2")
	voter, other := all[0], all[1]
	pushed := harness.Git(t, voter.PushFiles("Pushed.md", "pushed\n", ".gitignore", "*~\n"), "rev-parse", "main")
	harness.AwaitEqual(t, all...)
	awaitMainOf(t, voter, other, true)
	voter.Kill()
	other.MustPut("After", "after\n")
	other.AwaitResponse("/-/api/v1/doctor", "erwik network recover")
	recoverGit(t, other)
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Pushed": "pushed\n", "After": "after\n"}, other)
	clone := t.TempDir()
	harness.Git(t, clone, "clone", "-q", other.GitURL(), ".")
	if root := harness.Git(t, clone, "rev-list", "--max-parents=0", "main"); root != pushed {
		t.Errorf("main begins with %s, want %s", root, pushed)
	}
}

func TestDeferredMainRecognizesItsClone(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "e1", "e2")
	clone := all[0].PushFiles("Pushed.md", "pushed\n")
	harness.AwaitEqual(t, all...)
	awaitMainOf(t, all[0], all[1], true)
	out, err := harness.Run("import", clone, "--node", "http://"+all[1].Address, "--data", all[1].Dir)
	if err == nil || !strings.Contains(out, "clone of this wiki") {
		t.Errorf("import of a clone: %v\n%s", err, out)
	}
}
