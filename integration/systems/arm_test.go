//go:build systems

package systems

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

//suite:arm
func TestARM(t *testing.T) {
	arm := through(t, "qemu-arm", "-cpu", "arm1176", build(t, "linux", "arm", "erwik-arm")) // as in the first Raspberry Pi
	arm64 := through(t, "qemu-aarch64", "-cpu", "cortex-a53", build(t, "linux", "arm64", "erwik-arm64"))
	t.Run("mesh", func(t *testing.T) { agree(t, native(), arm, arm64) })
	for name, s := range map[string]system{"arm": arm, "arm64": arm64} {
		t.Run(name+"/tour", s.tour)
		t.Run(name+"/attachments", s.attachments)
		t.Run(name+"/backup", s.backup)
		t.Run(name+"/carry", s.carry)
		t.Run(name+"/erase", s.erase)
	}
	t.Run("arm/budget", arm.renderBudget)
}

// agree lets a node of each system edit one page while the others are down. Each then computes the merge itself.
func agree(t *testing.T, systems ...system) {
	const plan = "# Plan\n\nWe meet in room 0.\n\n- Bring the key of room 1.\n\n| 会议 | place |\n|---|---|\n| 周五 | room 2 |\n"
	nodes := []*harness.Node{systems[0].start(t, "e0")}
	nodes[0].MustPut("Plan", plan)
	for i, s := range systems[1:] {
		nodes = append(nodes, s.node(t, fmt.Sprint("e", i+1)).Start("--join", nodes[0].Address).AwaitReady())
	}
	harness.AwaitEqual(t, nodes...)
	for _, n := range nodes {
		interrupt(n)
	}
	for i, n := range nodes {
		n.Start()
		awaitPage(n, "Plan", plan)
		n.MustPut("Plan", strings.Replace(plan, fmt.Sprint("room ", i), fmt.Sprint("hall ", i), 1))
		interrupt(n)
	}
	for _, n := range nodes {
		n.Start()
	}
	texts := map[string]string{"Plan": strings.ReplaceAll(plan, "room", "hall")}
	for _, n := range nodes {
		n.AwaitReady().AwaitNodes(len(nodes))
		texts[n.Name] = "Pushed at " + n.Name + ".\n"
		n.PushFiles(n.Name+".md", texts[n.Name])
	}
	harness.AwaitEqual(t, nodes...)
	harness.AwaitSameMain(t, timing.Patience, texts, nodes...)
	for _, n := range nodes {
		for page, text := range texts {
			awaitPage(n, page, text)
		}
	}
}

// renderBudget: the cost of this table, with its three million empty cells, does not fit into 32 bits.
func (s system) renderBudget(t *testing.T) {
	n := s.start(t, "e1")
	n.MustPut("Wide", strings.Repeat("|a", 2000)+"|\n"+strings.Repeat("|-", 2000)+"|\n"+strings.Repeat("|b|\n", 1500))
	n.WantRead("/Wide", http.StatusOK, "|a|a|a|")
	if used := n.Memory(); used > 200<<20 {
		t.Errorf("the node has %d MiB after it has refused to format a page", used>>20)
	}
}
