package storage

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage/format"
)

// tx collects the changes of one batch. Nothing else changes until apply, so a tx can
// be dropped. It is used under Store.mu.
type tx struct {
	s              *Store
	batch          pebbleBatch
	counters       counters
	lognum         uint32
	logs           map[LogID]logState
	heads          map[string][]Head
	stored         PathHeads // the last heads that were read; each commit needs them several times
	added          map[Hash]commitInfo
	admissions     []admission
	accepted       []NodeID // by admissions whose signer is accepted
	bans           []ban
	unbans         []unban
	vouchers       []signedTips
	recheck        bool            // revocations must be computed again
	recheckAll     bool            // the same, and every commit must be checked against the result
	affectedPaths  map[string]bool // paths whose heads must then be computed again
	followUp       *tx             // the batch with the new revocations and heads
	changedCommits map[uint64]bool // arrivals of commits that this batch revokes, or makes valid again
	usedChunks     []ChunkID       // chunks that belong to a commit from now on
	incomplete     int             // new files with missing chunks
	stubs          []*Commit
	returned       []LogID // logs of this node from which this batch receives commits
	committed      []Committed
	pagesWritten   bool // the entries and contents are in tables; see bulk.go

	reattached     map[LogID]int // detached commits that rejoined their log
	detached       map[LogID]int // new detached commits
	missingParents map[Hash]bool // parents that turned out to be missing
	arrivedParents map[Hash]bool // missing parents that have arrived
	isDetached     map[Hash]bool // of the commits for which this batch changes that
	rejoined       []*Commit     // those that are no longer detached
	reissues       []reissue
	copying        bool // the drafts are copies, which may lack the same chunks as their originals

	branches    map[LogID]branch // changed branches
	logBranches map[LogID][]LogID
	logIndexes  map[logIndexKey]logIndex // new log entries; nil during a save

	key, value [256]byte // reused for every key and value
	entry      []byte
	buffers    format.Buffers
}

// commitInfo holds what the rules need to know about a parent.
type commitInfo struct {
	location
	generation uint64
	parents    []Hash // only set if the commit is not a head
}

func (s *Store) begin() *tx { return s.beginIn(s.db.NewBatch(), 1) }

// beginMany begins a tx for received commits, with a batch that is large enough.
func (s *Store) beginMany(records []Record) *tx {
	size := 0
	for _, r := range records { // entry, text and keys
		size += 700 + 4*len(r.Path) + len(r.Message) + len(r.Content)
	}
	t := s.beginIn(s.db.NewBatchWithSize(size), len(records))
	t.logIndexes = make(map[logIndexKey]logIndex, len(records))
	return t
}

func (s *Store) beginIn(batch pebbleBatch, commits int) *tx {
	return &tx{
		s: s, batch: batch, counters: s.mu.counters, lognum: s.logs.lastNumber, committed: make([]Committed, 0, commits),
		logs: make(map[LogID]logState, 1), heads: make(map[string][]Head, commits), added: make(map[Hash]commitInfo, commits),
	}
}

// logState returns the state of a log after this batch.
func (t *tx) logState(id LogID) (logState, bool) {
	if l, found := t.logs[id]; found {
		return l, true
	}
	l, found := t.s.logs.ends[id]
	return l, found
}

func (t *tx) headsOf(path string) ([]Head, error) {
	if heads, found := t.heads[path]; found {
		return heads, nil
	}
	if path != t.stored.Path {
		heads, err := t.s.db.readHeads(path)
		if err != nil {
			return nil, err
		}
		t.stored = PathHeads{path, heads}
	}
	return t.stored.Heads, nil
}

// readInfo reads a commit by its hash. It looks at the heads of path first, because most
// parents are among them.
func (t *tx) readInfo(h Hash, path string) (commitInfo, error) {
	if m, found := t.added[h]; found {
		return m, nil
	}
	heads, err := t.headsOf(path)
	if err != nil {
		return commitInfo{}, err
	}
	for _, head := range heads {
		if head.Hash == h {
			return commitInfo{location{arrival: head.Arrival, path: path}, head.Generation, nil}, nil
		}
	}
	p, err := t.s.db.readLocation(h)
	if err != nil {
		return commitInfo{}, err
	}
	c, err := t.s.db.readEntry(p)
	if err != nil {
		return commitInfo{}, err
	}
	return commitInfo{p, c.Generation, c.Parents}, nil
}

// parentInfos reads all parents of c. It returns ErrNotFound if one is not visible, or is detached:
// a log takes only what other nodes can take from it.
func (t *tx) parentInfos(c *Commit) ([]commitInfo, error) {
	var found []commitInfo
	for _, p := range c.Parents {
		m, err := t.readInfo(p, c.Path)
		if err == nil {
			err = t.checkAttached(p)
		}
		if err != nil {
			return nil, err
		}
		found = append(found, m)
	}
	return found, nil
}

