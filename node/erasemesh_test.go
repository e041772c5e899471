package node

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/operate/erase/pattern"
	"github.com/erwik/erwik/storage"
)

// splitMesh is a mesh in a bubble from which nodes can be cut off. The first node is never.
type splitMesh struct {
	t      *testing.T
	secret string
	nodes  []caller
}

func newSplitMesh(t *testing.T, size int) *splitMesh {
	m := &splitMesh{t: t, secret: cluster.NewSecret()}
	for range size {
		m.add()
	}
	for _, c := range m.nodes {
		awaitAnnouncements(t, c.node)
	}
	return m
}

func (m *splitMesh) add() {
	m.t.Helper()
	cfg := Config{Name: fmt.Sprint("e", len(m.nodes)+1), Secret: m.secret}
	if len(m.nodes) > 0 {
		cfg.Join = []string{m.nodes[0].node.Addr().String()}
	}
	m.nodes = append(m.nodes, startAsOperator(m.t, cfg))
	awaitSameLogs(m.nodes[0], m.nodes[len(m.nodes)-1])
}

// restart gives a node a new address. If it cannot dial, nobody learns that.
func (m *splitMesh) restart(i int, cut bool) caller {
	cfg := m.nodes[i].node.cfg
	if err := m.nodes[i].node.Close(); err != nil {
		m.t.Fatal(err)
	}
	cfg.Dial = nil
	if cut {
		cfg.Dial = func(context.Context, string) (net.Conn, error) { return nil, net.ErrClosed }
	}
	m.nodes[i] = startAsOperator(m.t, cfg)
	return m.nodes[i]
}

func awaitSameLogs(nodes ...caller) {
	nodes[0].t.Helper()
	timing.Until(nodes[0].t, "the nodes have the same logs", func() bool {
		return !slices.ContainsFunc(nodes, func(c caller) bool {
			ready, _ := c.node.Ready()
			return !ready || !maps.Equal(c.node.store.Vector(), nodes[0].node.store.Vector())
		})
	})
}

func servers(top, middle, end string) string {
	return "# Servers\n\n" + top + "\n\nfiller\n\n" + middle + "\n\nmore filler\n\n" + end + "\n"
}

func TestLateCopiesAreErased(t *testing.T) {
	for kind, want := range map[string]string{
		api.EraseText:     servers("late", "[erased]", "end"),
		api.EraseRevision: servers("late", "none", "end"),
		api.ErasePage:     "",
	} {
		t.Run(kind, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				m := newSplitMesh(t, 3)
				office := m.nodes[0]
				office.create("Servers", servers("top", "none", "end"))
				office.overwrite("Servers", servers("top", leaked, "end"))
				awaitSameLogs(m.nodes...)
				laptop := m.restart(2, true)
				laptop.overwrite("Servers", servers("late", leaked, "end"))
				laptop.want(200, "POST", "comments/Servers", `{"text": "this one", "quote": "`+leaked+`"}`)
				request := api.EraseRequest{Kind: kind, Path: "Servers"}
				switch kind {
				case api.EraseText:
					laptop.create("Notes", "copied "+leaked)
					request.Path, request.Text = "", leaked
				case api.EraseRevision:
					request.Revisions = []string{office.head("Servers")}
				case api.ErasePage:
					laptop.rename("Servers", "Machines")
				}
				office.erase(request)
				awaitDiagnosis(t, office.node, "act erasures e3 is away", true)
				m.restart(2, false)
				awaitErased(leaked, m.nodes...)
				if want == "" {
					office.wantWithout("pages", "Servers", "Machines")
				} else {
					office.wantSource("Servers", want)
				}
				office.wantWithout("conflicts", "Servers")
				office.wantWithout("erasures", "review")
				m.restart(2, true)
				timing.Pause(time.Minute)
				m.restart(1, false).await("erasures", `"done":true`)
			})
		})
	}
}

func TestLateConflictIsKeptForReview(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 2)
		office := m.nodes[0]
		office.create("Servers", "none\n")
		office.overwrite("Servers", "wrong\n")
		awaitSameLogs(m.nodes...)
		m.restart(1, true).overwrite("Servers", "a day's work\n")
		office.erase(api.EraseRequest{Kind: api.EraseRevision, Path: "Servers", Revisions: []string{office.head("Servers")}})
		m.restart(1, false)
		awaitDiagnosis(t, office.node, "may have its content: Servers", true)
		office.want(200, "GET", "pages/Servers", "", "a day's work")
	})
}

