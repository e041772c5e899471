package gitmain

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/table"
	"github.com/erwik/erwik/wiki/gitrepo"
)

// errIncomplete means that a decision names commits or files that have not reached this node.
var errIncomplete = errors.New("commits or files are still missing")

// applyNext applies the next decision, if there is one.
func (m *Main) applyNext() (applied bool, err error) {
	m.broken = false
	quorums, err := m.cfg.Store.Quorums()
	if err != nil || len(quorums) == 0 {
		return false, err
	}
	strayed, err := m.strayed(quorums)
	if err != nil {
		return false, err
	}
	tip, _ := m.repo.Tip()
	if strayed {
		m.log.Warn("other decisions about the git branch main count; this node follows them, and its own history will be merged")
		return true, m.reset(tip)
	}
	d, err := m.next(quorums, m.number+1, tip, m.quorum)
	if err != nil {
		return false, err
	}
	if d == nil {
		again, err := m.computedOther(tip)
		if again {
			m.log.Warn("this node has computed another commit of the git branch main; its history is made again")
			err = m.reset(storage.Hash{})
		}
		return again, err
	}
	if isErasedPush(m.cfg.Store, d) {
		m.breakOff()
		return false, nil
	}
	err = m.apply(d)
	return err == nil, err
}

// apply adds the commits of a decision that follows the tip.
func (m *Main) apply(d *format.Decision) (err error) {
	if err := m.ctx.Err(); err != nil {
		return err
	}
	if tip, _ := m.repo.Tip(); d.After != tip {
		return fmt.Errorf("decision %d follows %s, not %s", d.Number, d.After, tip)
	}
	if err := m.checkSpace(); err != nil {
		return err
	}
	switch {
	case statesFingerprint(d):
		err = m.applyFingerprint(d)
	case isArchive(d):
		err = m.applyArchive(d)
	case d.Push != nil:
		err = m.applyPush(d)
	default:
		err = m.applyLogs(d)
	}
	if errors.Is(err, storage.ErrNotFound) {
		err = errIncomplete
	}
	if err != nil {
		return fmt.Errorf("decision %d: %w", d.Number, err)
	}
	m.mu.Lock()
	if c := m.prepared.change; c != nil && !c.Current(m.repo) {
		c.Drop()
		m.prepared = prepared{}
	}
	m.merge.wanted = m.merge.wanted || d.Quorum != m.quorum
	m.waitingSince = time.Time{}
	m.mu.Unlock()
	m.number, m.quorum, m.decided = d.Number, d.Quorum, m.cfg.Clock()
	m.stated, m.stored, m.afterArchive = m.stated.at(d), m.erased.set, isArchive(d)
	m.applied.Store(d.Number)
	return nil
}

// reset deletes the branch, so that it is made again from the first decision. A former tip that is not zero has to
// return to main before git is served again.
func (m *Main) reset(former storage.Hash) error {
	var tips []byte
	m.mu.Lock()
	m.failed, m.merge.settled = errMerging, nil
	for _, h := range slices.Concat([]storage.Hash{former}, m.merge.former) {
		if !h.IsZero() && len(tips) < maxFormer*len(h) {
			tips = append(tips, h[:]...)
		}
	}
	m.mu.Unlock()
	batch := m.db.NewBatch()
	batch.DeleteRange([]byte{0}, []byte{0xff})
	batch.Set([]byte{'F'}, tips)
	batch.Set([]byte(erasedKey), m.erased.encode())
	if err := batch.Commit(table.Synced); err != nil {
		return err
	}
	m.mu.Lock()
	m.saves, m.pushed = m.saves+1, 0 // the new history may lack saves that the old one had
	m.mu.Unlock()
	return m.load(m.db)
}

// applyLogs adds the commit of a decision about saves.
func (m *Main) applyLogs(d *format.Decision) error {
	c, err := m.changeOf(d)
	if err != nil {
		return err
	}
	if m.erased.set != m.cfg.Store.Erased() {
		c.Drop()
		return errErasedChanged
	}
	return c.Commit()
}

// proposal is a decision whose change the leader has computed already.
type proposal struct {
	number uint64
	followed
	change *gitrepo.Change
}

// takeProposed returns the change of the last proposal if that was d, or nil. It forgets the proposal.
func (m *Main) takeProposed(d *format.Decision) *gitrepo.Change {
	p := m.proposed
	m.proposed = proposal{}
	if p.change == nil || p.number == d.Number && p.followed == followedOf(d) && p.change.Current(m.repo) {
		return p.change
	}
	p.change.Drop()
	return nil
}

