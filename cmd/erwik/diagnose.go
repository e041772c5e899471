package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"syscall"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/storage"
)

// Levels of a finding.
const (
	levelOK   = "ok"   // all is well
	levelNote = "note" // good to know
	levelAct  = "act"  // the operator must act
)

// finding is one result of doctor.
type finding struct {
	Level string `json:"level"`
	About string `json:"about"` // such as disk, saves, address, node e3
	Text  string `json:"text"`
	Do    string `json:"do,omitempty"`
}

// neighborReport is the result for another node.
type neighborReport struct {
	finding
	ID        string   `json:"id"`
	Name      string   `json:"name"`
	Reachable bool     `json:"reachable"`
	Link      string   `json:"link"`
	Addresses []string `json:"addresses"`
	// Lacks is the highest number of commits that the node may miss. Has is the
	// lowest number that this node misses. AsOf is the age of these numbers in
	// seconds.
	Lacks     uint64  `json:"lacks_commits"`
	LacksFor  float64 `json:"lacks_s"`
	Has       uint64  `json:"has_commits"`
	HasFor    float64 `json:"has_s"`
	AsOf      float64 `json:"as_of_s"`
	LastError string  `json:"last_error,omitempty"`
	ErrorAge  float64 `json:"last_error_s,omitempty"`
	Clock     float64 `json:"clock_ahead_s"` // seconds, at least; 0 means not ahead
}

