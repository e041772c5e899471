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
		if link.Cut {
			fmt.Fprintf(w, "%s  cut\n", link.Link)
		} else {
			fmt.Fprintf(w, "%s  %s\n", link.Link, shownRate(link.BytesPerSecond))
		}
	}
}

// State is the state of a lab: its nodes, and the links that are cut or slow.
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
	Link           string `json:"link"`
	Cut            bool   `json:"cut"`
	BytesPerSecond int64  `json:"bytes_per_s"` // 0 means not throttled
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
		if rate, cut := wire.speed(), wire.isCut(); cut || rate > 0 {
			now.Links = append(now.Links, LinkState{link, cut, rate})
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
