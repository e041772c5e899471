package meshevents

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/storage/format"
)

// Line returns an event as one line: its type, the start of its checksum, and what it is about.
func Line(eventType, checksum, about string) string {
	return fmt.Sprintf("%-13s  checksum %.8s  %s", eventType, checksum, about)
}

// ExclusionList returns the names of excluded nodes as a phrase.
func ExclusionList(names []string) string {
	return "exclusion list [" + strings.Join(names, ", ") + "]"
}

// Describer puts the events of one node into words. It asks that node for what an event does not say.
type Describer struct {
	Node *apiclient.Client

	names map[string]string // by ID
}

// Describe returns the lines for an event in JSON. Those of a commit list the notices that the node has sent and received so far.
func (d *Describer) Describe(ctx context.Context, data string) []string {
	lines := []string{describeOther(data)}
	var e events.Event
	if json.Unmarshal([]byte(data), &e) == nil {
		lines = d.describeEvent(ctx, &e)
	}
	return api.Map(lines, withoutControls)
}

func (d *Describer) describeEvent(ctx context.Context, e *events.Event) []string {
	line := func(about string) []string {
		return []string{Line(e.Type.String(), fmt.Sprintf("%x", e.Checksum()), about)}
	}
	switch e.Type {
	case events.TypeNewNeighbor:
		d.names = nil // it may have a new name, or that of another node
		return line(d.name(ctx, e.Neighbor.ID))
	case events.TypeDeadNeighbor:
		return line(d.name(ctx, e.Dead.Node))
	}
	return append(line(e.Commit.Page+", saved on "+d.name(ctx, e.Origin)), d.notices(ctx, e)...)
}

// notices returns a line for each notice of a commit. If the node has no story of it, the line has the list in the event.
func (d *Describer) notices(ctx context.Context, e *events.Event) (lines []string) {
	story, _, _ := apiclient.Get[api.Story](ctx, d.Node, "commits/"+e.Commit.Hash.String(), nil) // without it, the event is still worth a line
	for _, n := range story.Notices {
		line := fmt.Sprintf("  notice %s → %s, %s", n.From, n.To, ExclusionList(n.Exclude))
		if n.Discarded {
			line += ", late and discarded"
		}
		lines = append(lines, line)
	}
	if len(lines) > 0 || len(e.Exclude) == 0 {
		return lines
	}
	names := api.Map(e.Exclude, func(id format.NodeID) string { return d.name(ctx, id) })
	slices.Sort(names)
	return []string{"  " + ExclusionList(names)}
}

// name returns the name of a node, or the start of its ID if the node does not list it.
func (d *Describer) name(ctx context.Context, id format.NodeID) string {
	if name, found := d.names[id.String()]; found {
		return name
	}
	nodes, _, _ := apiclient.Get[[]api.Node](ctx, d.Node, "network/nodes", nil) // not every reader may list them
	d.names = map[string]string{id.String(): id.Short()}
	for _, n := range nodes {
		d.names[n.ID] = n.Name
	}
	return d.names[id.String()]
}

// describeOther returns the line of an event that does not concern the mesh, such as that of a service.
func describeOther(data string) string {
	var e struct {
		Type string          `json:"type"`
		Args json.RawMessage `json:"args"`
	}
	if json.Unmarshal([]byte(data), &e) != nil {
		return data
	}
	return fmt.Sprintf("%-13s  %s", e.Type, e.Args)
}

// withoutControls keeps a name from beginning a line of its own.
func withoutControls(line string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return unicode.ReplacementChar
		}
		return r
	}, line)
}
