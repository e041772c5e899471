// This file turns the state of a node's parts into metrics. Their names and labels are a promise.
// Each function reads memory only, so a scrape asks no other node.

package node

import (
	"strings"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/metrics"
)

// Directions of missing commits and of traffic. Out means from this node to the
// neighbor.
const (
	dirIn  = "in"
	dirOut = "out"
)

// meshSamples yields the metrics of the mesh and the port.
func meshSamples(member *cluster.Node, yield func(metrics.Sample)) {
	h := member.Health()
	states := map[string]float64{string(mesh.StateSelf): 1, string(mesh.StateAlive): 0, string(mesh.StateUnreachable): 0, string(mesh.StateDead): 0}
	for i := range h.Peers {
		states[string(h.Peers[i].State)]++
		peerSamples(&h.Peers[i], yield)
	}
	for state, count := range states {
		yield(metrics.Sample{Name: "erwik_mesh_nodes", Help: "Known nodes by state, with this one.", Labels: [][2]string{{"state", state}}, Value: count})
	}
	c := member.Counters()
	for _, row := range []struct {
		name, help string
		value      uint64
	}{
		{"erwik_notices_sent_total", "Copies of commit events sent.", c.NoticesSent},
		{"erwik_notices_received_total", "Copies of commit events received.", c.NoticesReceived},
		{"erwik_pulls_total", "Started pulls.", c.Pulls},
		{"erwik_pulls_failed_total", "Failed pulls.", c.PullsFailed},
	} {
		yield(metrics.Sample{Name: row.name, Help: row.help, Counter: true, Value: float64(row.value)})
	}
	alarms := make(map[string]uint64)
	for _, kind := range []mesh.AlarmKind{mesh.AlarmLostSaves, mesh.AlarmFork, mesh.AlarmTwin, mesh.AlarmFull, mesh.AlarmState, mesh.AlarmDead, mesh.AlarmAlive, mesh.AlarmBanned, mesh.AlarmHostile, mesh.AlarmVersion} {
		alarms[string(kind)] = 0 // from the start, so that monitoring notices the first alarm
	}
	dropped := map[string]uint64{"join_refused": 0, "handshake": 0, "connection_flood": 0}
	for reason, times := range member.Dropped() {
		if kind, isAlarm := strings.CutPrefix(reason, "alarm_"); isAlarm {
			alarms[kind] = times
			continue
		}
		dropped[reason] = times
	}
	for kind, times := range alarms {
		yield(metrics.Sample{Name: "erwik_alarms_total", Help: "Alarms of the mesh, by kind.", Counter: true, Labels: [][2]string{{"kind", kind}}, Value: float64(times)})
	}
	for reason, times := range dropped {
		yield(metrics.Sample{Name: "erwik_dropped_total", Help: "Refused input from outside, by reason.", Counter: true,
			Labels: [][2]string{{"reason", reason}}, Value: float64(times)})
	}
}

// diskSamples yields the metrics of the disk and of its damage.
func diskSamples(store *storage.Store, yield func(metrics.Sample)) {
	disk, damage := store.Disk(), store.Damage()
	last, now := store.Scrubbed()
	repaired, ended := 0.0, 0.0
	if damage.Repaired {
		repaired = 1
	}
	if !last.Ended.IsZero() {
		ended = float64(last.Ended.Unix())
	}
	for _, row := range []struct {
		name, help string
		value      float64
	}{
		{"erwik_disk_free_bytes", "Free space of the file system with the data directory.", float64(disk.Free)},
		{"erwik_disk_size_bytes", "Size of that file system.", float64(disk.Size)},
		{"erwik_disk_reserve_bytes", "Saves are refused below this free space.", float64(disk.Reserve)},
		{"erwik_repaired", "1 if the database was repaired at the last start.", repaired},
		{"erwik_commits_behind_gap", "Commits after a gap that disk damage has left.", float64(damage.Detached)},
		{"erwik_scrub_end_seconds", "End of the last check of all data, in Unix seconds; 0 = never.", ended},
		{"erwik_scrub_damaged", "Damaged objects found by the last check and the current one.", float64(last.Found + now.Found)},
		{"erwik_scrub_bytes", "Bytes read by the current check.", float64(now.Bytes)},
	} {
		yield(metrics.Sample{Name: row.name, Help: row.help, Value: row.value})
	}
	yield(metrics.Sample{Name: "erwik_damage_total", Help: "Damage of the database found since the start.", Counter: true, Value: float64(damage.Times)})
}

func peerSamples(p *cluster.PeerHealth, yield func(metrics.Sample)) {
	up := 0.0
	if p.Link == "up" || p.Link == "slow" {
		up = 1
	}
	emit := func(name, help string, counter bool, value float64, labels ...[2]string) {
		labels = append([][2]string{{"peer", p.Name}}, labels...)
		yield(metrics.Sample{Name: name, Help: help, Counter: counter, Labels: labels, Value: value})
	}
	emit("erwik_peer_up", "1 while the link to this node is up.", false, up)
	emit("erwik_peer_rtt_seconds", "Round trip of the link, smoothed; 0 = unknown.", false, p.RTT)
	for _, row := range []struct {
		dir     string
		commits uint64
		seconds float64
		bytes   uint64
	}{{dirOut, p.Lacks, p.LacksFor, p.BytesOut}, {dirIn, p.Leads, p.LeadsFor, p.BytesIn}} {
		dir := [2]string{"dir", row.dir}
		emit("erwik_peer_lag_commits", "Commits that the peer misses (out), or that this node misses (in).", false, float64(row.commits), dir)
		emit("erwik_peer_lag_seconds", "Seconds since commits are missing.", false, row.seconds, dir)
		emit("erwik_sync_bytes_total", "Bytes of all mesh connections with the peer, TLS included.", true, float64(row.bytes), dir)
	}
}
