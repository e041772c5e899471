// Package doctor finds the problems of a running node and its mesh, and says what to do about each.
// A report is OK exactly if none of its findings needs the operator.
package doctor

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/cluster/quorum"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/internal/lib/task"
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
	// Backup is the file of the scheduled backup to repair from, or "".
	Backup string
	// NameOf returns a name that no other node has.
	NameOf func(storage.NodeID) string
	// ClockAhead returns a measured difference of clocks, about which another part has the findings.
	ClockAhead func(storage.NodeID) (ahead time.Duration, known bool)
	// ForgetWarning says what a node leaves undone if it is forgotten, or nothing.
	ForgetWarning func(storage.NodeID) string
	// DialSelf connects to an address that the node advertises.
	DialSelf func(ctx context.Context, address string) (net.Conn, error)
	// Ready is what /-/readyz answers.
	Ready func() (ready bool, reason string)
	// Brief leaves out the costly checks, for the metrics. None of those may need the operator.
	Brief bool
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

// Diagnosis is the one list of findings: doctor prints its report, and the metrics have its counts.
type Diagnosis struct {
	Report api.Report
	// Problems counts the findings that need the operator, for each part that was asked.
	Problems map[string]int
}

// Add takes the findings of a part.
func (d *Diagnosis) Add(part string, findings ...api.Finding) {
	for _, f := range findings {
		d.Report.Findings = append(d.Report.Findings, withHelp(part, f))
	}
	d.count(part, findings)
}

func (d *Diagnosis) count(part string, findings []api.Finding) {
	problems := d.Problems[part]
	for _, f := range findings {
		if f.Level == api.LevelAct {
			problems++
			d.Report.OK = false
		}
	}
	d.Problems[part] = problems
}

// Diagnose examines the store, the mesh, the folders and git, and changes nothing.
func (n *Node) Diagnose(ctx context.Context) *Diagnosis {
	h := n.Member.Health()
	sites := n.Member.Topology().Sites(ctx)
	allowForLines(&h, sites)
	if h.FilesStalled >= lagTolerance && n.namesMissingFiles() {
		h.FilesStalled = 0 // one finding is enough
	}
	d := &Diagnosis{Problems: map[string]int{}}
	d.Report = api.Report{Node: n.Store.Node().String(), Name: n.Store.Name(), Version: n.Version, OK: true, Neighbors: []api.NeighborReport{}}
	for _, s := range n.Folders {
		d.Report.FolderConflicts += s.Conflicts
	}
	nodes := n.Member.Topology().Nodes()
	d.Report.Copies = api.CountCopies(nodes)
	d.Add("mesh", n.joinFinding(&h))
	d.Add("store", explained("/-/help/storage#a-full-disk", n.diskFinding()))
	d.Add("store", n.storeFindings()...)
	d.Add("mesh", n.addressFindings(ctx, &h)...)
	for _, a := range h.Alarms {
		if a.Kind != mesh.AlarmVersion && a.Kind != mesh.AlarmDead { // another finding has it, as long as it holds
			d.Add("mesh", alarmFinding(a))
		}
	}
	if !h.Refused.At.IsZero() && time.Since(h.Refused.At) < time.Hour {
		d.Add("mesh", refusedJoinFinding(h.Refused))
	}
	d.Add("mesh", slices.Concat(meshFindings(&h), copyFindings(n.Member.Copying()), siteFindings(sites), stallFindings(&h))...)
	d.Add("folders", n.folderFindings()...)
	d.Add("git", n.gitFindings(h.Peers, sites)...)
	d.Add("git", voterFindings(sites, n.Git.Leader)...)
	d.Add("mesh", n.outdatedFindings()...)
	if !n.Brief {
		d.Add("git", n.omittedFindings()...)
		d.Add("mesh", revokedTextFindings(n.Store, time.Now())...)
		d.Add("binary", BinaryFindings()...)
	}
	for _, p := range h.Peers {
		report := n.neighborReport(&p, placeOf(p.Name, sites), filesOf(p.ID, nodes))
		noteReplaced(&report, n.successorOf(&p, &h))
		if mayBeLost := !report.Reachable && report.Level == api.LevelAct; mayBeLost {
			if warning := n.ForgetWarning(p.ID); warning != "" {
				report.Do += "  but " + warning // two spaces end a command
			}
		}
		report.Finding = withHelp("neighbors", report.Finding)
		d.Report.Neighbors = append(d.Report.Neighbors, report)
	}
	for _, node := range h.Carried {
		report := carriedReport(node, time.Now())
		report.Finding = withHelp("carrying", report.Finding)
		d.Report.Neighbors = append(d.Report.Neighbors, report)
	}
	d.count("neighbors", api.Map(d.Report.Neighbors, func(r api.NeighborReport) api.Finding { return r.Finding }))
	return d
}

// FailureFinding reports background work that keeps failing.
func FailureFinding(f task.Failure) api.Finding {
	text := fmt.Sprintf("%q has failed %d times in a row, for %s: %v", f.What, f.Count, words.Duration(time.Since(f.Since)), f.Last)
	return advise(api.LevelAct, "background", text, "mend what the error names, and see the node's log; the work is tried again")
}

// neighborReport prefers a measured clock to the estimate from the node's last save, which may be outdated.
func (n *Node) neighborReport(p *cluster.PeerHealth, at place, files fileStates) api.NeighborReport {
	ahead, measured := n.ClockAhead(p.ID)
	if !measured {
		return neighborFinding(p, at, files)
	}
	p.ClockAhead = 0
	r := neighborFinding(p, at, files)
	r.Clock, r.ClockBehind = max(0, ahead).Seconds(), max(0, -ahead).Seconds()
	return r
}

func advise(level, about, text, do string) api.Finding {
	return api.Finding{Level: level, About: about, Text: text, Do: do}
}

// refusedJoinFinding describes the last join that this node has refused.
func refusedJoinFinding(refused cluster.Incident) api.Finding {
	advice := "if it was your node, create a join token here: erwik token --data DIR"
	if errors.Is(refused.Err, cause.ErrLacksCapability) {
		advice = "see  erwik help upgrading.md"
	}
	ago := words.Duration(time.Since(refused.At))
	return advise(api.LevelNote, "joins", fmt.Sprintf("refused a join from %s, %s ago: %s", refused.With, ago, refused.What), advice)
}
