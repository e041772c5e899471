package storage

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage/format"
)

// This file saves the copies of detached commits; see recovery_reissueindex.go.

// The size of one batch of copies. It may have one more, to keep a rename together.
const (
	reissueCommits = 1024
	reissueBytes   = 8 << 20
)

// dropPendingOfGaps discards received commits that are queued in memory for a commit log in which disk damage has left
// a gap. It runs when the store gives up on the lost commits, and is about to replace their successors with copies.
// Merging a backup may have queued those successors a second time, and they would wait forever for a lost parent.
func (s *Store) dropPendingOfGaps() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for log := range s.logs.detached.logs {
		for len(s.mu.pending.logs[log]) > 0 {
			s.mu.pending.pop(log)
		}
	}
}

// rebase makes sure that the drafts about to be saved can be replicated. After disk damage, a draft's parent may follow
// a lost commit, and other nodes cannot accept it. They apply this node's commits in order, so the draft would block
// all later ones too.
//
// In that case rebase saves replicable copies of the affected revisions, and returns drafts that build on the copies.
// It does not modify the caller's slice, and takes no lock in an undamaged store.
func (s *Store) rebase(ctx context.Context, drafts []Draft) ([]Draft, error) {
	hasHistory := func(d Draft) bool { return d.Kind.HasHeads() }
	if !s.recovery.reissues.hasDetached.Load() || !slices.ContainsFunc(drafts, hasHistory) {
		return drafts, nil
	}
	if !s.db.beginCall() {
		return nil, ErrClosed
	}
	defer s.db.endCall()
	s.recovery.reissues.writing.Lock()
	defer s.recovery.reissues.writing.Unlock()
	p := s.newReissuePlan()
	for _, d := range drafts {
		if err := p.addParents(d); err != nil {
			return nil, err
		}
	}
	var governed []Draft
	for path := range p.heads {
		governed = append(governed, Draft{Kind: KindPage, Path: path})
	}
	if err := p.save(ctx, governed); err != nil {
		return nil, err
	}
	drafts = slices.Clone(drafts)
	for i := range drafts {
		if err := p.moveDraft(&drafts[i]); err != nil {
			return nil, err
		}
	}
	return drafts, nil
}

// moveDraft rewrites the draft d after revisions that follow a lost commit were replaced by copies with new hashes. It
// points the parents and the rename source of d at the copies. It does the same for d.IfHeads, the revisions that d
// expects to be the latest, but only if they were the latest before the copying. A stale edit thus still fails with
// ErrHeadsMoved.
func (p *reissuePlan) moveDraft(d *Draft) (err error) {
	d.From = p.sourceOf(d.From)
	before, isPlanned := p.heads[d.Path]
	if !isPlanned {
		return nil
	}
	if d.Parents, err = p.standIns(d.Parents); err != nil {
		return err
	}
	if !d.CheckHeads || !sameHeads(before, d.IfHeads) {
		return nil
	}
	if d.IfHeads, err = p.standIns(d.IfHeads); err != nil {
		return err
	}
	now, err := p.s.db.readHeads(d.Path)
	d.IfHeads = slices.DeleteFunc(d.IfHeads, func(h Hash) bool { // a copy may have bridged the gap between two heads
		return !slices.ContainsFunc(now, func(head Head) bool { return head.Hash == h })
	})
	return err
}

// save carries out the plan: it saves replicable copies of commits that other nodes cannot accept because an earlier
// commit is lost. It writes synced batches, and completed batches stay after an error.
//
// The given drafts are not saved. They only tell the pre-save hook, [Gate], which paths are affected, so that it can
// save the access rules for those paths first.
func (p *reissuePlan) save(ctx context.Context, governed []Draft) error {
	queue, err := p.ordered()
	if err != nil || len(queue) == 0 {
		return err
	}
	if gate := p.s.gate.Load(); gate != nil {
		if err := (*gate).BeforeSave(ctx, governed); err != nil {
			return err
		}
	}
	for len(queue) > 0 {
		if err := errors.Join(ctx.Err(), p.s.dir.checkSpace(0)); err != nil {
			return err
		}
		t, count, err := p.applyBatch(queue)
		if err != nil {
			return fmt.Errorf("save the commits behind a gap again: %w", err)
		}
		if err := t.finish(); err != nil {
			return err
		}
		queue = queue[count:]
	}
	return nil
}

// applyBatch takes the write lock, and applies one batch with copies of the first commits in queue, which other nodes
// cannot get because an ancestor is lost. It returns the batch, on which the caller calls finish to wait for the disk,
// and how many commits of queue it has dealt with.
func (p *reissuePlan) applyBatch(queue []Hash) (*tx, int, error) {
	s := p.s
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := errors.Join(s.mu.failed, s.startLog()); err != nil {
		return nil, 0, err
	}
	t := s.begin()
	t.copying = true
	count, err := p.fill(t, queue)
	if err != nil {
		return nil, 0, errors.Join(err, t.batch.Close())
	}
	return t, count, t.apply()
}

