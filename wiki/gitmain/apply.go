package gitmain

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/table"
	"github.com/erwik/erwik/wiki/gitrepo"
)

// errIncomplete means that a decision names commits or files that have not reached this node.
var errIncomplete = errors.New("commits or files are missing at this node")

// applyNext applies the next decision, if there is one.
func (b *builder) applyNext() (applied bool, err error) {
	b.chainEnded = false
	quorums, err := b.cfg.Store.Quorums()
	if err != nil || len(quorums) == 0 {
		return false, err
	}
	strayed, err := b.strayed(quorums)
	if err != nil {
		return false, err
	}
	tip, _ := b.repo.Tip()
	if strayed {
		b.log.Warn("other decisions about the git branch main count; this node follows them, and its own history will be merged")
		return true, b.reset(tip)
	}
	d, err := b.next(quorums, b.number+1, tip, b.quorum)
	if err != nil {
		return false, err
	}
	if d == nil {
		again, err := b.computedOther(tip)
		if again {
			b.log.Warn("this node has computed another commit of the git branch main; its history is made again")
			err = b.reset(storage.Hash{})
		}
		return again, err
	}
	if isErasedPush(b.cfg.Store, d) {
		b.breakOff()
		return false, nil
	}
	err = b.apply(d)
	if errors.Is(err, errIncomplete) && b.isGivenUp(d) {
		return false, nil
	}
	return err == nil, err
}

// apply adds the commits of a decision that follows the tip.
func (b *builder) apply(d *format.Decision) (err error) {
	if err := b.ctx.Err(); err != nil {
		return err
	}
	if tip, _ := b.repo.Tip(); d.After != tip {
		return fmt.Errorf("decision %d follows %s, not %s", d.Number, d.After, tip)
	}
	if err := b.checkSpace(); err != nil {
		return err
	}
	switch {
	case statesFingerprint(d):
		err = b.applyFingerprint(d)
	case isArchive(d):
		err = b.applyArchive(d)
	case d.Push != nil:
		err = b.applyPush(d)
	default:
		err = b.applyLogs(d)
	}
	if errors.Is(err, storage.ErrNotFound) {
		err = errIncomplete
	}
	if err != nil {
		return fmt.Errorf("decision %d: %w", d.Number, err)
	}
	b.mu.Lock()
	if c := b.main.prepared.change; c != nil && !c.Current(b.repo) {
		c.Drop()
		b.main.prepared = prepared{}
	}
	b.main.merge.wanted = b.main.merge.wanted || d.Quorum != b.quorum
	b.main.waitingSince = time.Time{}
	b.mu.Unlock()
	b.number, b.quorum, b.appliedAt = d.Number, d.Quorum, b.cfg.Clock()
	b.stated, b.stored, b.afterArchive = b.stated.at(d), b.eraser.view.set, isArchive(d)
	b.applied.Store(d.Number)
	return nil
}

// reset deletes the branch, so that it is made again from the first decision. A former tip that is not zero has to
// return to main before git is served again.
func (b *builder) reset(former storage.Hash) error {
	var tips []byte
	b.mu.Lock()
	b.main.failed, b.main.merge.settled = errMerging, nil
	for _, h := range slices.Concat([]storage.Hash{former}, b.main.merge.former) {
		if !h.IsZero() && len(tips) < maxFormer*len(h) {
			tips = append(tips, h[:]...)
		}
	}
	b.mu.Unlock()
	batch := b.db.NewBatch()
	batch.DeleteRange([]byte{0}, []byte{0xff})
	batch.Set([]byte{'F'}, tips)
	batch.Set([]byte(erasedKey), b.eraser.view.encode())
	if err := batch.Commit(table.Synced); err != nil {
		return err
	}
	b.mu.Lock()
	b.main.saves, b.main.pushed = b.main.saves+1, 0 // the new history may lack saves that the old one had
	b.mu.Unlock()
	return b.load(b.db)
}

// applyLogs adds the commit of a decision about saves.
func (b *builder) applyLogs(d *format.Decision) error {
	c, err := b.changeOf(d)
	if err != nil {
		return err
	}
	if b.eraser.view.set != b.cfg.Store.Erased() {
		c.Drop()
		return errErasedChanged
	}
	b.cfg.Store.Losses().LeaveTrace(b.cfg.Dir) // without one, checkNotAhead takes each lost commit for an access rule
	return c.Commit()
}

// proposal is a decision whose change the leader has computed already.
type proposal struct {
	number uint64
	followed
	change *gitrepo.Change
}

// takeProposed returns the change of the last proposal if that was d, or nil. It forgets the proposal.
func (b *builder) takeProposed(d *format.Decision) *gitrepo.Change {
	p := b.proposed
	b.proposed = proposal{}
	if p.change == nil || p.number == d.Number && p.followed == followedOf(d) && p.change.Current(b.repo) {
		return p.change
	}
	p.change.Drop()
	return nil
}

