package mesh

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
)

func tracedNotices(n *simNode, c *simCommit) []string {
	notices, _ := n.core.Trace(c.hash)
	return api.Map(notices, func(n api.CommitNotice) string {
		return fmt.Sprint(n.From, ">", n.To, " ", n.Exclude, " late:", n.Discarded)
	})
}

// TestTrace: both ends of a notice show the same exclusion list, and the last one to arrive is late.
func TestTrace(t *testing.T) {
	w := triangle(1)
	e1, e2, e3 := w.nodes[0], w.nodes[1], w.nodes[2]
	c := e1.save(zeroID)
	w.run(10 * time.Second)
	for n, want := range map[*simNode][]string{
		e1: {"e1>e2 [e1 e2] late:false", "e1>e3 [e1 e2 e3] late:false"},
		e2: {"e1>e2 [e1 e2] late:false", "e2>e3 [e1 e2 e3] late:false"},
		e3: {"e2>e3 [e1 e2 e3] late:false", "e1>e3 [e1 e2 e3] late:true"},
	} {
		if got := tracedNotices(n, c); !slices.Equal(got, want) {
			t.Errorf("%s has %q, want %q", n.name, got, want)
		}
	}
	if notices, sources := e3.core.Trace(c.hash); len(sources) > 0 || !notices[0].Inline {
		t.Errorf("a short commit came with %+v, from %+v", notices, sources)
	}
}

// TestTraceOfReplacedNotice: a commit whose notice a newer one has replaced shows that one, and the choice of its pull.
func TestTraceOfReplacedNotice(t *testing.T) {
	w := triangle(1)
	e1, e2, e3 := w.nodes[0], w.nodes[1], w.nodes[2]
	w.clog(w.pair(e2, e3), 0, 100*time.Millisecond)
	var commits []*simCommit
	for range 3 { // the first notice occupies the link, and the third replaces the second
		commits = append(commits, e1.save(zeroID))
		w.run(10 * time.Millisecond)
	}
	w.run(10 * time.Second)
	notices, sources := e3.core.Trace(commits[1].hash)
	newest, _ := e3.core.Trace(commits[2].hash)
	if len(notices) == 0 || notices[0].From != "e2" || notices[0].Checksum != newest[0].Checksum || notices[0].Inline || !notices[0].Later {
		t.Errorf("notices %+v, want those of the next commit: %+v", notices, newest)
	}
	if len(sources) != 2 || sources[0].Node != "e2" || sources[1].Node != "e1" || sources[1].Predicted < 100*sources[0].Predicted {
		t.Errorf("sources %+v, want e2 and the far slower e1", sources)
	}
}

// TestTracesAreBounded: only the newest commits keep their notices.
func TestTracesAreBounded(t *testing.T) {
	w := triangle(1)
	e1 := w.nodes[0]
	commits, _ := w.saveEach(e1, maxTraces+1)
	if got := tracedNotices(e1, commits[0]); len(got) > 0 || len(e1.core.traces.byHash) != maxTraces {
		t.Errorf("%d traces; the oldest has %q", len(e1.core.traces.byHash), got)
	}
	if len(tracedNotices(e1, commits[1])) == 0 {
		t.Error("the oldest commit within the bound has no notices")
	}
}