// source is the way by which a commit comes to this node.
type source int

const (
	fromSave     source = iota // saved here
	fromNeighbor               // received, or read from a damaged database
	behindGap                  // the same, but previous entries of its log are missing
)

// addCommit adds a commit to the batch. The caller has checked its place.
func (t *tx) addCommit(r Record, parents []commitInfo, at LogPlace, from source) error {
	c, content := r.Commit, r.Content
	broken := checkContent(c, content, parents)
	if broken != nil && from == fromSave {
		return broken
	}
	invalid, revoked := broken != nil, t.s.members.revoked(at)
	if !invalid && t.s.erased.mustStrip(c) {
		c, content = stubOf(c), nil
		r = Record{Commit: c}
	}
	var old []Head
	var replaced []Hash
	if !invalid && c.Kind.HasHeads() { // all reads come before the first change
		var err error
		if old, err = t.headsOf(c.Path); err != nil {
			return err
		}
		if replaced, err = t.replacedBy(c, parents); err != nil {
			return err
		}
	}
	t.counters.arrival++
	arrival := t.counters.arrival
	where := location{arrival: arrival, invalid: invalid, revoked: revoked, path: c.Path}
	t.added[c.Hash] = commitInfo{where, c.Generation, c.Parents}
	if err := t.writeCommit(r, where, at, from); err != nil {
		return fmt.Errorf("add commit %s: %w", c.Hash, err)
	}
	done := Committed{Commit: c, Content: content, At: at, Arrival: arrival, Own: from == fromSave, Hidden: invalid || revoked, MembersChanged: c.Kind.ChangesMembers()}
	done.Hidden = done.Hidden || c.Kind == KindRecord && t.s.erased.covers(c)
	var err error
	switch {
	case invalid || !c.Kind.HasHeads():
	case revoked:
		done.Heads = old
		if t.isMissingParent(c.Hash) {
			err = t.parentArrived(c)
		}
	default:
		done.Heads, err = t.moveHeads(c, arrival, old, replaced)
		if c.Kind.Listed() {
			t.counters.commits++
		}
	}
	if err == nil && !invalid {
		err = t.indexKind(c, content, arrival)
	}
	t.noteRecheck(c)
	t.committed = append(t.committed, done)
	return err
}

// checkContent returns the first rule that the content of c breaks. Such a commit
// is invalid: it is stored and forwarded, but changes no head. The result depends
// on the commit and its ancestors alone, so it is the same on every node.
func checkContent(c *Commit, content []byte, parents []commitInfo) error {
	generation := uint64(1)
	for _, p := range parents {
		if p.path != c.Path || p.invalid {
			return fmt.Errorf("%w: a parent is of another path", ErrInvalid)
		}
		generation = max(generation, p.generation+1)
	}
	if c.Generation != generation {
		return fmt.Errorf("%w: generation %d, want %d", ErrInvalid, c.Generation, generation)
	}
	return c.CheckContent(content)
}

// indexKind adds what only commits of this kind write to the batch.
func (t *tx) indexKind(c *Commit, content []byte, arrival uint64) error {
	switch {
	case c.Erased:
	case c.Kind.HasChunks():
		return t.indexFile(content, arrival)
	case c.Kind == KindAdmit:
		return t.indexAdmission(c, content)
	case c.Kind == KindBan || c.Kind == KindUnban:
		return t.indexBan(c, content)
	case c.Kind == KindRecord:
		t.indexVoucher(c, content)
		return t.indexReissues(c, content)
	}
	return nil
}

// writeCommit adds the keys that every commit has to the batch.
func (t *tx) writeCommit(r Record, where location, at LogPlace, from source) error {
	c, key, value, arrival := r.Commit, &t.key, &t.value, where.arrival
	set := func(k, v []byte) error { return t.batch.Set(k, v, nil) }
	err := errors.Join(
		t.writePage(r, arrival),
		set(hashKey(key[:0], c.Hash), where.encode(value[:0])),
		set(arrivalKey(key[:0], arrival), arrivalEntry{c.Hash, where.invalid, where.revoked, c.Path}.encode(value[:0])),
	)
	if from == behindGap {
		err = errors.Join(err, set(detachedKey(key[:0], c.Log, c.Sequence, c.Hash), binary.BigEndian.AppendUint64(value[:0], arrival)))
	} else {
		l := t.advanceLog(c, at, arrival)
		err = errors.Join(err, set(logKey(key[:0], l.number, at.Sequence), logIndex{c.Hash, arrival}.encode(value[:0])))
	}
	if c.Erased {
		err = errors.Join(err, t.indexStub(c))
	}
	if c.Import != "" && !where.invalid {
		err = errors.Join(err, set(importKey(key[:0], c.Import+"\x00"+c.Path), c.Hash[:]))
	}
	return err
}