// fill copies commits from queue, which other nodes cannot get because an ancestor is lost, into the batch t until t is
// full. Then it adds a record that maps these originals to their copies. It returns how many commits it has dealt with,
// including those that need no copy. A full batch may still take a deletion, so that the two commits of a rename stay
// together.
func (p *reissuePlan) fill(t *tx, queue []Hash) (int, error) {
	var done []reissue
	for i, h := range queue {
		r, err := p.s.db.checkedRecord(h)
		if err != nil {
			return 0, err
		}
		mayEndRename := r.Kind == KindDelete && i <= reissueCommits
		if (i >= reissueCommits || t.batch.Len() >= reissueBytes) && !mayEndRename {
			break
		}
		made, err := p.addCopy(t, r)
		if err != nil {
			return 0, fmt.Errorf("commit %s: %w", h, err)
		}
		p.copies[h] = made
		done = append(done, reissue{Original: h, Copy: made})
	}
	return len(done), t.addReissueRecord(done)
}

// addReissueRecord adds to the batch a record of done, the old and new hashes of commits that were saved again because
// an ancestor is lost. The record replicates like any commit, so every node can follow a reference to an old hash. It
// is named after the first old hash, so done must not be empty.
func (t *tx) addReissueRecord(done []reissue) error {
	value, err := json.Marshal(reissueValue{done})
	if err != nil {
		return err
	}
	key := done[0].Original.String()
	content, err := (&format.Envelope{Key: key, Clock: 1, Value: value}).Encode()
	if err != nil {
		return err
	}
	_, err = t.addNew(&Draft{Kind: KindRecord, Path: format.RecordPath(reissueType, key), Content: content, Author: Ident{Name: t.s.cfg.Name}})
	return err
}

// addCopy adds a replicable copy of r to the batch t. Other nodes cannot accept r itself, because an earlier commit is
// lost. addCopy returns the copy's hash, or zero if r needs no copy. If the lost commit has just been recovered, the
// page will have both revisions, so r is queued for a merge with its copy.
func (p *reissuePlan) addCopy(t *tx, r Record) (Hash, error) {
	d, err := p.draftOf(r)
	if err != nil || d == nil {
		return Hash{}, err
	}
	detached, err := p.s.db.isDetached(r.Commit)
	if err != nil {
		return Hash{}, err
	}
	if !detached && r.Kind.HasHeads() { // the gap has just closed
		t.rejoined = append(t.rejoined, r.Commit)
	}
	p.copied++
	return t.addNew(d)
}

// addNew makes a commit from the draft d, signs it as the next entry of this node's log, adds it to the batch, and
// returns its hash. Unlike [Store.Save], it neither calls the hook that precedes saves nor checks the disk's space; the
// caller has done both.
func (t *tx) addNew(d *Draft) (Hash, error) {
	c, err := t.s.prepare(d, t.s.cfg.Clock())
	if err != nil {
		return Hash{}, err
	}
	err = t.addDraft(d, c, nil)
	return c.Hash, err
}

// draftOf prepares a replicable copy of r, a commit that other nodes cannot accept because an earlier one is lost. The
// copy has the same content, author and message, but intact parents. References to erasure records that were also
// copied are updated. The caller holds the write lock.
//
// It returns nil if r should not be copied. That applies to the data of a git push, erased content, a ban or unban
// without effect, a deletion with no parent left, and an admission that ownAdmission rejects.
func (p *reissuePlan) draftOf(r Record) (*Draft, error) {
	s := p.s
	// A pack serves only its decision. An erased deletion is needed, because what follows it is another page.
	if r.Kind == KindPush || s.erased.covers(r.Commit) && r.Kind != KindDelete || s.members.void[r.Hash] != "" {
		return nil, nil
	}
	parents, err := p.parentsOf(r.Commit)
	if err != nil || r.Kind == KindDelete && len(parents) == 0 {
		return nil, err
	}
	c := s.erased.shown(r.Commit)
	d := &Draft{
		Kind: c.Kind, Path: c.Path, Content: r.Content, Parents: parents, From: p.sourceOf(c.From),
		Author: c.Author, Message: c.Message, Import: c.Import, CommitterEmail: c.Committer.Email,
	}
	if c.Kind == KindAdmit && c.Log.Node != s.self {
		return s.members.ownAdmission(r, d)
	}
	named, err := s.db.erasuresNamedBy(r)
	for _, h := range named {
		d.Content = bytes.ReplaceAll(d.Content, []byte(h.String()), []byte(p.copyOf(h).String()))
	}
	return d, err
}

// ownAdmission adapts d, a copy of the commit r, for signing by the local node. In r, another node admitted someone to
// the mesh, but disk damage has made r impossible to replicate. ownAdmission clears the flag that means "the admitted
// node invited me", which held only for the original signer. It returns nil if the admitted node is the local node or
// is not a member, so that a copy never lets anyone new in.
func (m *membership) ownAdmission(r Record, d *Draft) (*Draft, error) {
	a, err := format.ParseAdmission(r.Commit, r.Content)
	_, isRemoved := m.revocations[a.Node]
	if err != nil || a.Node == m.self || !m.graph.accepted[a.Node] || isRemoved {
		return nil, err
	}
	a.Sponsor = false
	d.Content = a.Encode()
	return d, nil
}
