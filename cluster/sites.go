package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// Only the end of a line knows what waits for it. The other nodes of its site ask it.

const (
	// protoLines has no request. Its response is the JSON of the lines that end at the node.
	protoLines     = "erwik-lines"
	linesTime      = time.Second // for all questions of one view
	maxLinesAnswer = 256 << 10   // bytes
)

// stateSite tells all nodes where this one stands, unless site is empty.
func stateSite(core *mesh.Core, now mesh.Time, site string) error {
	if site == "" {
		return nil
	}
	if err := api.CheckSiteName(site); err != nil {
		return fmt.Errorf("site %q: %w", site, err)
	}
	return core.Set(now, replicated.KindSite, "", []byte(site))
}

// Sites returns the sites, and the lines between them. It sends nothing over a line.
func (t Topology) Sites(ctx context.Context) api.Sites {
	ctx, cancel := context.WithTimeout(ctx, linesTime)
	defer cancel()
	n := t.node
	view := n.ownSites()
	for _, end := range readCore(n, (*mesh.Core).Nodes) {
		isEnd := slices.ContainsFunc(view.Lines, func(l api.Line) bool { return l.From == end.Name })
		if !isEnd || end.ID == n.self || view.Beyond(end.Name) {
			continue
		}
		if path := n.pathTo(end.ID); path.Distant || path.Cost >= routing.Slow {
			continue
		}
		told, err := n.askLines(ctx, end.ID)
		if err != nil {
			n.log.Debug("ask for lines", "node", end.Name, "err", err)
			continue
		}
		for _, line := range told {
			i := slices.IndexFunc(view.Lines, func(l api.Line) bool { return l.From == end.Name && l.To == line.To })
			if i >= 0 && line.From == end.Name {
				view.Lines[i] = line
			}
		}
	}
	return view
}

// ownSites is what this node knows without asking.
func (n *Node) ownSites() api.Sites {
	view := readCore(n, (*mesh.Core).Sites)
	for _, neighbor := range readCore(n, (*mesh.Core).Neighbors) {
		i := slices.IndexFunc(view.Lines, func(l api.Line) bool { return l.To == neighbor.Name && l.In != nil })
		if i >= 0 {
			n.files.Describe(&view.Lines[i], neighbor.ID, len(view.Sites) == 2)
		}
	}
	return view
}

func (n *Node) askLines(ctx context.Context, end storage.NodeID) (lines []api.Line, err error) {
	conn, err := n.OpenFastStream(ctx, end, protoLines)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	err = json.NewDecoder(io.LimitReader(conn, maxLinesAnswer)).Decode(&lines)
	return lines, err
}

func (n *Node) serveLines(_ storage.NodeID, conn net.Conn) {
	defer conn.Close()
	own := slices.DeleteFunc(n.ownSites().Lines, func(l api.Line) bool { return l.In == nil })
	conn.SetWriteDeadline(time.Now().Add(linesTime))
	json.NewEncoder(conn).Encode(own) // the other node notices a failure
}
