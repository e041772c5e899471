package doctor

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

// meshFindings reports a node without neighbors, unless it still has to join them.
func meshFindings(h *cluster.Health) []api.Finding {
	if len(h.Peers)+len(h.Carried) > 0 || !h.Ready || h.JoinError != nil {
		return nil
	}
	return []api.Finding{{Level: api.LevelOK, About: "mesh", Text: "this is the only node; to add one, run  erwik token --data DIR"}}
}

// copyFindings reports a running copy. c may be nil.
func copyFindings(c *api.Copy) []api.Finding {
	if c == nil {
		return nil
	}
	text := "this node waits for the wiki"
	if c.Missing > 0 {
		text = "this node is copying the wiki: " + c.String()
	}
	return []api.Finding{advise(api.LevelNote, "copy", text+"; its exports and backups are incomplete",
		"wait. If nothing moves, make sure that a node with the whole wiki can be reached")}
}

func (n *Node) joinFinding(h *cluster.Health) api.Finding {
	switch {
	case h.JoinError == nil && h.Ready:
		if ready, reason := n.Ready(); !ready && n.Store.Losses().Now().Access {
			return explained(helpDamage, advise(api.LevelNote, "ready", "the node is not ready: "+reason, "follow the advice of the finding about saves"))
		} else if !ready {
			return advise(api.LevelNote, "ready", "the node is not ready: "+reason, "wait a moment")
		}
		return api.Finding{Level: api.LevelOK, About: "ready", Text: "the node is ready"}
	case h.JoinError == nil:
		return advise(api.LevelNote, "ready", "the node is joining", "wait a moment")
	}
	text, level := h.JoinError.Error(), api.LevelAct
	if h.Ready {
		level = api.LevelNote // already a member
	}
	return advise(level, "join", text, joinAdvice(h.JoinError))
}

// addressFindings checks whether other nodes can reach this one.
func (n *Node) addressFindings(ctx context.Context, h *cluster.Health) (all []api.Finding) {
	remote := false
	for _, p := range h.Peers {
		for _, a := range p.Addresses {
			remote = remote || !loopback(a)
		}
	}
	if len(h.Addresses) == 0 {
		level := api.LevelNote
		if len(h.Peers) > 0 {
			level = api.LevelAct
		}
		return []api.Finding{advise(level, "address", "listening on "+h.Listen+"; the address for other nodes is unknown", "the first neighbor reveals it; otherwise start with --advertise HOST:PORT")}
	}
	for _, a := range h.Addresses {
		if remote && loopback(a) {
			all = append(all, advise(api.LevelAct, "address", "other nodes dial "+a+", which works only on this machine", "start with --advertise HOST:PORT, with a host that the other nodes can reach"))
			continue
		}
		if n.Brief {
			continue
		}
		probing, cancel := context.WithTimeout(ctx, probeTime)
		conn, err := n.DialSelf(probing, a)
		cancel()
		if err != nil {
			all = append(all, advise(api.LevelNote, "address", fmt.Sprintf("other nodes dial %s, which does not answer this machine: %s", a, err), "if other nodes cannot reach it either, start with another --advertise HOST:PORT"))
			continue
		}
		conn.Close()
		all = append(all, api.Finding{Level: api.LevelOK, About: "address", Text: "other nodes dial " + a + ", which answers (the check cannot tell which node that is)"})
	}
	return all
}

func loopback(address string) bool {
	host, _, err := net.SplitHostPort(address)
	return err == nil && (host == "localhost" || cluster.Loopback(host))
}

// alarmFinding explains an alarm of the mesh.
func alarmFinding(a cluster.Alarm) api.Finding {
	f := api.Finding{Level: api.LevelAct, About: "alarm " + string(a.Kind), Text: fmt.Sprintf("%s ago, about %s: %s", words.Duration(time.Since(a.At)), a.Node, a.Text)}
	switch a.Kind {
	case mesh.AlarmLostSaves:
		f.Level, f.Do = api.LevelNote, "neighbors send them back, and have finished when this report calls them in sync. "+
			"If you did not restore a backup, check the disk"
	case mesh.AlarmFork:
		f.Do = "its disk was cloned or its key was stolen. Stop it, then run  erwik network ban " + a.Node + " --data DIR"
	case mesh.AlarmTwin:
		f.Do = twinAdvice
	case mesh.AlarmFull:
		f.Do = "the mesh has reached a limit. Remove old nodes:  erwik network forget NODE --data DIR"
	case mesh.AlarmState:
		f.Do = "check the disk: it returned damaged data. The node runs without this part"
	case mesh.AlarmHostile:
		f.Do = "check its machine; this node ignores its messages. If you do not trust it:  erwik network ban " + a.Node + " --data DIR"
	case mesh.AlarmBanned:
		f.Level, f.Do = api.LevelNote, "see  erwik network bans"
	default:
		f.Do = "read the node's log"
	}
	return f
}

