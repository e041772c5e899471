package node

import (
	"cmp"
	"context"
	"io"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/bandwidth"
	"github.com/erwik/erwik/internal/lib/pace"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/services/kv"
	"github.com/erwik/erwik/services/runtime"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
)

const blobsName = "blobs"

// peersOf returns the other reachable nodes, the nearest first. Their announcements name their present runs.
func peersOf(member *cluster.Node) (peers []blob.Peer) {
	costs := map[storage.NodeID]int64{}
	for _, e := range member.List(replicated.KindCapabilities) {
		path := member.PathTo(e.Owner)
		if path.Next.IsZero() {
			continue
		}
		costs[e.Owner] = int64(path.Cost)
		if path.OtherSite { // behind all near nodes of this site
			costs[e.Owner] += int64(routing.Slow)
		}
		peers = append(peers, blob.Peer{
			Node: e.Owner, Name: member.NameOf(e.Owner), Run: e.Incarnation, Near: path.Cost < routing.Slow, OtherSite: path.OtherSite,
		})
	}
	slices.SortFunc(peers, func(a, b blob.Peer) int { return cmp.Compare(costs[a.Node], costs[b.Node]) })
	return peers
}

// blobMesh connects the blob store to the mesh.
type blobMesh struct {
	*cluster.Node
	pacer   *pace.Pacer
	running context.Context // ends the pauses of transfers
}

func (m blobMesh) Peers() []blob.Peer { return peersOf(m.Node) }

func (m blobMesh) Away() []string {
	reachable := m.Reachable()
	away := slices.DeleteFunc(m.CountedMembers(), func(id storage.NodeID) bool { return slices.Contains(reachable, id) })
	return api.Map(away, func(id storage.NodeID) string { return cmp.Or(m.NameOf(id), id.Short()) })
}

// OpenStream goes around a slow link, as the cost in Peers does.
func (m blobMesh) OpenStream(ctx context.Context, node storage.NodeID, name string) (net.Conn, error) {
	open := func() (net.Conn, error) { return m.OpenFastStream(ctx, node, name) }
	if _, thin := m.bulkPath(node); thin {
		return m.pacer.Open(ctx, open)
	}
	return open()
}

func (m blobMesh) Pace(node storage.NodeID, stream io.Writer) io.Writer {
	return m.pacer.Writer(m.running, stream, func() (time.Duration, bool) { return m.bulkPath(node) })
}

func (m blobMesh) bulkPath(node storage.NodeID) (cost time.Duration, thin bool) {
	path := m.PathTo(node)
	return bandwidth.Rate{Bytes: path.Rate}.Correct(path.Cost, path.Distant)
}

// noMesh is that of a stopped node, which has no peers to open a stream to.
type noMesh struct{ blob.Mesh }

func (noMesh) Peers() []blob.Peer { return nil }

func (n *Node) blobConfig(mesh blob.Mesh) blob.Config {
	dir := filepath.Join(n.cfg.Data, blobsName)
	return blob.Config{
		Dir: dir, DamagedDir: datadir.Aside(dir), Mesh: mesh,
		Free: func() int64 {
			if disk := n.store.Disk(); disk.Size > 0 {
				return int64(disk.Free) - int64(disk.Reserve)
			}
			return blob.MaxSize
		},
	}
}

func (n *Node) openBlobs() (err error) {
	n.pacer = pace.New(messagingMesh{Node: n.member}.Replicating)
	running, stop := context.WithCancel(context.Background())
	n.endPauses = stop
	cfg := n.blobConfig(blobMesh{n.member, n.pacer, running})
	cfg.Tell = n.tellObjects
	n.blobs, err = blob.Open(cfg)
	return err
}

// tellObjects lets pinned blobs count as files wherever nodes are called in sync.
func (n *Node) tellObjects(copies blob.Copies) {
	others := map[blob.Copies]api.FileState{blob.Copied: api.FilesAll, blob.MaybeOnly: api.FilesUnknown, blob.OnlyHere: api.FilesFetching}
	n.member.TellObjects(others[copies])
}

func (n *Node) pinBlobs() error {
	n.blobs.PinnedBy(n.runtime.Pins, n.buckets.PinChanges)
	return nil
}

// startBlobs serves blobs and repairs them, on every node.
func (n *Node) startBlobs() error {
	unwatch := n.store.Watch(func(commits []storage.Committed) {
		if slices.ContainsFunc(commits, changesPins) {
			n.blobs.Wake()
		}
	})
	n.run(n.blobs.Run)
	n.onClose(func() error {
		unwatch()
		n.endPauses() // before Close waits for the repair
		return nil
	})
	return n.member.HandleStream(blob.Stream, n.blobs.Serve)
}

func changesPins(c storage.Committed) bool {
	return c.MembersChanged || strings.HasPrefix(c.Path, kv.RecordPrefix) || strings.HasPrefix(c.Path, runtime.RecordPrefix)
}

func (n *Node) backupBlobs(ctx context.Context, b *backupPlan) error {
	why := "no reachable node has an intact copy"
	if n.store.DiskFull() {
		why = "this node has no intact copy, and no space to fetch one"
	}
	if n.member == nil {
		why = "this node has no intact copy, and cannot fetch one while it is stopped"
	}
	return n.blobs.Supplement(ctx, &b.Supplement, b.earlierPins, why)
}