// changeOf makes a commit of main from the commits of the wiki that a decision names.
func (m *Main) changeOf(d *format.Decision) (*gitrepo.Change, error) {
	if c := m.takeProposed(d); c != nil {
		return c, nil
	}
	if d.Rules != m.cfg.Rules {
		return nil, fmt.Errorf("it needs version %d of the merge rules, and this node has %d; update erwik on all nodes", d.Rules, m.cfg.Rules)
	}
	edits, err := m.read(d.Logs)
	if err != nil {
		return nil, err
	}
	c := m.repo.Begin(nil)
	t := &treeChange{m: m, c: c, logs: make(map[storage.LogID]format.LogHead, len(d.Logs))}
	for _, l := range d.Logs {
		t.logs[l.Log] = l
	}
	for _, path := range slices.Sorted(maps.Keys(edits.byPath)) { // as the store has them
		if err := t.path(path, edits.byPath[path], edits.recompute[path]); err != nil {
			c.Drop()
			return nil, fmt.Errorf("%s: %w", path, err)
		}
	}
	for _, l := range d.Logs {
		key, _ := l.Log.AppendBinary([]byte{'L'})
		c.Batch.Set(key, append(binary.BigEndian.AppendUint64(nil, l.Sequence), l.Tip[:]...))
	}
	c.Batch.Delete([]byte{'P'})
	m.setState(c, d)
	if err := t.commit(d, edits.all); err != nil {
		c.Drop()
		return nil, err
	}
	return c, nil
}

func (m *Main) setState(c *gitrepo.Change, d *format.Decision) {
	c.Batch.Set([]byte{'S'}, append(binary.BigEndian.AppendUint64(nil, d.Number), d.Quorum.String()...))
	c.Batch.Set(followedKey(d.Number), followedOf(d).encode())
	if stated := m.stated.at(d); statesFingerprint(d) || stated != m.stated {
		c.Batch.Set([]byte(fingerprintKey), binary.BigEndian.AppendUint64(nil, uint64(stated)))
	}
	if m.stored != m.erased.set {
		c.Batch.Set([]byte(erasedKey), m.erased.encode())
	}
	if m.rewriting.Load() {
		c.Batch.Set([]byte(rewritingKey), nil)
	}
}

// edits are the commits that a decision adds.
type edits struct {
	all       []storage.Revision
	byPath    map[string][]storage.Revision
	recompute map[string]bool // paths whose heads must be computed from all commits
}

// contained returns how far main contains a log.
func (m *Main) contained(log storage.LogID) (format.LogHead, error) { return containedIn(m.db, log) }

func containedIn(db *table.Table, log storage.LogID) (format.LogHead, error) {
	key, _ := log.AppendBinary([]byte{'L'})
	value, err := db.Get(key)
	if errors.Is(err, table.ErrNotFound) {
		return format.LogHead{Log: log}, nil
	}
	if err != nil {
		return format.LogHead{}, err
	}
	return format.LogHead{Log: log, Sequence: binary.BigEndian.Uint64(value), Tip: storage.Hash(value[8:])}, nil
}

// read returns the commits between what main contains and new ends of logs.
func (m *Main) read(logs []format.LogHead) (*edits, error) {
	e := &edits{byPath: make(map[string][]storage.Revision), recompute: make(map[string]bool)}
	for _, l := range logs {
		old, err := m.contained(l.Log)
		if err != nil {
			return nil, err
		}
		before, now := map[storage.LogID]uint64{}, map[storage.LogID]uint64{}
		if old.Sequence > 0 {
			if before, err = m.cfg.Store.Resolve(old); err != nil {
				return nil, err
			}
		}
		if l.Sequence > 0 {
			if now, err = m.cfg.Store.Resolve(l); err != nil {
				return nil, err
			}
		}
		for id, sequence := range now {
			err = errors.Join(err, m.cfg.Store.Between(storage.Span{Log: id, After: before[id], UpTo: sequence}, func(_ uint64, r storage.Revision) error {
				e.all = append(e.all, r)
				e.byPath[r.Path] = append(e.byPath[r.Path], r)
				return nil
			}))
		}
		for id, sequence := range before { // what a ban has revoked
			err = errors.Join(err, m.cfg.Store.Between(storage.Span{Log: id, After: now[id], UpTo: sequence}, func(_ uint64, r storage.Revision) error {
				e.recompute[r.Path] = true
				e.byPath[r.Path] = append(e.byPath[r.Path], r)
				return nil
			}))
		}
		if err != nil {
			return nil, err
		}
	}
	return e, nil
}
