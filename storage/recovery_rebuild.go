package storage

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"github.com/erwik/erwik/storage/internal/voucher"
	"github.com/erwik/erwik/storage/recovery"
)

// A repair builds a new database from all readable entries of the old files. It also reads
// files that Pebble's manifest does not list. Outdated entries do no harm, because the
// repair checks the signature of every commit. The new vector ends before missing commits,
// so neighbors send them. The damaged database is kept.

const (
	sortName  = databaseName + ".sort" // sorted entries of the damaged database
	builtName = databaseName + ".new"
	// rebuildBatch is the size of one batch in bytes.
	rebuildBatch = 4 << 20
	sortArrival  = 0x80 // arrival, path → nothing
	sortIndex    = 0x81 // arrival → value below keyArrival in the damaged database
	sortStub     = 0x82 // arrival → log entry of a stub, which counts before the whole commit in an obsolete file
	// readmitName begins the keys below keyMeta that list the members before a repair.
	// Store.readmit admits them again.
	readmitName = 'r'
)

// repairResult gathers what a repair learns from the damaged database besides the commits: how far the logs reached,
// who the members were, and the newest named values. It also has the figures for the report.
type repairResult struct {
	kept      string           // folder with the damaged database
	damaged   []string         // descriptions of unreadable parts
	held      map[LogID]uint64 // last sequences in the old vector
	self      NodeID
	nodes     map[NodeID]bool           // all that the damaged database names
	sponsors  map[NodeID][]NodeID       // by whom they were admitted
	members   map[NodeID]bool           // those that surely were members
	strangers map[NodeID]bool           // those whose logs came with a restore or a voucher
	latest    map[string]recovery.Entry // newest values below keyState, keyUnusedChunk and keyPurgeDue
	recovered int                       // number of recovered commits
	detached  int                       // number of detached commits among them
	refused   int                       // number of entries that are incomplete or have a wrong signature
}

// addAdmission notes that, according to the damaged database, the node sponsor has let node into the mesh. The repair
// uses that to restore the members. If sponsor is this node, node is certain to be among them.
func (f *repairResult) addAdmission(sponsor, node NodeID) {
	f.nodes[node] = true
	f.sponsors[node] = append(f.sponsors[node], sponsor)
	if sponsor == f.self {
		f.members[node] = true
	}
}

// addStrangers records nodes that had commits in the store without ever being admitted to the mesh, such as the old
// keys of a restored backup. The repair must not make them members. ids is a concatenation of node ids; a truncated
// last id is ignored.
func (f *repairResult) addStrangers(ids []byte) {
	for id := range slices.Chunk(ids, len(NodeID{})) {
		if len(id) == len(NodeID{}) {
			f.strangers[NodeID(id)] = true
		}
	}
}

// toAdmit returns the nodes that may have been members before the database was damaged, sorted by id. This node admits
// them again, so that it can fetch its lost commits from them.
//
// The proof of a membership may itself be lost, so every node that the old database mentions gets the benefit of the
// doubt. The exceptions are known non-members, and nodes admitted only by those. The argument identifies history
// restored from a backup, whose signers are treated as non-members unless proven otherwise.
func (f *repairResult) toAdmit(vouched map[LogID][]voucher.Tip) []NodeID {
	for log := range vouched {
		f.strangers[log.Node] = true
	}
	mayBeMember := func(node NodeID) bool { return f.members[node] || !f.strangers[node] }
	all := maps.Clone(f.members)
	for node := range f.nodes {
		sponsors := f.sponsors[node]
		if mayBeMember(node) && (len(sponsors) == 0 || slices.ContainsFunc(sponsors, mayBeMember)) {
			all[node] = true
		}
	}
	return sortedNodes(all)
}

// rebuildDatabase builds "pebble.new" from the damaged database, and returns what it has found. It needs two passes,
// because commits are stored by path but must be added in the order of their arrival. The first pass copies all
// readable commits to a temporary database that sorts them; the second verifies and adds them. Both new databases are
// closed on return.
func (s *Store) rebuildDatabase() (*repairResult, error) {
	found := &repairResult{
		self: s.self, held: make(map[LogID]uint64), latest: make(map[string]recovery.Entry),
		nodes: make(map[NodeID]bool), sponsors: make(map[NodeID][]NodeID), members: make(map[NodeID]bool), strangers: make(map[NodeID]bool),
	}
	sorted, err := openUnshared(s.cfg, s.dir, sortName)
	if err != nil {
		return nil, err
	}
	if err := sorted.sortEntries(filepath.Join(s.cfg.Dir, databaseName), found); err != nil {
		return nil, errors.Join(err, sorted.Close())
	}
	built, err := s.openSibling(builtName)
	if err == nil {
		err = built.copyCommits(sorted, found)
		err = errors.Join(err, built.db.Close())
	}
	return found, errors.Join(err, sorted.Close())
}

// openSibling opens a second Store on the database in the named folder, sharing the node key, data directory and file
// chunks of s. A repair fills it through the normal write path, which rebuilds all indexes. The Store is only partly
// initialized, so the caller must close its database directly instead of calling Close.
func (s *Store) openSibling(name string) (*Store, error) {
	o := &Store{cfg: s.cfg, fs: s.fs, log: s.log, key: s.key, self: s.self, dir: s.dir}
	o.assemble(s.files.chunks)
	if err := o.db.open(name); err != nil {
		return nil, err
	}
	if err := o.loadState(); err != nil {
		return nil, errors.Join(err, o.db.Close())
	}
	return o, nil
}

