package lab

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/cmd/erwik/meshevents"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

// labSave is the way of one save through the mesh. Its times are in milliseconds since the first node has stored it.
type labSave struct {
	Page    string             `json:"page"`
	Commit  storage.Hash       `json:"commit"`
	Saved   time.Time          `json:"saved"`
	Nodes   []labArrival       `json:"nodes"`
	Notices []api.CommitNotice `json:"notices,omitempty"` // as their receivers report them, the earliest first
	Events  []labEvent         `json:"events,omitempty"`  // of the start; only with the first save
	Routes  []api.Route        `json:"routes,omitempty"`  // of the first node; only with the first save
}

// labArrival is the arrival of a save at one node.
type labArrival struct {
	Node       string           `json:"node"`
	HeardFrom  string           `json:"heard_from,omitempty"`
	PulledFrom string           `json:"pulled_from,omitempty"`
	After      float64          `json:"ms"`
	Inline     bool             `json:"inline,omitempty"` // it came inside a notice, so nothing had to be pulled
	Sources    []api.PullSource `json:"sources,omitempty"`
}

// add notes what a node other than the first one knows of the save.
func (s *labSave) add(story api.Story, origin time.Time) {
	hop := story.Hops[0]
	arrival := labArrival{Node: hop.Node, HeardFrom: hop.HeardFrom, PulledFrom: hop.PulledFrom, After: millis(hop.At.Sub(origin)), Sources: story.Sources}
	for _, n := range story.Notices {
		if n.To != hop.Node {
			continue
		}
		if n.Inline && !n.Discarded && n.From == hop.PulledFrom {
			arrival.Inline = true
		}
		n.After = millis(hop.At.Add(duration(n.After)).Sub(origin))
		s.Notices = append(s.Notices, n)
	}
	s.Nodes = append(s.Nodes, arrival)
	slices.SortStableFunc(s.Notices, func(a, b api.CommitNotice) int { return cmp.Compare(a.After, b.After) })
}

func millis(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

func duration(ms float64) time.Duration { return time.Duration(ms * float64(time.Millisecond)) }

// step is a line about what has happened at one node.
type step struct {
	node  string
	after float64
	text  string
}

func (s step) String() string { return fmt.Sprintf("  %s  %7.1f ms  %s", s.node, s.after, s.text) }

// steps returns each notice and each arrival of a save, in the order of time. names are those of all nodes.
func (s *labSave) steps(names []string) (steps []step) {
	for _, n := range s.Notices {
		text := fmt.Sprintf("notice from %s: commit, checksum %.8s, %s", n.From, n.Checksum, meshevents.ExclusionList(n.Exclude))
		open := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(n.Exclude, name) })
		if len(open) > 0 {
			text += ", which leaves " + words.List(open) + " to " + n.To
		}
		steps = append(steps, step{n.To, n.After, text})
		if n.Later {
			steps = append(steps, step{n.To, n.After, "that notice is of a later commit, hence its checksum; it covers this one too"})
		}
		if n.Discarded {
			steps = append(steps, step{n.To, n.After, "discarded that late notice, because it already had the commit"})
		}
	}
	for _, a := range s.Nodes {
		steps = append(steps, step{a.Node, a.After, a.way() + a.choice()})
	}
	return byTime(steps)
}

func byTime(steps []step) []step {
	slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare(a.after, b.after) })
	return steps
}

// way says how the save came to the node.
func (a labArrival) way() string {
	way := fmt.Sprintf("notified by %s, pulled from %s", words.OrDash(a.HeardFrom), words.OrDash(a.PulledFrom))
	if a.Inline {
		way += " (inside the notice)"
	}
	return way
}

// choice compares the source of the pull with the other neighbors that had the commit.
func (a labArrival) choice() string {
	switch len(a.Sources) {
	case 0:
		return ""
	case 1:
		return ", the only neighbor known to have it"
	}
	times := api.Map(a.Sources, func(s api.PullSource) string { return s.Node + " " + shownTime(s.Predicted) })
	predicted := " (predicted: " + strings.Join(times, ", ") + ")"
	if a.Sources[0].Predicted > a.Sources[1].Predicted { // it is at the own site, or the other one has not announced the commit
		return predicted
	}
	return ", the fastest" + predicted
}