// TestErasuresInARow: the later texts stand only in revisions that the laptop gets as stubs.
func TestErasuresInARow(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 2)
		office, texts := m.nodes[0], []string{leaked, "zqsecond", "zqthird"}
		all := strings.Join(texts, " and ")
		office.create("Servers", all)
		awaitSameLogs(m.nodes...)
		laptop := m.restart(1, true)
		laptop.create("Notes", "copied: "+all)
		laptop.comment("Servers", all, "")
		for _, text := range texts {
			office.eraseText(text)
			timing.Pause(time.Minute)
		}
		m.restart(1, false)
		for _, text := range texts {
			awaitErased(text, m.nodes...)
		}
		office.wantSource("Notes", "copied: [erased] and [erased] and [erased]")
		office.wantWithout("erasures", "review")
	})
}

// TestUnsearchedEditsAreNamed: each node has destroyed its only source of the other's text.
func TestUnsearchedEditsAreNamed(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 2)
		office := m.nodes[0]
		office.comment("Home", leaked+" and zqsecond", "")
		awaitSameLogs(m.nodes...)
		m.restart(1, true).eraseText("zqsecond")
		office.eraseText(leaked)
		timing.Pause(time.Minute)
		m.restart(1, false)
		timing.Until(t, "both erasures ask for a review", func() bool {
			return strings.Count(fmt.Sprint(office.node.erasures.service.Findings()), "may have its content: a comment") == 2
		})
		for _, text := range []string{leaked, "zqsecond"} {
			office.eraseText(text)
			awaitErased(text, m.nodes...)
		}
		awaitDiagnosis(t, office.node, "without knowing", false)
	})
}

// saveRevisions gives the page Log a long history, and returns its first commit.
func (c caller) saveRevisions(count int) storage.Hash {
	drafts := make([]storage.Draft, count)
	for i := range drafts {
		drafts[i] = storage.Draft{Kind: storage.KindPage, Path: "Log.md", Content: fmt.Appendf(nil, "%s %d", leaked, i), Author: storage.Ident{Name: "a"}}
		if i > 0 {
			drafts[i].After = []int{i - 1}
		}
	}
	commits, err := c.node.store.Save(c.t.Context(), drafts...)
	if err != nil {
		c.t.Fatal(err)
	}
	return commits[0].Hash
}

//suite:heavy
func TestStolenNodeCannotDestroy(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 3)
		office, stolen, hasty := m.nodes[0], m.nodes[1], m.nodes[2]
		password := office.create("Password", "rightly erased")
		first := "/Log?rev=" + office.saveRevisions(ledger.DailyLimit).String()
		awaitSameLogs(m.nodes...)
		stolen.eraseText("rightly")
		awaitErased("rightly", m.nodes...)

		stolen.eraseText(leaked)
		awaitDiagnosis(t, office.node, "e3 only hides", true)
		timing.Pause(time.Minute)
		office.want(410, "GET", first, "")
		for _, c := range []caller{stolen, hasty} {
			c.confirmHeld()
		}
		awaitDiagnosis(t, office.node, "erasures e3", false)
		hasty = m.restart(2, true)
		office.want(200, "POST", "network/ban", `{"node": "e2"}`, "erasures are revoked")
		office.want(200, "GET", first, "", leaked)
		office.want(410, "GET", "/Password?rev="+password, "")

		hasty.want(410, "GET", first, "")
		hasty = m.restart(2, false)
		awaitDiagnosis(t, hasty.node, "missing without a valid erasure", true)
		hasty.await(first, leaked)
		awaitSameWiki(office, hasty)
	})
}

// TestLateCopiesCountTowardsLimit: a forged record names one revision, and claims to have seen nothing else.
//
//suite:heavy
func TestLateCopiesCountTowardsLimit(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 2)
		office := m.nodes[0]
		target := ledger.Target{Commit: office.saveRevisions(ledger.DailyLimit + 1), Match: pattern.Match{Length: len(leaked)}}
		forged := ledger.Value{Kind: api.EraseText, Targets: []ledger.Target{target}}
		awaitSameLogs(m.nodes...)
		if _, err := m.nodes[1].node.erasures.ledger.Add(t.Context(), forged, "thief", ""); err != nil {
			t.Fatal(err)
		}
		awaitDiagnosis(t, office.node, "e1 only hides", true)
		office.wantSource("Log", fmt.Sprint(leaked, " ", ledger.DailyLimit))
	})
}