// writePage adds the entry and the content of a commit to the batch.
func (t *tx) writePage(r Record, arrival uint64) error {
	if t.pagesWritten {
		return nil
	}
	t.entry = r.AppendEntry(slices.Grow(t.entry[:0], 512))
	err := t.batch.Set(pageKey(t.key[:0], r.Path, partEntry, arrival), t.entry, nil)
	if err != nil || len(r.Content) == 0 {
		return err
	}
	return t.batch.Set(pageKey(t.key[:0], r.Path, partContent, arrival), r.Content, nil)
}

// noteRecheck requests new revocations if c can change them.
func (t *tx) noteRecheck(c *Commit) {
	members := t.s.members
	hasRevocations := len(members.bans)+len(t.bans)+len(members.vouchers.bySigner) > 0
	if c.Kind.ChangesMembers() && hasRevocations || t.changesVouchedEnds(c) {
		t.recheck = true
		return
	}
	if _, revoked := members.revocations[c.Log.Node]; !revoked || t.branchesOf(c.Log) == nil {
		return
	}
	if t.branches != nil { // the log has a new fork
		t.recheck = true
	}
	for _, b := range members.bans {
		t.recheck = t.recheck || b.Node == c.Log.Node && slices.ContainsFunc(b.Ends, func(e format.LogEnd) bool { return e.Tip == c.Hash })
	}
}

// replacedBy returns the commits that c replaces as heads, sorted. These are its
// parents. If a parent is revoked, they include the parents of that parent.
func (t *tx) replacedBy(c *Commit, parents []commitInfo) ([]Hash, error) {
	all := c.Parents
	seen := make(map[Hash]bool)
	for open := parents; len(open) > 0; {
		p := open[0]
		open = open[1:]
		if !p.revoked {
			continue
		}
		for _, h := range p.parents {
			if seen[h] {
				continue
			}
			seen[h] = true
			m, err := t.readInfo(h, c.Path)
			if errors.Is(err, ErrNotFound) && t.isMissingParent(h) {
				continue // its arrival recomputes the heads
			}
			if err != nil {
				return nil, err
			}
			all, open = append(all[:len(all):len(all)], h), append(open[:len(open):len(open)], m)
		}
	}
	if len(seen) > 0 {
		slices.SortFunc(all, Hash.Compare)
	}
	return all, nil
}

// moveHeads replaces old heads by c, and returns the new heads.
func (t *tx) moveHeads(c *Commit, arrival uint64, old []Head, replaced []Hash) ([]Head, error) {
	now := make([]Head, 0, len(old)+1)
	for _, h := range old {
		if _, isParent := slices.BinarySearchFunc(replaced, h.Hash, Hash.Compare); !isParent {
			now = append(now, h)
		}
	}
	if t.isMissingParent(c.Hash) { // its children arrived before it
		if err := t.parentArrived(c); err != nil {
			return nil, err
		}
		return now, t.setHeads(c.Path, old, now)
	}
	now = append(now, Head{Hash: c.Hash, Kind: c.Kind, Generation: c.Generation, Arrival: arrival, Sum: [8]byte(c.SHA256[:8])})
	return now, t.setHeads(c.Path, old, now)
}

// setHeads replaces the heads of a path. It sorts the new ones.
func (t *tx) setHeads(path string, old, now []Head) error {
	slices.SortFunc(now, func(a, b Head) int { return a.Hash.Compare(b.Hash) })
	t.counters.replaceHeads(path, old, now)
	t.heads[path] = now
	key, value := &t.key, &t.value
	var err error
	if (len(old) > 0) != (len(now) > 0) && !strings.HasSuffix(path, PageSuffix) {
		if file := pathKey(key[:0], keyFilePath, path); len(now) > 0 {
			err = t.batch.Set(file, nil, nil)
		} else {
			err = t.batch.Delete(file, nil)
		}
	}
	if (len(old) > 1) != (len(now) > 1) {
		forked := pathKey(key[:0], keyDiverged, path)
		if len(now) > 1 {
			err = errors.Join(err, t.batch.Set(forked, nil, nil))
		} else {
			err = errors.Join(err, t.batch.Delete(forked, nil))
		}
	}
	if len(now) == 0 {
		return errors.Join(err, t.batch.Delete(pathKey(key[:0], keyHeads, path), nil))
	}
	return errors.Join(err, t.batch.Set(pathKey(key[:0], keyHeads, path), format.AppendHeads(value[:0], now), nil))
}
