package runtime

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/services/runtime/volume"
	"github.com/erwik/erwik/storage"
)

// This file tells operators which copies a volume has.

const (
	// maxMeasuring bounds the directories that one check measures at a time.
	maxMeasuring = 8
	// recentBackup is the age up to which a backup counts as a second copy.
	recentBackup = 8 * 24 * time.Hour
)

func size(bytes int64) string { return words.Size(uint64(max(0, bytes))) }

func describeUsage(u volume.Usage) string {
	if u.Written.IsZero() {
		return "no files"
	}
	return fmt.Sprintf("%s, last written %s UTC", size(u.Bytes), u.Written.Format(time.DateTime))
}

// supersedes reports whether the volume has seen all that a spare has: a move has left that, and no rebind has
// come since. This needs no clock.
func (d deployment) supersedes(spare volume.Usage) bool {
	return d.Home != nil && spare.Move > max(0, d.Binding-d.Home.Moves)
}

// measureVolume describes this node's directory of a service, and the room for one.
func (h *host) measureVolume(ctx context.Context, service string) (a reply, err error) {
	a.Room = math.MaxInt64
	if disk := h.r.cfg.Store.Disk(); disk.Size > 0 {
		a.Room = int64(disk.Free) - int64(disk.Reserve)
	}
	if a.Found = h.r.volumes.Has(service); a.Found {
		a.Usage, err = h.r.volumes.Dir(service).Measure(ctx)
	}
	return a, err
}

// directory is that of a service on a host.
type directory struct{ service, nodeID string }

// VolumeReport has the findings about volumes, in the whole mesh.
type VolumeReport struct {
	r *Runtime

	mu       sync.Mutex
	measured map[directory]volume.Usage // by the last Check
}

// Check measures the spares, and the volumes of their services. What does not answer in time stays unknown.
func (v *VolumeReport) Check(ctx context.Context) {
	hosts := v.r.hosts()
	all, _ := allVolumes(v.r.table, hosts) // Findings has the error
	measured := make(map[directory]volume.Usage)
	var measuring errgroup.Group
	measuring.SetLimit(maxMeasuring)
	for _, one := range all {
		isItsSpare := func(other api.Volume) bool { return other.Service == one.Service && other.State == volumeSpare }
		if hosts[one.NodeID] == nil || !slices.ContainsFunc(all, isItsSpare) {
			continue
		}
		measuring.Go(func() error {
			a, err := v.r.ask(ctx, hosts[one.NodeID].id, request{Op: opMeasureVolume, Service: one.Service}, nil)
			v.mu.Lock()
			defer v.mu.Unlock()
			if err == nil && a.Found {
				measured[directory{one.Service, one.NodeID}] = a.Usage
			}
			return nil
		})
	}
	measuring.Wait()
	v.mu.Lock()
	defer v.mu.Unlock()
	v.measured = measured
}

func (v *VolumeReport) usage(service, nodeID string) (u volume.Usage, known bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	u, known = v.measured[directory{service, nodeID}]
	return u, known
}

// findings leaves the volumes that are safe on this node to [volume.Folder.Findings].
func (v *VolumeReport) findings(hosts hostViews) (all []api.Finding) {
	volumes, _ := allVolumes(v.r.table, hosts) // Findings has the error
	for _, one := range volumes {
		f := api.Finding{Level: api.LevelNote, About: "service " + one.Service}
		switch {
		case one.State == volumeMissing:
			f.Level, f.Text = api.LevelAct, "its volume is missing on "+one.Node
			f.Do = fmt.Sprintf("copy volumes/%s there from a restored backup, or rebind it to a spare.  To start empty:  erwik stop %[1]s;  erwik volume rm %[1]s", one.Service)
		case one.State == volumeSpare:
			f.Text, f.Do = v.describeSpare(one)
		case v.isOnBannedNode(one): // deploymentFindings says so
			continue
		case one.NodeID != v.r.self.String():
			v.describeBackup(one, &f)
		default:
			continue
		}
		all = append(all, f)
	}
	return all
}

func (v *VolumeReport) isOnBannedNode(one api.Volume) bool {
	id, err := storage.ParseNodeID(one.NodeID)
	return err == nil && v.r.cfg.Store.IsBanned(id)
}

func (v *VolumeReport) describeBackup(one api.Volume, f *api.Finding) {
	f.Text = "its volume has only one copy, on " + one.Node + "; no backup of this node holds it"
	f.Do = "back up " + one.Node + ", or this node with  erwik backup --volumes  or  erwik serve --backup-volumes"
	last := lastFetch(v.r.cfg.Store, one.Service)
	if last.IsZero() {
		return
	}
	age := max(0, time.Since(last))
	f.Text = fmt.Sprintf("its volume is on %s, and in a backup of this node that is %s old", one.Node, words.Duration(age))
	if age < recentBackup {
		f.Level, f.Do = api.LevelOK, ""
	}
}

// describeSpare advises to delete one only if the volume is known to be there, and to be no older.
func (v *VolumeReport) describeSpare(one api.Volume) (text, do string) {
	text = one.Node + " has a directory of it that it is not bound to"
	arguments := one.Service + " " + words.Quote(one.Node)
	keep := "keep it. To use it, once the service is stopped or its host is away:  erwik volume rebind " + arguments
	spare, known := v.usage(one.Service, one.NodeID)
	if !known {
		return text + " (size and last write not known)", keep
	}
	text += " (" + describeUsage(spare) + ")"
	d, _ := v.r.recordOf(one.Service) // Findings has the error
	if d.Home == nil {
		return text + "; the service has no other", "keep it if its data is needed: a deployment with --volume finds it"
	}
	bound, known := v.usage(one.Service, d.Home.Node.String())
	if !known {
		return text + "; it cannot be compared with the volume on " + d.Home.Name, keep
	}
	theVolume := fmt.Sprintf("the volume on %s (%s)", d.Home.Name, describeUsage(bound))
	switch {
	case spare.Written.After(bound.Written):
		return text + "; that is NEWER than " + theVolume, keep
	case d.supersedes(spare):
		return text + "; a move has left it, and it has nothing newer than " + theVolume, "erwik volume rm " + arguments
	}
	return text + "; that is no newer than " + theVolume + ", but may have other writes",
		"compare the two. If the spare is not needed:  erwik volume rm " + arguments
}

// ForgetWarning names the volumes that go with a node, or is empty.
func (v *VolumeReport) ForgetWarning(node storage.NodeID) string {
	records, err := v.r.table.All()
	if err != nil {
		return "it is not known which volumes it has: " + err.Error()
	}
	var services []string
	for _, r := range records {
		if r.Value.isBoundTo(node) {
			services = append(services, r.Key)
		}
	}
	if len(services) == 0 {
		return ""
	}
	return fmt.Sprintf("it has the only current copy of %s: %s. Keep its disk, and while it runs:  erwik volume move %s HOST",
		words.Count(len(services), "volume"), strings.Join(services, ", "), services[0])
}
