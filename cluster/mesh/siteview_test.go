package mesh

import (
	"testing"
	"time"
)

//suite:sites
func TestEveryNodeSeesSitesAndLine(t *testing.T) {
	w, bySite := sites(1, 3, 2)
	w.coldStart(bySite, 1540)
	w.run(5 * time.Minute)
	for _, n := range w.nodes {
		view := n.core.Sites()
		if len(view.Sites) != 2 || len(view.Sites[0].Nodes) != len(bySite[n.site]) || len(view.Lines) != 1 {
			t.Fatalf("node %d sees %+v", n.index, view)
		}
		line := view.Lines[0]
		if view.Beyond(line.From) || !view.Beyond(line.To) {
			t.Errorf("node %d sees the line from %s to %s", n.index, line.From, line.To)
		}
		isEnd := n == w.linksAcross()[0].a || n == w.linksAcross()[0].b
		if isEnd != (line.Out != nil) || isEnd && line.Out.Commits+line.In.Commits > 0 {
			t.Errorf("node %d, an end: %v, sees %+v and %+v wait", n.index, isEnd, line.Out, line.In)
		}
	}
}

//suite:sites
func TestLateLinksMakeNoSites(t *testing.T) {
	w, _ := sites(1, 2, 1)
	w.block(func(a, b *simNode) bool { return a.site != b.site }, 8*time.Second)
	for range 60 {
		w.run(500 * time.Millisecond)
		for _, n := range w.nodes {
			if view := n.core.Sites(); len(view.Sites)+len(view.Lines) > 0 {
				t.Fatalf("node %d sees %+v", n.index, view)
			}
		}
	}
}
