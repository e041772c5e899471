//go:build compat

package compat

import (
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
)

func TestCompatMerges(t *testing.T) {
	t.Parallel()
	withReleases(t, checkMerges, releasesSince(t, fifthRelease)...)
}

// checkMerges: both nodes have the same pages and the same main, also where the rules err, and although 0.5.0 does not
// merge by blocks.
func checkMerges(t *testing.T, old release) {
	a := harness.NewNode(t, "a").Start().AwaitReady()
	b := harness.NewNode(t, "b", "--join", a.Address)
	b.Binary = old.binary
	b.Start().AwaitReady()
	read := func(n *harness.Node, name string) (p api.Page) {
		if err := json.Unmarshal([]byte(n.Send("", "GET", "pages/"+name, "")), &p); err != nil {
			t.Fatal(err)
		}
		return p
	}
	pages := map[string][3]string{
		"Rows":   {"| Ann | Monday | open |\n", "| Ann | Monday | paid |\n", "| Ann | Tuesday | open |\n| Bob | Friday | open |\n"},
		"Sorted": {"- Zoe\n- Ann\n- Bob\n", "- Ann\n- Bob\n", "- Ann\n- Bob\n- Zoe\n"},
		"Moved":  {"- [ ] x\n- a\n- b\n", "- [x] x\n- a\n- b\n", "- a\n- b\n- [ ] x\n"},
	}
	for name, texts := range pages {
		a.Send("", "PUT", "pages/"+name, fmt.Sprintf(`{"text": %q}`, texts[0]))
		base := read(a, name).Heads[0].String()
		for _, text := range texts[1:] {
			a.Send("", "PUT", "pages/"+name+"?verbatim=1", fmt.Sprintf(`{"text": %q, "base": [%q], "keep_both": true}`, text, base))
		}
	}
	harness.AwaitEqual(t, a, b)
	merged := map[string]string{"Rows": "| Ann | Tuesday | paid |\n| Bob | Friday | open |\n", "Sorted": "- Ann\n- Bob\n"}
	shown := map[string]string{}
	for name := range pages {
		here, there := read(a, name), read(b, name)
		if here.Text != there.Text || here.Conflict != there.Conflict || here.Conflict == (here.Text == merged[name]) {
			t.Errorf("want the same page, rightly merged or kept apart:\n%+v\n%+v", here, there)
		}
		shown[name] = there.Text
	}
	harness.AwaitSameMain(t, timing.Patience, shown, a, b)

	a.Administer("conflicts", "accept")
	shown["Moved"] = "- a\n- b\n- [x] x\n"
	harness.AwaitSameMain(t, timing.Patience, shown, a, b)
	wantNoAlarms(t, a, b)
}

// TestCompatAutomaticMerges: two offices reconnect, of which one runs 0.6.0, which makes no such merges. The wiki
// has accounts, and meanwhile a node was banned, a text erased, and a session begun.
//
//suite:long
func TestCompatAutomaticMerges(t *testing.T) {
	t.Parallel()
	withReleases(t, checkAutomaticMerges, sixthRelease)
}

func checkAutomaticMerges(t *testing.T, r release) {
	old := harness.NewNode(t, "old")
	old.Binary = r.binary
	old.Start().AwaitReady()
	current := harness.NewNode(t, "current", "--join", old.Address).Start().AwaitReady()
	stolen := harness.NewNode(t, "stolen", "--join", old.Address)
	stolen.Binary = r.binary // so that it makes no merge itself, which its ban would revoke
	stolen.Start().AwaitReady()
	ann, bob := old.AddUser("ann", "admin"), old.AddUser("bob", "editor")
	old.AwaitOperator("together", "enable")
	rota := func(early, late string) string { return "| Thu | " + early + " | " + late + " |  |\n" }
	save := func(n *harness.Node, token, name, text string) {
		n.Send(token, "PUT", "pages/"+name, fmt.Sprintf(`{"text": %q, "base": ["current"]}`, text))
	}
	names := []string{"Rota", "Erased", "Session", "Banned"}
	for _, name := range names {
		save(old, ann, name, rota("", ""))
	}
	harness.AwaitEqual(t, old, current, stolen)
	harness.AwaitVoters(t, old, 3)

	current.Stop()
	stolen.Stop()
	save(old, ann, "Rota", rota("Eli", ""))
	save(old, ann, "Session", rota("Eli", ""))
	save(old, ann, "Erased", rota("hunter2", ""))
	old.AsOperator("network", "ban", "stolen")
	old.Stop()
	stolen.Start().AwaitReady()
	save(stolen, ann, "Banned", rota("Thief", ""))
	stolen.Stop()
	current.Start().AwaitReady()
	for _, name := range names {
		save(current, bob, name, rota("", "Fay"))
	}
	stolen.Start().AwaitReady()
	current.AwaitBody("/Banned.md", rota("Thief", "Fay"))
	stolen.Stop()

	var session api.Page
	harness.NoError(t, current.Get("pages/Session", &session))
	ctx, cancel := context.WithTimeout(t.Context(), 3*timing.Patience)
	defer cancel()
	tab, err := browserAt(current, bob, "").Begin(ctx, "Session", session.Commit.String())
	harness.NoError(t, err)
	defer tab.Close()
	harness.NoError(t, tab.Type(ctx, -1, "\nTyped.\n"))

	old.Start().AwaitReady()
	old.AwaitBody("/Erased.md", rota("hunter2", "Fay"))
	timing.Eventually(t, "the old node erases", func() error {
		erase := exec.Command(old.Executable(), "erase", "text", "--yes", "--node", "http://"+old.Address, "--data", old.Dir)
		erase.Stdin = strings.NewReader("hunter2")
		if out, err := erase.CombinedOutput(); err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
	want := map[string]string{
		"Rota": rota("Eli", "Fay"), "Erased": rota("[erased]", "Fay"), "Session": rota("Eli", "Fay") + "\nTyped.\n", "Banned": rota("Thief", "Fay"),
	}
	harness.NoError(t, tab.Await(ctx, func() bool { return tab.Text() == want["Session"] }))
	problem, err := tab.Command(ctx, "save")
	harness.NoError(t, err, harness.Same(problem, ""))
	for name, text := range want {
		old.AwaitBody("/"+name+".md", text)
		current.AwaitBody("/"+name+".md", text)
	}
	harness.AwaitSameMain(t, timing.Patience, want, old, current)
	current.AwaitFinding("note +bans.*heard of the ban: Banned")
}
