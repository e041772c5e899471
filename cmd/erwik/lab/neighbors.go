package lab

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/erwik/erwik/cmd/erwik/meshevents"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

// labEvent is a new_neighbor or a dead_neighbor, as one node has reported it.
type labEvent struct {
	Type     string `json:"type"`
	Checksum string `json:"checksum"`
	Node     string `json:"node"` // that is new or dead
	SeenBy   string `json:"seen_by"`
}

func (e labEvent) String() string {
	what := "has joined"
	if e.Type == events.TypeDeadNeighbor.String() {
		what = "cannot be reached"
	}
	return meshevents.Line(e.Type, e.Checksum, fmt.Sprintf("%s reports that %s %s", e.SeenBy, e.Node, what))
}

// watchNeighbors subscribes to the events of one type at a node, as any client can. The channel has room for one event of
// each node, and is closed when the subscription ends. stop ends it.
func (l *lab) watchNeighbors(ctx context.Context, name string, want events.Type) (seen <-chan labEvent, stop func() error, err error) {
	n := l.get(name)
	if n == nil {
		return nil, nil, fmt.Errorf("watch %s: not running", name)
	}
	reader := task.NewGroup(ctx)
	stream, err := meshevents.Open(reader.Context(), &apiclient.Client{URL: "http://" + l.address(name)}, "")
	if err != nil {
		reader.Close()
		return nil, nil, fmt.Errorf("watch %s: %w", name, err)
	}
	found := make(chan labEvent, maxLabNodes)
	read := func(ctx context.Context) {
		defer close(found)
		defer stream.Close()
		for data, err := stream.Next(); err == nil; data, err = stream.Next() {
			var e events.Event
			if json.Unmarshal([]byte(data), &e) != nil || e.Type != want {
				continue
			}
			select {
			case found <- labEvent{Type: want.String(), Checksum: fmt.Sprintf("%x", e.Checksum()), Node: n.subjectOf(&e), SeenBy: name}:
			case <-ctx.Done():
				return
			}
		}
	}
	if !reader.Go(read) { // ctx has ended, and with it the stream
		close(found)
	}
	return found, reader.Close, nil
}

// subjectOf returns the name of the node that is new or dead.
func (n *labNode) subjectOf(e *events.Event) string {
	if e.Type == events.TypeNewNeighbor {
		return e.Neighbor.Name
	}
	return n.nameOf(e.Dead.Node)
}

func (n *labNode) nameOf(id storage.NodeID) string {
	for _, other := range n.Member().Topology().Nodes() {
		if other.ID == id.String() {
			return other.Name
		}
	}
	return id.Short()
}

// reaches reports whether the node has a path to another one. A node that was killed is nil.
func (n *labNode) reaches(name string) bool {
	return n != nil && slices.ContainsFunc(n.Member().Topology().Routes(), func(r api.Route) bool { return r.To == name && len(r.Path) > 0 })
}

// deathPatience bounds the wait for dead_neighbor. The news may have to cross a slow link, and then 3 s must pass.
const deathPatience = 20 * time.Second

// killAndShow kills a node. It then prints the state of the lab, and how the first other node that had a path to it takes that.
func (l *lab) killAndShow(ctx context.Context, w io.Writer, name string) error {
	others := l.running()
	first := slices.IndexFunc(others, func(other string) bool { return l.get(other).reaches(name) })
	if first < 0 {
		if err := l.kill(name); err != nil {
			return err
		}
		l.list(w)
		return nil
	}
	observer := others[first]
	ctx, cancel := context.WithTimeout(ctx, deathPatience)
	defer cancel()
	deaths, stop, err := l.watchNeighbors(ctx, observer, events.TypeDeadNeighbor)
	if err != nil {
		return err
	}
	defer stop()
	if err := l.kill(name); err != nil {
		return err
	}
	l.list(w)
	fmt.Fprintf(w, "\nwaiting until %s finds no path to %s …\n", observer, name)
	if !showUntil(w, deaths, name) {
		fmt.Fprintf(w, "%s has not reported dead_neighbor yet; behind a slow link, that takes a minute or more\n", observer)
	}
	l.printRoutes(w, observer)
	return nil
}

// showUntil prints events until there is one about a node. It reports whether that came.
func showUntil(w io.Writer, seen <-chan labEvent, name string) bool {
	for e := range seen {
		fmt.Fprintln(w, e)
		if e.Node == name {
			return true
		}
	}
	return false
}