// report is the answer of doctor.
type report struct {
	Node      string           `json:"node"`
	Name      string           `json:"name"`
	Version   string           `json:"version"`
	OK        bool             `json:"ok"` // nothing has level ACT
	Findings  []finding        `json:"findings"`
	Neighbors []neighborReport `json:"neighbors"`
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

// diagnose answers doctor.
func (n *node) diagnose(ctx context.Context) (any, error) {
	h := n.member.Health()
	r := &report{Node: n.store.Node().String(), Name: n.store.Name(), Version: programVersion(), OK: true, Neighbors: []neighborReport{}}
	r.Findings = append(r.Findings, n.joinFinding(&h), n.diskFinding())
	r.Findings = append(r.Findings, n.storeFindings()...)
	r.Findings = append(r.Findings, addressFindings(ctx, &h)...)
	for _, a := range h.Alarms {
		if a.Kind != mesh.AlarmVersion { // the report about that node has it, as long as it holds
			r.Findings = append(r.Findings, alarmFinding(a))
		}
	}
	if !h.Refused.At.IsZero() && time.Since(h.Refused.At) < time.Hour {
		r.Findings = append(r.Findings, finding{levelNote, "joins", fmt.Sprintf("refused a join from %s, %s ago: %s", h.Refused.With, ago(time.Since(h.Refused.At)), h.Refused.What),
			"if it was your node, create a join token here: erwik token"})
	}
	r.Findings = append(r.Findings, meshFindings(&h)...)
	r.Findings = append(r.Findings, stallFindings(&h)...)
	r.Findings = append(r.Findings, n.folderFindings()...)
	r.Findings = append(r.Findings, n.gitFindings()...)
	if !n.certEnds.IsZero() && time.Until(n.certEnds) < 14*24*time.Hour {
		r.Findings = append(r.Findings, finding{levelAct, "certificate", "the HTTPS certificate expires " + n.certEnds.UTC().Format(time.RFC3339), "renew it and restart the node"})
	}
	for i := range h.Peers {
		r.Neighbors = append(r.Neighbors, neighborFinding(&h.Peers[i]))
	}
	for _, f := range r.Findings {
		r.OK = r.OK && f.Level != levelAct
	}
	for _, f := range r.Neighbors {
		r.OK = r.OK && f.Level != levelAct
	}
	return r, nil
}

// meshFindings reports a node without neighbors, unless it still has to join them.
func meshFindings(h *cluster.Health) []finding {
	if len(h.Peers) > 0 || !h.Ready || h.JoinError != nil {
		return nil
	}
	return []finding{{Level: levelOK, About: "mesh", Text: "this is the only node; to add one, run  erwik token"}}
}

func (n *node) joinFinding(h *cluster.Health) finding {
	switch {
	case h.JoinError == nil && h.Ready:
		return finding{Level: levelOK, About: "ready", Text: "the node is ready"}
	case h.JoinError == nil:
		return finding{levelNote, "ready", "the node is joining", "wait a moment"}
	}
	text, level := h.JoinError.Error(), levelAct
	if h.Ready {
		level = levelNote // already a member
	}
	return finding{level, "join", text, joinAdvice(h.JoinError)}
}

// joinAdvice returns the solution for a failing join.
func joinAdvice(err error) string {
	if errors.Is(err, cluster.ErrVersion) {
		return upgradeAdvice
	}
	if strings.Contains(err.Error(), "is banned") {
		return "export the pages with  erwik export,  then join again with a new data directory"
	}
	if strings.Contains(err.Error(), "refused: ") {
		return "the other node refuses this one. Run  erwik token --data DIR  there, and start this node with that --token"
	}
	return dialAdvice(err.Error(), err)
}

func (n *node) diskFinding() finding {
	d := n.store.Disk()
	text := fmt.Sprintf("%s of %s free; below %s saves are refused", size(d.Free), size(d.Size), size(d.Reserve))
	switch {
	case d.Size == 0:
		return finding{Level: levelNote, About: "disk", Text: "free space is unknown"}
	case n.store.DiskFull():
		return finding{levelAct, "disk", "disk full: saves are refused, reading works; " + text, "free some space; then saves work again"}
	case d.Free < d.Size/diskTight && d.Free < 4*d.Reserve:
		return finding{levelAct, "disk", text, "free some space, or saves will be refused"}
	}
	return finding{Level: levelOK, About: "disk", Text: text}
}

func (n *node) storeFindings() []finding {
	s := n.store.Stats()
	all := []finding{{Level: levelOK, About: "pages", Text: strings.Join([]string{several(s.Pages, "page"), several(s.Files, "file"), several(s.Commits, "commit")}, ", ")}}
	if err := n.store.Failed(); err != nil {
		all = append(all, finding{levelAct, "saves", "saves are refused, because a write failed: " + err.Error(), "check the disk, then restart the node"})
	}
	if s.Regressed {
		all = append(all, finding{levelAct, "saves", "acknowledged saves are missing; neighbors send them back",
			"check the disk; keep the other nodes running until this note disappears"})
	}
	all = append(all, damageFindings(n.store.Damage())...)
	if last, _ := n.store.Scrubbed(); !last.Ended.IsZero() {
		all = append(all, finding{Level: levelOK, About: "scrub", Text: fmt.Sprintf("last check of all data %s ago: %s, %s, %d damaged",
			ago(time.Since(last.Ended)), several(last.Commits, "commit"), size(last.Bytes), last.Found)})
	}
	if s.Pending > 0 {
		all = append(all, finding{Level: levelNote, About: "saves", Text: "parents are missing, and are being fetched: " + several(s.Pending, "commit")})
	}
	if s.Incomplete > 0 {
		all = append(all, finding{levelNote, "files", fmt.Sprintf("incomplete: %s", several(s.Incomplete, "file revision")),
			"wait; if files stay incomplete, start the nodes that have them"})
	}
	return all
}

// damageFindings reports damage of the database.
func damageFindings(d storage.Damage) (all []finding) {
	if d.What != "" {
		all = append(all, finding{levelNote, "disk", "a database file is damaged: " + d.What,
			"check the disk; the node restarts and repairs the file"})
	}
	if d.Repaired {
		all = append(all, finding{levelNote, "disk", "the database was damaged and repaired at the last start; the damaged copy is in " + d.Kept,
			"check the disk. Delete the copy once this node has the same digest as a neighbor"})
	}
	if d.Detached > 0 {
		all = append(all, finding{levelNote, "saves", "earlier commits were damaged, and neighbors send them back; affected: " + several(d.Detached, "commit"),
			"keep the other nodes running until this note disappears"})
	}
	return all
}

// addressFindings checks whether other nodes can reach this one.
func addressFindings(ctx context.Context, h *cluster.Health) (all []finding) {
	remote := false
	for _, p := range h.Peers {
		for _, a := range p.Addresses {
			remote = remote || !loopback(a)
		}
	}
	if len(h.Addresses) == 0 {
		level := levelNote
		if len(h.Peers) > 0 {
			level = levelAct
		}
		return []finding{{level, "address", "listening on " + h.Listen + "; the address for other nodes is unknown", "the first neighbor reveals it; otherwise start with --advertise HOST:PORT"}}
	}
	for _, a := range h.Addresses {
		if remote && loopback(a) {
			all = append(all, finding{levelAct, "address", "other nodes dial " + a + ", which works only on this machine", "start with --advertise HOST:PORT, with a host that the other nodes can reach"})
			continue
		}
		conn, err := (&net.Dialer{Timeout: probeTime}).DialContext(ctx, "tcp", a)
		if err != nil {
			all = append(all, finding{levelNote, "address", fmt.Sprintf("other nodes dial %s, which does not answer this machine: %s", a, err), "if other nodes cannot reach it either, start with another --advertise HOST:PORT"})
			continue
		}
		conn.Close()
		all = append(all, finding{Level: levelOK, About: "address", Text: "other nodes dial " + a + ", which answers"})
	}
	return all
}

func loopback(address string) bool {
	host, _, err := net.SplitHostPort(address)
	return err == nil && isLocal(host)
}

// isLocal reports whether a host is this machine.
func isLocal(host string) bool {
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}

// alarmFinding explains an alarm of the mesh.
func alarmFinding(a cluster.Alarm) finding {
	f := finding{Level: levelAct, About: "alarm " + string(a.Kind), Text: fmt.Sprintf("%s ago, about %s: %s", ago(time.Since(a.At)), a.Node, a.Text)}
	switch a.Kind {
	case mesh.AlarmLostSaves:
		f.Level, f.Do = levelNote, "neighbors send them back. If you did not restore a backup, check the disk"
	case mesh.AlarmFork:
		f.Do = "its disk was cloned or its key was stolen. Stop it, then run  erwik network ban " + a.Node
	case mesh.AlarmTwin:
		f.Do = "two nodes use the same node.key. Stop one, delete its node.key, and let it join again"
	case mesh.AlarmFull:
		f.Do = "the mesh has reached a limit. Remove old nodes:  erwik network forget"
	case mesh.AlarmState:
		f.Do = "check the disk: it returned damaged data. The node runs without this part"
	case mesh.AlarmHostile:
		f.Do = "check its machine; this node ignores its messages. If you do not trust it:  erwik network ban " + a.Node
	case mesh.AlarmBanned:
		f.Level, f.Do = levelNote, "see  erwik network bans"
	case mesh.AlarmDead:
		f.Level, f.Do = levelNote, "see this node below; removed nodes are not listed"
	default:
		f.Do = "see docs/OPERATING.md"
	}
	return f
}

// neighborFinding reports the state of another node.
func neighborFinding(p *cluster.PeerHealth) neighborReport {
	r := neighborReport{ID: p.ID.String(), Name: p.Name, Link: p.Link, Addresses: p.Addresses, Reachable: p.State == mesh.StateAlive,
		Lacks: p.Lacks, LacksFor: p.LacksFor, Has: p.Leads, HasFor: p.LeadsFor, AsOf: p.GoneFor, Clock: p.ClockAhead.Seconds()}
	r.finding = finding{Level: levelOK, About: "node " + p.Name}
	if p.Link != "up" && p.Link != "slow" && !p.Trouble.At.IsZero() {
		r.LastError, r.ErrorAge = p.Trouble.What, time.Since(p.Trouble.At).Seconds()
	}
	switch {
	case p.State == mesh.StateAlive && p.Via == "":
		r.Text = fmt.Sprintf("reachable, link %s, %.1f ms; %s", p.Link, 1000*p.RTT, balance(&r))
	case p.State == mesh.StateAlive:
		r.Level = levelNote
		r.Text = fmt.Sprintf("reachable only via %s; %s", p.Via, balance(&r))
		r.Do = "saves use the other route. For a direct link: " + dialAdvice(r.LastError, nil)
	default:
		r.Text = fmt.Sprintf("%s for %s; %s. Its later saves are unknown", p.State, ago(seconds(p.GoneFor)), balance(&r))
		r.Level, r.Do = levelAct, dialAdvice(r.LastError, nil)+fmt.Sprintf(". If it will not come back, run  erwik network forget %s", p.Name)
		if p.State == mesh.StateUnreachable && seconds(p.GoneFor) < lagTolerance {
			r.Level, r.Do = levelNote, "wait a moment"
		}
	}
	if r.Reachable && r.Level == levelOK && (p.LacksFor > lagTolerance.Seconds() || p.LeadsFor > lagTolerance.Seconds()) {
		r.Level, r.Do = levelNote, "if this does not change, check the network between them:  erwik network links"
	}
	r.noteStall(p)
	if p.ClockAhead > clockTolerance {
		r.Text += fmt.Sprintf("; its clock is at least %s ahead of this one", ago(p.ClockAhead))
		r.Level = levelAct
		r.Do = strings.TrimPrefix(r.Do+". Set both clocks with NTP, because times in histories are wrong", ". ")
	}
	if p.Forked {
		r.Level = levelAct
		r.Text += "; its log has forked"
		r.Do = strings.TrimPrefix(r.Do+". Its disk was cloned or its key was stolen. Stop it, then run  erwik network ban "+p.Name, ". ")
	}
	return r
}

// balance describes the missing commits of both sides.
func balance(r *neighborReport) string {
	if r.Reachable {
		if r.Lacks == 0 && r.Has == 0 {
			return "in sync"
		}
		return fmt.Sprintf("it misses %s (for %s), this node misses %d", several(r.Lacks, "commit"), ago(seconds(r.LacksFor)), r.Has)
	}
	return fmt.Sprintf("%s ago it missed at most %s, and this node at least %d", ago(seconds(r.AsOf)), several(r.Lacks, "commit"), r.Has)
}

// dialAdvice returns the solution for an unreachable address.
func dialAdvice(text string, err error) string {
	switch {
	case strings.Contains(text, "connection refused") || errors.Is(err, syscall.ECONNREFUSED):
		return "its machine answers, but erwik does not. Start it there, or correct its --advertise"
	case strings.Contains(text, "no such host") || strings.Contains(text, "server misbehaving"):
		return "its host name does not resolve. Correct DNS or /etc/hosts, or start it with --advertise and an IP address"
	case strings.Contains(text, "timeout") || strings.Contains(text, "deadline") || strings.Contains(text, "no route") || strings.Contains(text, "unreachable"):
		return "its machine does not answer. Is it on, and do firewalls allow TCP to this port?"
	case strings.Contains(text, "remote error: tls:"):
		return "it refuses this node. Run  erwik network bans  there; if this node is not banned, wait a moment"
	case strings.Contains(text, "verify key") || strings.Contains(text, "tls:") || strings.Contains(text, "certificate"):
		return "another node or a proxy answers at its address. Correct its --advertise"
	case text == "":
		return "is it running? Run  erwik doctor  there"
	}
	return "read its log, and run  erwik doctor  there"
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// ago formats a duration.
func ago(d time.Duration) string {
	switch {
	case d < 10*time.Second:
		return fmt.Sprintf("%.1fs", d.Seconds())
	case d < time.Hour:
		return d.Round(time.Second).String()
	}
	return d.Round(time.Minute).String()
}

func size(n uint64) string {
	if n >= 1<<30 {
		return fmt.Sprintf("%.1f GiB", float64(n)/(1<<30))
	}
	return fmt.Sprintf("%.1f MiB", float64(n)/(1<<20))
}

// several formats a count, such as "1 page" or "2 pages".
func several[T int | int64 | uint64](n T, thing string) string {
	if n != 1 {
		thing += "s"
	}
	return fmt.Sprintf("%d %s", n, thing)
}
