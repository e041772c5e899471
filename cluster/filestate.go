package cluster

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/diskspace/missing"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

// Each node says in the replicated map whether it has the content of all files that it knows of. It takes that back in
// the same step in which it acknowledges the commit of a file, so that a neighbor does not take the name for the content.
// Only the good news may be late.

// The values of an entry of [replicated.KindFiles].
const (
	hasAllFiles  = "\x01"
	fetchesFiles = "\x02"
)

// The values of an entry of [replicated.KindObjects].
const (
	hasOnlyCopy     = "\x01"
	mayHaveOnlyCopy = "\x02"
)

const (
	// The store is looked at every fetchingLook while files arrive, and otherwise every idleLook, since a check of the
	// disk can find one missing.
	fetchingLook = 100 * time.Millisecond
	idleLook     = 15 * time.Second
	// A node says at most this often that it has all files again, in a mesh without and with a slow line.
	nearPause, farPause = time.Second, time.Minute
	// abandonTime is for how long nothing must arrive before content without a name ceases to count.
	abandonTime = time.Minute
)

// fileState is what a node knows and says about its own files. Node.coreMu guards all but lacks and wake.
type fileState struct {
	lacks atomic.Bool
	wake  task.Signal

	told     string    // the value of its entry
	toldAll  time.Time // when that last became hasAllFiles
	received uint64    // counts the batches that have brought files
	// ends has for each log a sequence behind which it has no file. It is empty in a wiki without files.
	ends map[storage.LogID]uint64
	// beforeUpload has what the others had said at this node's last upload. Each says something new when it hears of that.
	beforeUpload map[storage.NodeID]*replicated.Entry
}

// openFileState makes the first announcement. vector is that of the store, which does not tell where the files are in it.
func (n *Node) openFileState(vector map[storage.LogID]storage.Position) error {
	files, err := n.cfg.Store.Files("", "", 1)
	if err != nil {
		return err
	}
	n.fileState.ends = map[storage.LogID]uint64{}
	n.fileState.beforeUpload = map[storage.NodeID]*replicated.Entry{}
	for log, at := range vector {
		if len(files) > 0 && at.Sequence > 0 {
			n.fileState.ends[log] = at.Sequence
		}
	}
	n.tellFiles(n.core, n.now(), n.cfg.Store.Stats().Incomplete > 0)
	return nil
}

// noteFile takes the commit of a file before the core does. The caller holds coreMu.
func (n *Node) noteFile(c *mesh.Core, now mesh.Time, commit storage.Committed) {
	s := &n.fileState
	s.ends[commit.At.Log] = commit.At.Sequence
	if commit.Own { // it names no content but what is here, or was missing before
		for _, id := range c.Known() {
			s.beforeUpload[id] = c.Statement(id, replicated.KindFiles)
		}
		return
	}
	s.received++
	n.tellFiles(c, now, true)
	s.wake.Notify()
}

// tellFiles sets the node's entry. The caller holds coreMu.
func (n *Node) tellFiles(c *mesh.Core, now mesh.Time, lacks bool) {
	s := &n.fileState
	s.lacks.Store(lacks)
	value := hasAllFiles
	if lacks {
		value = fetchesFiles
	}
	if value == s.told {
		return
	}
	if err := c.Set(now, replicated.KindFiles, "", []byte(value)); err != nil {
		n.log.Warn("tell other nodes whether this one has all files", "err", err)
		return
	}
	s.told = value
}

// followFiles keeps the node's entry up to date until ctx ends.
func (n *Node) followFiles(ctx context.Context) {
	for ctx.Err() == nil {
		woken := n.fileState.wake.Changed()
		pause := n.lookAtFiles()
		task.Wait(ctx, pause, woken)
	}
}

// lookAtFiles returns the time until it has to look again.
func (n *Node) lookAtFiles() (pause time.Duration) {
	s := &n.fileState
	received := readCore(n, func(*mesh.Core) uint64 { return s.received })
	lacks := n.lacksFiles()
	least := nearPause
	if !lacks && n.Distant() {
		least = farPause
	}
	pause = fetchingLook
	if lacks && (n.files.Shortage() != nil || n.files.Stalled() > abandonTime) { // that may last for years
		pause = nearPause
	}
	n.do(func(c *mesh.Core, now mesh.Time) {
		switch wait := least - time.Since(s.toldAll); {
		case s.received != received: // the store's answer is outdated
		case lacks:
			n.tellFiles(c, now, true)
		case s.told == hasAllFiles:
			pause = idleLook
		case wait > 0:
			s.lacks.Store(false)
			pause = wait
		default:
			n.tellFiles(c, now, false)
			s.toldAll, pause = time.Now(), idleLook
		}
	})
	return pause
}

// lacksFiles reports whether content is missing here. That of a git push or of a revoked commit counts only while it
// arrives: if it is lost, nobody could upload or erase it, and the node would be fetching for ever.
func (n *Node) lacksFiles() bool {
	if n.cfg.Store.Stats().Incomplete == 0 {
		return false
	}
	if n.files.Stalled() < abandonTime {
		return true
	}
	paths, err := missing.Paths(n.cfg.Store, 1)
	return err != nil || len(paths) > 0
}