// copyCommits is the second pass of a repair. It fills the new store s with the salvaged commits from the given
// temporary database, in their original order, and skips those that are incomplete or wrongly signed. It then adds the
// salvaged [State] values and the list of nodes to admit again, and flushes to disk. It reports what was recovered and
// what is missing in the given repairResult.
func (s *Store) copyCommits(sorted *database, found *repairResult) error {
	t := s.beginRebuild()
	size := 0
	flush := func() error {
		size = 0
		if err := t.applyRebuilt(); err != nil {
			return err
		}
		t = s.beginRebuild()
		return nil
	}
	err := sorted.scan([]byte{sortArrival}, func(key, _ []byte) error {
		if len(key) < 8 {
			return nil
		}
		r, invalid, ok, err := sorted.sortedRecord(binary.BigEndian.Uint64(key), string(key[8:]))
		if err != nil {
			return err
		}
		if !ok {
			found.refused++
			return nil
		}
		detached, err := t.addRecovered(r, invalid)
		if err != nil {
			return err
		}
		found.recovered++
		found.nodes[r.Log.Node] = true
		if detached {
			found.detached++
		}
		if size += recordSize(r); size > rebuildBatch {
			return flush()
		}
		return nil
	})
	if err != nil {
		return errors.Join(err, t.batch.Close())
	}
	if err := flush(); err != nil {
		return err
	}
	err = found.restoreMembersCopy(s.dir, t.batch)
	for _, node := range found.toAdmit(s.members.vouchers.byLog) {
		err = errors.Join(err, t.batch.Set(append([]byte{keyMeta, readmitName}, node[:]...), nil, nil))
	}
	for key, e := range found.latest {
		if !e.Deleted {
			err = errors.Join(err, t.batch.Set([]byte(key), e.Value, nil))
		}
	}
	if err = errors.Join(err, flush(), t.batch.Close()); err != nil {
		return err
	}
	for log, l := range s.logs.ends { // report what neighbors have to send
		if held := found.held[log]; held > l.sequence && s.logs.logBranches[log] == nil {
			found.damaged = append(found.damaged, fmt.Sprintf("log %s: of %d entries, those after %d are missing", log, held, l.sequence))
		}
	}
	for log, held := range found.held {
		if _, some := s.logs.ends[log]; !some && held > 0 {
			found.damaged = append(found.damaged, fmt.Sprintf("log %s: of %d entries, all are missing", log, held))
		}
	}
	return s.db.wrapError(s.db.Flush())
}

// beginRebuild begins a batch for commits salvaged by a repair. Unlike a normal save, it also keeps the batch's index
// entries in memory, because later commits in the same batch may need to look up earlier ones.
func (s *Store) beginRebuild() *tx {
	t := s.begin()
	t.logIndexes = make(map[logIndexKey]logIndex)
	return t
}

// addRecovered adds the verified commit r from a damaged database to the batch, unless r was added before. If r follows
// a lost commit, directly or not, or its log has forked too often, r is stored where readers see it but other nodes
// cannot get it, and detached is true. invalid says whether the damaged database had found r malformed, which cannot be
// checked again if a parent is lost.
func (t *tx) addRecovered(r Record, invalid bool) (detached bool, err error) {
	if _, err := t.readInfo(r.Hash, r.Path); err == nil {
		return false, nil // added already, with another arrival
	} else if !errors.Is(err, ErrNotFound) {
		return false, err
	}
	at, how, _, err := t.findPlace(r)
	if err != nil || how == placeHeld {
		return false, err
	}
	parents, err := t.parentInfos(r.Commit)
	if err != nil && !errors.Is(err, ErrNotFound) {
		return false, err
	}
	if err != nil || how == placeUnknown {
		return true, t.addDetached(r, invalid)
	}
	if how == placeForked {
		if at, _, err = t.fork(r, at); errors.Is(err, ErrInvalid) {
			return true, t.addDetached(r, invalid)
		} else if err != nil {
			return false, err
		}
	}
	return false, t.addCommit(r, parents, at, fromNeighbor)
}

// applyRebuilt applies a batch of recovered commits, waits until it is on the disk, and closes it. It drops the batch's
// notifications, because the store that a repair builds has no watchers.
func (t *tx) applyRebuilt() error {
	if err := t.apply(); err != nil {
		return err
	}
	t.s.pub.queue = nil
	err := errors.Join(t.batch.SyncWait(), t.batch.Close())
	if t.followUp != nil {
		err = errors.Join(err, t.followUp.batch.SyncWait(), t.followUp.batch.Close())
	}
	return err
}

// readmit admits again the nodes that a repair has listed as likely members, if their admissions were lost. Otherwise
// this node would refuse the very neighbors that can send its commits back. Banned nodes are skipped. It runs in Open,
// and then deletes the list; on a full disk the list stays for the next start.
func (s *Store) readmit() error {
	var lost []NodeID
	err := s.db.scan([]byte{keyMeta, readmitName}, func(key, _ []byte) error {
		if len(key) == len(NodeID{}) {
			lost = append(lost, NodeID(key))
		}
		return nil
	})
	if err != nil || len(lost) == 0 || s.dir.readOnly {
		return err
	}
	batch := s.db.NewBatch()
	defer batch.Close()
	for _, node := range lost {
		if !s.Accepts(node) {
			err := s.Admit(context.Background(), node, node.Short())
			if errors.Is(err, ErrDiskFull) {
				return nil // the next start tries again
			}
			if err != nil && !errors.Is(err, ErrBanned) { // a banned node needs no admission
				return err
			}
		}
		if err := batch.Delete(append([]byte{keyMeta, readmitName}, node[:]...), nil); err != nil {
			return err
		}
	}
	return s.db.commitUnsynced(batch)
}
