package integration

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestCarriedMemberIsAMember: a town has two nodes, of which one reads the stick. An island has joined by that stick.
func TestCarriedMemberIsAMember(t *testing.T) {
	t.Parallel()
	town, stick := harness.Mesh(t, "hall", "school"), t.TempDir()
	hall, school := town[0], town[1]
	hall.MustPut("Ferry", "Mondays\n")
	harness.AwaitSameMain(t, timing.Patience, nil, town...)

	var report api.CarryReport
	out := hall.MustOperate("carry", stick, "--invite", "--json")
	_, object, _ := strings.Cut(out, "{")
	harness.NoError(t, json.NewDecoder(strings.NewReader("{"+object)).Decode(&report))
	island := harness.NewNode(t, "island")
	island.Start("--join-carried", stick, "--token-file", harness.SecretFile(t, report.Invitation.Code)).AwaitReady()
	island.MustPut("Tide", "High at noon\n")
	for _, n := range []*harness.Node{island, hall, island} {
		n.MustOperate("carry", stick)
	}

	for n, other := range map[*harness.Node]string{hall: "island", school: "island", island: "school"} {
		n.AwaitCommand(`node `+other+`:? +last carried .* ago`, "doctor")
		n.AwaitCommand(other+` [^\n]* carried [^\n]*last carried`, "network", "nodes")
		n.AwaitBody("/-/nodes", "Last carried on")
		n.AwaitBody("/-/nodes", "All is well")
		findings := n.MustOperate("doctor")
		for _, wrong := range []string{"the only node", "network recover", "before 0.8.0"} {
			if strings.Contains(findings, wrong) {
				t.Errorf("%s says %q:\n%s", n.Name, wrong, findings)
			}
		}
	}

	hall.PushPage("Prices", "Two coins\n")
	hall.MustOperate("carry", stick)
	island.MustOperate("carry", stick)
	wantCloneWithoutPushes(t, island, "Prices.md", "Tide.md")

	hall.Stop()
	school.Stop()
	school.Start().AwaitReady()
	school.AwaitCommand(`island [^\n]* carried `, "network", "nodes")
	if out := school.MustOperate("network", "forget", "island"); strings.Contains(school.MustOperate("network", "nodes"), "island") {
		t.Errorf("the island is still listed after: %s", out)
	}
}

// wantCloneWithoutPushes checks that a node serves a main with some files, and says why it takes no push.
func wantCloneWithoutPushes(t *testing.T, n *harness.Node, files ...string) {
	t.Helper()
	var clone string
	timing.Eventually(t, "a clone has the delivery", func() error {
		clone = t.TempDir()
		if err := harness.GitError(n.Git(clone, "clone", n.GitURL(), ".")); err != nil {
			return err
		}
		return harness.GitError(n.Git(clone, append([]string{"ls-files", "--error-unmatch"}, files...)...))
	})
	harness.NoError(t, os.WriteFile(filepath.Join(clone, "Pushed.md"), []byte("text\n"), 0o644))
	harness.Git(t, clone, "add", ".")
	harness.Git(t, clone, "commit", "-m", "add a page")
	if out, err := n.Git(clone, "push"); err == nil || !strings.Contains(out, "only a stick reaches") {
		t.Errorf("push: %v\n%s", err, out)
	}
}