// TellObjects says what the objects of this node make of the state of all others: [api.FilesFetching] while it has the
// only copy of one, [api.FilesUnknown] while it may have, and otherwise [api.FilesAll].
func (n *Node) TellObjects(others api.FileState) {
	value := map[api.FileState][]byte{api.FilesFetching: []byte(hasOnlyCopy), api.FilesUnknown: []byte(mayHaveOnlyCopy)}[others]
	n.do(func(c *mesh.Core, now mesh.Time) {
		if err := c.Set(now, replicated.KindObjects, "", value); err != nil {
			n.log.Warn("tell other nodes whether this one has the only copy of an object", "err", err)
		}
	})
}

// fileStateOf is the one answer to whether a node on the network has all files. An object needs only two nodes, so it
// counts as missing at all others until it has them. The caller holds coreMu.
func (n *Node) fileStateOf(c *mesh.Core, id storage.NodeID) api.FileState {
	state := n.chunkStateOf(c, id)
	if state != api.FilesAll {
		return state
	}
	for _, owner := range c.Known() {
		switch said := string(c.Stated(owner, replicated.KindObjects)); {
		case owner == id || said == "":
		case said == hasOnlyCopy:
			return api.FilesFetching
		default:
			state = api.FilesUnknown
		}
	}
	return state
}

// chunkStateOf is fileStateOf without objects. The caller holds coreMu.
func (n *Node) chunkStateOf(c *mesh.Core, id storage.NodeID) api.FileState {
	if c.Stated(id, replicated.KindShortage) != nil {
		return api.FilesSmall
	}
	if id == n.self {
		return n.ownFileState()
	}
	switch string(c.Stated(id, replicated.KindFiles)) {
	case fetchesFiles:
		return api.FilesFetching
	case hasAllFiles:
		return n.judgeAllFiles(c, id)
	}
	return api.FilesUnknown
}

// ownFileState does not wait for the pauses of the announcement. The caller holds coreMu.
func (n *Node) ownFileState() api.FileState {
	switch {
	case n.fileState.lacks.Load():
		return api.FilesFetching
	case n.copy.first.Load():
		return api.FilesUnknown
	}
	return api.FilesAll
}

// judgeAllFiles returns the state of a node that says it has all files, which covers only those that it has heard of.
// Just neighbors tell which commits they hold, so the word of a reachable node without a link has to do, if it is
// newer than this node's last upload. The caller holds coreMu.
func (n *Node) judgeAllFiles(c *mesh.Core, id storage.NodeID) api.FileState {
	hasHeardOfAll := true
	for log, end := range n.fileState.ends {
		hasHeardOfAll = hasHeardOfAll && c.Holds(id, log, end)
	}
	if hasHeardOfAll {
		return api.FilesAll
	}
	switch {
	case c.PathTo(id).Next.IsZero():
		return api.FilesUnknown
	case isBehind(c, id) || isCopying(c, id):
		return api.FilesFetching
	}
	if before := n.fileState.beforeUpload[id]; before != nil && !c.Statement(id, replicated.KindFiles).Newer(before) {
		return api.FilesUnknown
	}
	return api.FilesAll
}

// isBehind reports whether a node is a neighbor that has yet to get commits of this one.
func isBehind(c *mesh.Core, id storage.NodeID) bool {
	return slices.ContainsFunc(c.Neighbors(), func(n mesh.NeighborInfo) bool { return n.ID == id && n.Behind > 0 })
}

// isCopying reports whether a node is in its first copy, or far behind.
func isCopying(c *mesh.Core, id storage.NodeID) bool {
	return c.Stated(id, replicated.KindCopy) != nil
}

// carriedFileState is the state of a member as of its last stick. The caller holds coreMu.
func (n *Node) carriedFileState(c *api.Carried) api.FileState {
	switch {
	case c.Known && c.MissingBytes > 0:
		return api.FilesFetching
	case c.Known && c.Lacks == 0, len(n.fileState.ends) == 0:
		return api.FilesAll
	}
	return api.FilesUnknown
}

// pendingFiles lists the nodes for which files wait. It has no sizes, since those could be of hidden files.
func (t Topology) pendingFiles() (all []api.Pending) {
	for _, node := range t.Nodes() {
		switch {
		case node.FileState != api.FilesFetching:
		case node.State == string(mesh.StateSelf):
			all = append(all, api.Pending{What: "the content of files", Reason: "files are still missing at this node"})
		case node.State == string(mesh.StateAlive):
			all = append(all, api.Pending{To: node.Name, What: "the content of files", Reason: node.FileState.Describe()})
		}
	}
	return all
}

// FetchMissing has the node look for missing chunks at once, and not within a minute. It never waits.
func (n *Node) FetchMissing() { n.files.WakeUp() }
