// Package doctor finds the problems of a running node and its mesh, and says what to do about each.
// A report is OK exactly if none of its findings needs the operator.
package doctor

import (
	"context"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/cluster/quorum"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/gitmain"
	"github.com/erwik/erwik/wiki/server"
)

// Node is what a diagnosis looks at.
type Node struct {
	Store   *storage.Store
	Member  *cluster.Node
	Quorum  *quorum.Quorum
	Main    *gitmain.Main
	Git     server.GitStatus
	Folders []folder.Status
	DataDir string
	Version string
	// Supported lists the capabilities of this binary, and Lacking the members without one, or not heard from.
	Supported []string
	Lacking   func(capability string) (lacking, unheard []string, err error)
	// NameOf returns a name that no other node has.
	NameOf func(storage.NodeID) string
	// ClockAhead returns a measured difference of clocks, about which Features has the findings.
	ClockAhead func(storage.NodeID) (ahead time.Duration, known bool)
	// ForgetWarning says what a node leaves undone if it is forgotten, or nothing.
	ForgetWarning func(storage.NodeID) string
	// DialSelf connects to an address that the node advertises.
	DialSelf func(ctx context.Context, address string) (net.Conn, error)
	// Features are the findings of all other parts about themselves.
	Features []api.Finding
}

const (
	// probeTime bounds the attempt to reach an address.
	probeTime = 2 * time.Second
	// clockTolerance is the clock difference that doctor ignores. Commit times are
	// whole seconds.
	clockTolerance = 5 * time.Second
	// lagTolerance is how long a reachable node may miss commits.
	lagTolerance = time.Minute
	// diskTight is the share of the disk that should be free.
	diskTight = 10
)

// Diagnose examines the node. It dials the node's own addresses, and changes nothing.
func (n *Node) Diagnose(ctx context.Context) *api.Report {
	h := n.Member.Health()
	sites := n.Member.Topology().Sites(ctx)
	allowForLines(&h, sites)
	r := &api.Report{Node: n.Store.Node().String(), Name: n.Store.Name(), Version: n.Version, OK: true, Neighbors: []api.NeighborReport{}}
	r.Findings = append(r.Findings, n.joinFinding(&h), n.diskFinding())
	r.Findings = append(r.Findings, n.storeFindings()...)
	r.Findings = append(r.Findings, n.addressFindings(ctx, &h)...)
	for _, a := range h.Alarms {
		if a.Kind != mesh.AlarmVersion { // the report about that node has it, as long as it holds
			r.Findings = append(r.Findings, alarmFinding(a))
		}
	}
	if !h.Refused.At.IsZero() && time.Since(h.Refused.At) < time.Hour {
		r.Findings = append(r.Findings, advise(api.LevelNote, "joins", fmt.Sprintf("refused a join from %s, %s ago: %s", h.Refused.With, words.Duration(time.Since(h.Refused.At)), h.Refused.What),
			"if it was your node, create a join token here: erwik token --data DIR"))
	}
	r.Findings = append(r.Findings, meshFindings(&h)...)
	r.Findings = append(r.Findings, copyFindings(n.Member.Copying())...)
	r.Findings = append(r.Findings, siteFindings(sites, n.olderNodes())...)
	r.Findings = append(r.Findings, stallFindings(&h)...)
	r.Findings = append(r.Findings, n.folderFindings()...)
	r.Findings = append(r.Findings, n.gitFindings(h.Peers)...)
	r.Findings = append(r.Findings, voterFindings(sites, n.Git.Leader)...)
	r.Findings = append(r.Findings, n.capabilityFindings()...)
	r.Findings = append(r.Findings, BinaryFindings()...)
	r.Findings = append(r.Findings, n.Features...)
	for i := range h.Peers {
		report := n.neighborReport(&h.Peers[i], placeOf(h.Peers[i].Name, sites))
		noteReplaced(&report, n.successorOf(&h.Peers[i], &h))
		if strings.Contains(report.Do, "network forget") {
			if warning := n.ForgetWarning(h.Peers[i].ID); warning != "" {
				report.Do += " ; " + warning
			}
		}
		r.Neighbors = append(r.Neighbors, report)
	}
	for _, node := range h.Carried {
		r.Neighbors = append(r.Neighbors, carriedReport(node, time.Now()))
	}
	for _, f := range r.Findings {
		r.OK = r.OK && f.Level != api.LevelAct
	}
	for _, f := range r.Neighbors {
		r.OK = r.OK && f.Level != api.LevelAct
	}
	return r
}

// neighborReport prefers a measured clock to the estimate from the node's last save, which may be outdated.
func (n *Node) neighborReport(p *cluster.PeerHealth, at place) api.NeighborReport {
	ahead, measured := n.ClockAhead(p.ID)
	if !measured {
		return neighborFinding(p, at)
	}
	p.ClockAhead = 0
	r := neighborFinding(p, at)
	r.Clock, r.ClockBehind = max(0, ahead).Seconds(), max(0, -ahead).Seconds()
	return r
}

func advise(level, about, text, do string) api.Finding {
	return api.Finding{Level: level, About: about, Text: text, Do: do}
}
