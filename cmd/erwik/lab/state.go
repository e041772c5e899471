package lab

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

// list prints all nodes and changed wires.
func (l *lab) list(w io.Writer) {
	now := l.facts()
	for _, n := range now.Nodes {
		state := ""
		if !n.Running {
			state = "  (killed)"
		}
		fmt.Fprintf(w, "%s  %s%s\n", n.Name, n.URL, state)
	}
	for _, link := range now.Links {
		fmt.Fprintf(w, "%s  %s\n", link.Link, link.describe())
	}
}

// State is the state of a lab: its nodes, and the links that are cut, throttled or delayed.
type State struct {
	Nodes []NodeState `json:"nodes"`
	Links []LinkState `json:"links"`
}

// NodeState is a node of a [State].
type NodeState struct {
	Name    string `json:"name"`
	URL     string `json:"url"`
	Running bool   `json:"running"`
}

// LinkState is a link of a [State].
type LinkState struct {
	Link           string  `json:"link"`
	Cut            bool    `json:"cut"`
	BytesPerSecond int64   `json:"bytes_per_s"` // 0 means not throttled
	Delay          float64 `json:"delay_ms"`    // the added round trip
}

func (s LinkState) describe() string {
	if s.Cut {
		return "cut"
	}
	var parts []string
	if s.BytesPerSecond > 0 {
		parts = append(parts, shownRate(s.BytesPerSecond))
	}
	if s.Delay > 0 {
		parts = append(parts, fmt.Sprintf("round trip %g ms", s.Delay))
	}
	return strings.Join(parts, ", ")
}

func (l *lab) facts() State {
	now := State{Nodes: []NodeState{}, Links: []LinkState{}}
	for _, name := range l.names {
		l.mu.Lock()
		home, running := l.home[name], l.nodes[name] != nil
		l.mu.Unlock()
		now.Nodes = append(now.Nodes, NodeState{name, "http://" + home, running})
	}
	for link, wire := range l.wires {
		delay := float64(wire.roundTrip.Microseconds()) / 1000
		if rate, cut := wire.speed(), wire.isCut(); cut || rate > 0 || delay > 0 {
			now.Links = append(now.Links, LinkState{link, cut, rate, delay})
		}
	}
	slices.SortFunc(now.Links, func(a, b LinkState) int { return strings.Compare(a.Link, b.Link) })
	return now
}

func shownRate(bytes int64) string {
	bits := float64(bytes * 8)
	switch {
	case bits >= 1e6:
		return fmt.Sprintf("%g Mbit/s", bits/1e6)
	case bits >= 1e3:
		return fmt.Sprintf("%g kbit/s", bits/1e3)
	}
	return fmt.Sprintf("%g bit/s", bits)
}