//suite:heavy
func TestConfirmedErasureReachesNewNode(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 1)
		office := m.nodes[0]
		office.saveRevisions(2100)
		plan := office.eraseText(leaked)
		office.await("erasures", `"held"`)
		office.want(200, "POST", "erasures/confirm", "{}", plan.ID, `"commits":2100`, `"held"`)
		office.want(400, "POST", "erasures/confirm", `{"yes": true}`, "name the ID")
		office.want(200, "POST", "erasures/confirm", `{"yes": true, "reason": "checked", "ids": ["`+plan.ID+`"]}`)
		awaitErased(leaked, office)
		m.add()
		awaitErased(leaked, m.nodes...)
		awaitSameWiki(m.nodes...)
	})
}

// awaitSameWiki compares digests, pages, what is erased, and main.
func awaitSameWiki(nodes ...caller) {
	t := nodes[0].t
	t.Helper()
	describe := func(c caller) (string, error) {
		n := c.node
		err := n.main.Build(t.Context())
		main, mainErr := n.main.State()
		text := fmt.Sprint(n.store.Stats().Digest, main.Tip, len(slices.Collect(n.store.Erased().All())))
		paths, pathsErr := n.store.Paths("", "", 100)
		for _, p := range paths {
			if w := c.send("GET", "/"+p.Path, ""); w.Code == 200 {
				text += "\n" + w.Body.String()
			}
		}
		return text, errors.Join(err, mainErr, pathsErr)
	}
	timing.Within(t, 10*time.Minute, "one wiki", func() error {
		timing.Pause(5 * time.Second)
		first, err := describe(nodes[0])
		for _, c := range nodes[1:] {
			other, otherErr := describe(c)
			if err := errors.Join(err, otherErr); err != nil || other != first {
				return fmt.Errorf("%s has\n%s\nin place of\n%s\n%w", c.node.cfg.Name, other, first, err)
			}
		}
		return nil
	})
}

// TestRandomErasuresConverge ends with warm caches on the first node, cold ones on the second, and a new node.
//
//suite:heavy
func TestRandomErasuresConverge(t *testing.T) {
	for seed := range testsize.Setting(t, "ERWIK_SEEDS", testsize.Pick(t, 2, 20)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				m, rng := newSplitMesh(t, 3), rand.New(rand.NewPCG(uint64(seed), 80))
				for step := range 40 {
					m.randomStep(rng, step)
					timing.Pause(time.Duration(rng.IntN(3000)) * time.Millisecond)
				}
				if m.nodes[0].node.store.IsBanned(m.nodes[2].node.store.Node()) {
					m.nodes = m.nodes[:2]
				}
				for i := 1; i < len(m.nodes); i++ {
					m.restart(i, false)
				}
				awaitSameWiki(m.nodes...)
				m.nodes[0].create("Last", leaked)
				m.nodes[0].eraseText(leaked)
				awaitErased(leaked, m.nodes...)
				m.restart(1, false)
				m.add()
				awaitSameWiki(m.nodes...)
			})
		})
	}
}

func (m *splitMesh) randomStep(rng *rand.Rand, step int) {
	c, name := m.nodes[rng.IntN(3)], fmt.Sprint("P", rng.IntN(3))
	secret := fmt.Sprint("secret", rng.IntN(4))
	try := func(method, path, format string, args ...any) {
		body := fmt.Sprintf(format, args...)
		w := c.send(method, path, body)
		m.t.Logf("%d: %s %s %s: %d", step, c.node.cfg.Name, path, body, w.Code)
		if w.Code == 500 {
			m.t.Errorf("%s", w.Body)
		}
	}
	text := servers("top", "middle", "end")
	if w := c.send("GET", "/"+name+".md", ""); w.Code == 200 {
		text = w.Body.String()
	}
	revisions, _ := c.node.store.History(name+".md", 0, 10)
	switch n := rng.IntN(40); {
	case n < 22 || len(revisions) == 0:
		lines := strings.Split(text, "\n")
		lines[rng.IntN(len(lines))] = fmt.Sprint(secret, " at ", step)
		try("PUT", "pages/"+name, `{"text": %q, "base": ["current"]}`, strings.Join(lines, "\n"))
	case n < 27:
		try("POST", "erasures", `{"kind": "text", "text": %q, "yes": true}`, secret)
	case n < 30:
		try("POST", "erasures", `{"kind": "revision", "path": %q, "revisions": [%q], "yes": true}`, name, revisions[rng.IntN(len(revisions))].Hash)
	case n < 31:
		try("POST", "erasures", `{"kind": "page", "path": %q, "yes": true}`, name)
	case n < 33 && step > 25:
		c = m.nodes[0]
		try("POST", "network/ban", `{"node": "e3"}`)
	default:
		i, cut := 1+rng.IntN(2), rng.IntN(2) == 0
		m.t.Logf("%d: e%d restarts, cut off: %v", step, i+1, cut)
		m.restart(i, cut)
	}
}