// neighborFinding reports the state of another node.
func neighborFinding(p *cluster.PeerHealth, at place, files fileStates) api.NeighborReport {
	r := api.NeighborReport{ID: p.ID.String(), Name: p.Name, Link: p.Link, Addresses: p.Addresses, Reachable: p.State == mesh.StateAlive,
		Lacks: p.Lacks, LacksFor: p.LacksFor, Has: p.Leads, HasFor: p.LeadsFor, AsOf: p.GoneFor, Clock: p.ClockAhead.Seconds(),
		FileState: files.other}
	r.Finding = api.Finding{Level: api.LevelOK, About: "node " + p.Name}
	var failure error
	if p.Link != "up" && p.Link != "slow" && !p.Trouble.At.IsZero() {
		failure = p.Trouble.Err
		r.LastError, r.ErrorAge = p.Trouble.What, time.Since(p.Trouble.At).Seconds()
	}
	switch {
	case p.State == mesh.StateAlive && at == behindSlowLine:
		describeBeyond(&r, p, files.own)
	case p.State == mesh.StateAlive && p.Via == "":
		r.Text = fmt.Sprintf("reachable, link %s, %.1f ms; %s", p.Link, 1000*p.RTT, balance(&r, files.own))
	case p.State == mesh.StateAlive && (p.Link == "up" || p.Link == "slow"):
		r.Level = api.LevelNote
		r.Text = fmt.Sprintf("reachable, link %s, but faster via %s; %s", p.Link, p.Via, balance(&r, files.own))
		r.Do, r.Help = "see  erwik network links", helpLinks
	case p.State == mesh.StateAlive && at == atOtherSite: // it needs no link of its own
		r.LastError, r.ErrorAge = "", 0
		r.Text = "reachable at another site, via " + p.Via
	case p.State == mesh.StateAlive:
		r.Level = api.LevelNote
		r.Text = "reachable only via " + p.Via // what it holds is known to its neighbors only
		r.Do = "saves use the other route. For a direct link: " + dialAdvice(failure)
		r.Help = helpNAT
	default:
		r.Text = fmt.Sprintf("%s for %s; its later saves are unknown", p.State, words.Duration(api.Seconds(p.GoneFor)))
		r.Level, r.Do = api.LevelAct, dialAdvice(failure)+movedAdvice+fmt.Sprintf(". If it will not come back, run  erwik network forget %s --data DIR", p.Name)
		mayAnswer := !errors.Is(failure, cause.ErrOtherKey)
		if p.State == mesh.StateUnreachable && api.Seconds(p.GoneFor) < lagTolerance && mayAnswer {
			r.Level, r.Do = api.LevelNote, "wait a moment"
			if errors.Is(failure, cause.ErrTurnedAway) {
				r.Do = dialAdvice(failure)
			}
		}
	}
	if r.Reachable && p.Link != "up" && p.Link != "slow" && files.other != api.FilesAll { // balance has it for neighbors
		r.Text += "; " + files.other.Describe()
	}
	lags := api.Seconds(max(p.LacksFor, p.LeadsFor)) > lagTolerance
	if r.Reachable && r.Level == api.LevelOK && lags && at == atThisSite {
		r.Level, r.Do = api.LevelNote, "if this does not change, check the network between them:  erwik network links"
		r.Help = helpLinks
	}
	noteStall(&r, p)
	if p.ClockAhead > clockTolerance {
		r.Text += fmt.Sprintf("; its clock is at least %s ahead of this one", words.Duration(p.ClockAhead))
		r.Level = api.LevelAct
		r.Do = strings.TrimPrefix(r.Do+". Set both clocks with NTP, because times in histories are wrong", ". ")
		r.Help = helpClock
	}
	if p.Forked {
		r.Level = api.LevelAct
		r.Text += "; its log has forked"
		r.Do = strings.TrimPrefix(r.Do+". Its disk was cloned or its key was stolen. Stop it, then run  erwik network ban "+p.Name+" --data DIR", ". ")
		r.Help = "/-/help/troubleshooting#a-key-has-leaked"
	}
	return r
}

// fileStates are those of this node and of another.
type fileStates struct{ own, other api.FileState }

func filesOf(other storage.NodeID, nodes []api.Node) fileStates {
	states := fileStates{own: api.OwnFileState(nodes), other: api.FilesUnknown}
	for _, node := range nodes {
		if node.ID == other.String() {
			states.other = node.FileState
		}
	}
	return states
}

// balance describes what this node and a reachable one are missing. own is the state of this node's files.
func balance(r *api.NeighborReport, own api.FileState) string {
	if r.Lacks == 0 && r.Has == 0 {
		return api.DescribeEqualPages(own, r.FileState)
	}
	text := fmt.Sprintf("it misses %s (for %s), this node misses %d", words.Count(r.Lacks, "commit"), words.Duration(api.Seconds(r.LacksFor)), r.Has)
	if r.FileState != api.FilesAll {
		text += "; " + r.FileState.Describe()
	}
	return text
}
