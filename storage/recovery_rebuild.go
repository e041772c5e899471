package storage

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/storage/format"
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

// repairResult is the result of a repair.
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

func (f *repairResult) addAdmission(sponsor, node NodeID) {
	f.nodes[node] = true
	f.sponsors[node] = append(f.sponsors[node], sponsor)
	if sponsor == f.self {
		f.members[node] = true
	}
}

func (f *repairResult) addStrangers(ids []byte) {
	for id := range slices.Chunk(ids, len(NodeID{})) {
		if len(id) == len(NodeID{}) {
			f.strangers[NodeID(id)] = true
		}
	}
}

// toAdmit returns the nodes that may have been members. The damage may have taken the only proof of that, so a node
// is left out only if it is known as a stranger, or only strangers have admitted it.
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

// repairDatabase builds a new database from the readable entries of the old one.
func (rc *recoverer) repairDatabase(reason string) error {
	if rc.dir.readOnly {
		return rc.dir.needsSpace("the repair of the damaged database")
	}
	rc.log.Error("the database is damaged; repairing it", "why", reason)
	folder, err := rc.dir.nextDamagedFolder()
	if err != nil {
		return err
	}
	if err := rc.dir.writeRepair(repair{phase: repairWanted, folder: folder, reason: reason}); err != nil {
		return err
	}
	for _, name := range []string{sortName, builtName} {
		if err := rc.dir.fs.RemoveAll(filepath.Join(rc.dir.path, name)); err != nil {
			return fmt.Errorf("remove unfinished repair: %w", err)
		}
	}
	found, err := rc.rebuild()
	if err != nil {
		return fmt.Errorf("repair database: %w", err)
	}
	if err := rc.dir.writeRepair(repair{phase: repairBuilt, folder: folder, reason: reason}); err != nil {
		return err
	}
	for _, what := range found.damaged[:min(len(found.damaged), 20)] {
		rc.log.Error("damaged", "what", what)
	}
	found.kept = filepath.Join(rc.dir.path, damagedName, folder)
	rc.log.Error("the database was repaired", "kept", found.kept,
		"damages", len(found.damaged), "commits", found.recovered, "detached", found.detached, "invalid", found.refused)
	rc.repaired = found
	rc.damage.reset()
	return rc.swap(folder, reason, found)
}

// rebuildDatabase fills the new database.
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

// openSibling opens another database in the same directory.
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

// sortEntries collects the readable entries of the old database. s is another database,
// which sorts the commits by arrival.
func (db *database) sortEntries(dir string, found *repairResult) error {
	names, err := db.dir.fs.List(dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("list %s: %w", dir, err)
	}
	slices.Sort(names)
	batch := db.NewBatch()
	defer func() { batch.Close() }()
	flush := func(most int) error {
		if batch.Len() <= most {
			return nil
		}
		if err := batch.Commit(pebble.NoSync); err != nil {
			return db.wrapError(err)
		}
		err := batch.Close()
		batch = db.NewBatch()
		return err
	}
	take := func(e recovery.Entry) error {
		return errors.Join(found.collect(batch, e), flush(rebuildBatch))
	}
	for _, name := range names {
		path, read := filepath.Join(dir, name), recovery.ReadTable
		switch {
		case recovery.IsLog(name):
			read = recovery.ReadLog
		case !recovery.IsTable(name):
			continue
		}
		damaged, err := read(db.dir.fs, path, take)
		found.damaged = append(found.damaged, damaged...)
		if err != nil {
			return err
		}
	}
	return flush(0)
}

// collect takes one entry of the old database. It copies commits to the batch, and notes
// members, sequences and states in f. It skips entries that can be computed from others.
func (f *repairResult) collect(batch *pebble.Batch, e recovery.Entry) error {
	if len(e.Key) == 0 {
		return nil
	}
	rest := e.Key[1:]
	switch e.Key[0] {
	case keyPage:
		return collectCommit(batch, e)
	case keyArrival:
		if !e.Deleted {
			return batch.Set(append([]byte{sortIndex}, rest...), e.Value, nil)
		}
	case keyVector:
		// Zeros behind the log mean that the entry is not a branch.
		if len(rest) == LogIDSize+20 && len(e.Value) >= 32 && Hash(rest[LogIDSize:]).IsZero() {
			log := format.LogIDFromBytes(rest)
			f.nodes[log.Node] = true
			f.held[log] = max(f.held[log], binary.BigEndian.Uint64(e.Value[4:]))
		}
	case keyAdmission:
		if len(rest) == 64 {
			f.addAdmission(NodeID(rest[:32]), NodeID(rest[32:]))
		}
	case keyState, keyUnusedChunk, keyPurgeDue:
		if old, known := f.latest[string(e.Key)]; !known || e.Number >= old.Number {
			f.latest[string(e.Key)] = recovery.Entry{Value: bytes.Clone(e.Value), Number: e.Number, Deleted: e.Deleted}
		}
	}
	return nil
}

// collectCommit copies the entry or the content of a commit to the batch, for sortedRecord.
func collectCommit(batch *pebble.Batch, e recovery.Entry) error {
	rest := e.Key[1:]
	if len(rest) < 10 || e.Deleted {
		return nil
	}
	if rest[len(rest)-9] == partEntry { // the key ends with: 0, part, arrival (8 bytes)
		order := append(append([]byte{sortArrival}, rest[len(rest)-8:]...), rest[:len(rest)-10]...)
		if err := batch.Set(order, nil, nil); err != nil {
			return err
		}
		if c, err := format.ParseEntry(e.Value); err == nil && c.Erased {
			return batch.Set(append([]byte{sortStub}, rest[len(rest)-8:]...), e.Value, nil)
		}
	}
	return batch.Set(e.Key, e.Value, nil)
}

// copyCommits adds the sorted commits to a new database, in the order of their arrival.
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

// sortedRecord reads a commit of the old database. ok is false if it is incomplete or
// has a wrong signature.
func (db *database) sortedRecord(arrival uint64, path string) (r Record, invalid, ok bool, err error) {
	entry, err := db.get(binary.BigEndian.AppendUint64([]byte{sortStub}, arrival))
	if errors.Is(err, ErrNotFound) {
		entry, err = db.get(pageKey(nil, path, partEntry, arrival))
	}
	if err != nil {
		return r, false, false, err
	}
	c, err := format.ParseEntry(entry)
	if err != nil || c.Path != path {
		return r, false, false, nil
	}
	content, err := db.readContent(location{arrival: arrival, path: path})
	if err != nil {
		return r, false, false, err
	}
	if c.Erased {
		content = nil
	}
	if r = (Record{Commit: c, Content: content}); r.Rebuild(&format.Buffers{}) != nil {
		return r, false, false, nil
	}
	if value, err := db.get(binary.BigEndian.AppendUint64([]byte{sortIndex}, arrival)); err == nil {
		if a, err := parseArrival(value); err == nil && a.hash == c.Hash {
			invalid = a.invalid
		}
	}
	return r, invalid, true, nil
}

func (s *Store) beginRebuild() *tx {
	t := s.begin()
	t.logIndexes = make(map[logIndexKey]logIndex)
	return t
}

// addRecovered adds a commit to its log. It adds it as detached if its predecessor or a parent
// is missing.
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

// applyRebuilt writes the batch without calling watchers.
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