// changeOf makes a commit of main from the commits of the wiki that a decision names.
func (b *builder) changeOf(d *format.Decision) (*gitrepo.Change, error) {
	if c := b.takeProposed(d); c != nil {
		return c, nil
	}
	if d.Rules != b.cfg.Rules {
		return nil, fmt.Errorf("it needs version %d of the merge rules, and this node has %d; update erwik on all nodes", d.Rules, b.cfg.Rules)
	}
	edits, err := b.read(d.Logs)
	if err != nil {
		return nil, err
	}
	c := b.repo.Begin(nil)
	t := &treeChange{b: b, c: c, logs: make(map[storage.LogID]format.LogHead, len(d.Logs))}
	for _, l := range d.Logs {
		t.logs[l.Log] = l
	}
	if err := t.changePaths(edits); err != nil {
		c.Drop()
		return nil, err
	}
	for _, l := range d.Logs {
		key, _ := l.Log.AppendBinary([]byte{'L'})
		c.Batch.Set(key, append(binary.BigEndian.AppendUint64(nil, l.Sequence), l.Tip[:]...))
	}
	c.Batch.Delete([]byte{'P'})
	b.setState(c, d)
	if err := t.commit(d, edits.all); err != nil {
		c.Drop()
		return nil, err
	}
	return c, nil
}

func (b *builder) setState(c *gitrepo.Change, d *format.Decision) {
	c.Batch.Set([]byte{'S'}, append(binary.BigEndian.AppendUint64(nil, d.Number), d.Quorum.String()...))
	c.Batch.Set(followedKey(d.Number), followedOf(d).encode())
	if stated := b.stated.at(d); statesFingerprint(d) || stated != b.stated {
		c.Batch.Set([]byte(fingerprintKey), binary.BigEndian.AppendUint64(nil, uint64(stated)))
	}
	if b.stored != b.eraser.view.set {
		c.Batch.Set([]byte(erasedKey), b.eraser.view.encode())
	}
	if b.eraser.isRewriting() {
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
func (b *builder) contained(log storage.LogID) (format.LogHead, error) { return containedIn(b.db, log) }

func containedIn(db *table.Table, log storage.LogID) (format.LogHead, error) {
	key, _ := log.AppendBinary([]byte{'L'})
	value, err := lookUp(db, key)
	if err != nil || value == nil {
		return format.LogHead{Log: log}, err
	}
	return format.LogHead{Log: log, Sequence: binary.BigEndian.Uint64(value), Tip: storage.Hash(value[8:])}, nil
}

// read returns the commits between what main contains and new ends of logs.
func (b *builder) read(logs []format.LogHead) (*edits, error) {
	e := &edits{byPath: make(map[string][]storage.Revision), recompute: make(map[string]bool)}
	for _, l := range logs {
		old, err := b.contained(l.Log)
		if err != nil {
			return nil, err
		}
		before, now := map[storage.LogID]uint64{}, map[storage.LogID]uint64{}
		if old.Sequence > 0 {
			if before, err = b.cfg.Store.Resolve(old); err != nil {
				return nil, err
			}
		}
		if l.Sequence > 0 {
			if now, err = b.cfg.Store.Resolve(l); err != nil {
				return nil, err
			}
		}
		for id, sequence := range now {
			added, err := b.readSpan(storage.Span{Log: id, After: before[id], UpTo: sequence})
			if err != nil {
				return nil, err
			}
			e.all = append(e.all, added...)
			for _, r := range added {
				e.byPath[r.Path] = append(e.byPath[r.Path], r)
			}
		}
		for id, sequence := range before { // what a ban has revoked
			revoked, err := b.readSpan(storage.Span{Log: id, After: now[id], UpTo: sequence})
			if err != nil {
				return nil, err
			}
			for _, r := range revoked {
				e.recompute[r.Path] = true
				e.byPath[r.Path] = append(e.byPath[r.Path], r)
			}
		}
	}
	return e, nil
}

// applyPush adds the commits of a push to main.
func (b *builder) applyPush(d *format.Decision) error {
	r, err := b.cfg.Store.Revision(d.Push.Pack)
	if err != nil {
		return err
	}
	missing, err := b.cfg.Store.MissingBytes(r.Arrival)
	if err != nil || missing > 0 {
		return errors.Join(err, errIncomplete)
	}
	manifest, err := manifestOf(b.cfg.Store, d.Push.Pack)
	if err != nil {
		return err
	}
	c, err := b.main.prepare(b.ctx, b.repo, d.Push.Tip, manifest)
	if err != nil {
		return err
	}
	b.setState(c, d)
	c.Batch.Set([]byte{'P'}, d.After[:])
	c.Batch.Set([]byte(pusherKey), d.Push.Pack[:])
	return c.Commit()
}

// nameResult computes the commit of a decision about saves before the leader makes it, so that nodes which defer main
// know its tip. It keeps the change for when the decision is applied.
func (b *builder) nameResult(d *format.Decision) {
	c, err := b.changeOf(d)
	if err != nil {
		return // applying the decision tries again, and reports it
	}
	d.Result, _ = c.Tip()
	b.proposed = proposal{d.Number, followedOf(d), c}
}

// dropChanges forgets what was computed ahead.
func (b *builder) dropChanges() {
	b.main.keep(storage.Hash{}, nil)
	if b.proposed.change != nil {
		b.proposed.change.Drop()
	}
	b.proposed = proposal{}
}

// breakOff notes that an erasure ends the chain at the last applied decision.
func (b *builder) breakOff() {
	b.chainEnded = true
	b.eraser.beginRewrite()
}
