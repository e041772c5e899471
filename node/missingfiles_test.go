package node

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/memnet"
	"github.com/erwik/erwik/internal/lib/timing"
)

// This file tests what doctor says about files that are missing at a node.

// chunkOf returns where in the data directory a small file with some content lies.
func chunkOf(content string) string {
	sum := fmt.Sprintf("%x", sha256.Sum256([]byte(content)))
	return filepath.Join("chunks", sum[:2], sum)
}

// aboutMissingFiles returns the findings of doctor about files and git.
func (c caller) aboutMissingFiles() []api.Finding {
	all := c.node.diagnose(c.t.Context(), true).Report.Findings
	return slices.DeleteFunc(all, func(f api.Finding) bool { return f.Level == api.LevelOK || f.About != "files" && f.About != "git" })
}

// advisedErasures returns the erasures that doctor prints, as requests.
func (c caller) advisedErasures() (requests []string) {
	command := regexp.MustCompile(`erwik erase (\w+) /?(\S+) ?(.*?) --data DIR`)
	for _, m := range command.FindAllStringSubmatch(fmt.Sprint(c.aboutMissingFiles()), -1) {
		revisions := strings.ReplaceAll(m[3], " ", `", "`)
		requests = append(requests, fmt.Sprintf(`{"kind": %q, "path": %q, "revisions": ["%s"], "yes": true}`, m[1], m[2], revisions))
	}
	return requests
}

// giveUpAsAdvised runs the erasures that doctor prints, of which there must be count. Then no file may be missing.
func (c caller) giveUpAsAdvised(count int) {
	c.t.Helper()
	requests := c.advisedErasures()
	if len(requests) != count {
		c.t.Fatalf("want %d erasures: %+v", count, c.aboutMissingFiles())
	}
	for _, request := range requests {
		c.want(200, "POST", "erasures", request)
	}
	awaitDiagnosis(c.t, c.node, "missing at this node", false)
}

func TestAdviceSparesTheRevisionsThatAreWhole(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		c := startAsOperator(t, Config{})
		c.putRevisions("plan.pdf", "first", "lost", "third")
		c.putRevisions("draft.pdf", "good", "gone")
		c.renameFile("draft.pdf", "offer.pdf")
		c = c.restartWithout(chunkOf("lost"), chunkOf("gone"))
		awaitDiagnosis(t, c.node, "offer.pdf, plan.pdf (1 earlier revision); there is no other node", true)
		c.giveUpAsAdvised(3)
		c.want(200, "GET", "/-/files/plan.pdf", "", "third")
		c.want(200, "GET", "/-/files/plan.pdf?rev="+c.fileLog("plan.pdf")[2].Commit.String(), "", "first")
		c.want(200, "GET", "/-/files/offer.pdf", "", "good")
	})
}

func TestAdviceWaitsUntilNoNeighborSendsTheFile(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 1)
		m.nodes[0].putRevisions("plan.pdf", "first", "lost")
		m.nodes[0] = m.nodes[0].restartWithout(chunkOf("lost"))
		m.add()
		c := m.nodes[1]
		c.await("/-/files/plan.pdf?rev="+c.fileLog("plan.pdf")[1].Commit.String(), "first")
		early := c.aboutMissingFiles()
		if len(early) != 1 || early[0].Level != api.LevelNote || early[0].Text != "plan.pdf is missing at this node" || len(c.advisedErasures()) > 0 {
			t.Fatalf("at first: %+v", early)
		}
		awaitDiagnosis(t, c.node, "no neighbor sends them", true)
		c.giveUpAsAdvised(1)
		m.nodes[0].await("/-/files/plan.pdf", "first")
	})
}

func TestHealthyTransferFailsNoCheck(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		line := memnet.NewLine(10*time.Millisecond, 6e6)
		all := startAcross(t, line)
		wantDecision(t, all)
		nodes := api.Map(all, func(n *Node) caller { return n.bearer(t, n.operatorKey) })
		holder := nodes[slices.IndexFunc(all, func(n *Node) bool { return n.cfg.Name == n.gitStatus().Leader })]
		line.Set(10*time.Millisecond, 100e3)
		film := make([]byte, 8<<20)
		rand.NewChaCha8([32]byte{}).Read(film)
		holder.putRevisions("film.mp4", string(film))
		awaitSameLogs(nodes...)
		lacksFiles := func(n *Node) bool { return n.store.Stats().Incomplete > 0 }
		gitWaited := false
		for slices.ContainsFunc(all, lacksFiles) {
			for _, c := range nodes {
				findings := c.aboutMissingFiles() // time passes meanwhile
				if !slices.ContainsFunc(all, lacksFiles) {
					continue
				}
				for _, f := range findings {
					if f.Level == api.LevelAct || strings.Contains(f.Do, "erase") {
						t.Fatalf("%s finds %+v", c.node.cfg.Name, f)
					}
					gitWaited = gitWaited || f.About == "git" && strings.Contains(f.Text, "missing at this node")
				}
			}
			timing.Pause(10 * time.Second)
		}
		if !gitWaited {
			t.Error("the transfer was too short to hold git up")
		}
	})
}
