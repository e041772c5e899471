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

// dropPendingOfGaps discards the received commits that wait in memory to continue a log in which damage has left a gap.
// It runs when the stored commits behind such gaps are about to be replaced by copies. A backup may have brought them a
// second time, and they would wait for ever for a lost parent.
func (s *Store) dropPendingOfGaps() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for log := range s.logs.detached.logs {
		for len(s.mu.pending.logs[log]) > 0 {
			s.mu.pending.pop(log)
		}
	}
}

// rebase keeps drafts, the commits about to be saved, from building on a parent that is stranded behind a commit lost
// to damage. Other nodes cannot get such a parent, so its child would block this node's whole log for them. rebase
// first saves copies of the page's stranded history, and returns drafts that build on the copies. It does not modify
// the caller's slice, and takes no lock if nothing is stranded.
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

// moveDraft updates d, a commit about to be saved, after revisions stranded behind a lost commit were replaced by
// copies. d then names the copies as its parents, as the source of a rename, and as the revisions that it expects to be
// the latest. That expectation is translated only if it was right before the copying, so an outdated edit still fails
// with ErrHeadsMoved.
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

// save writes the planned copies of commits that are stranded behind a lost one to this node's log, so that other nodes
// can get them. It uses synced batches; after an error, the finished ones stay. governed names the paths that the
// copies touch. It is only shown to the [Gate], the hook before each save, which can then put the access rules for
// those paths into the log first.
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

// addCopy adds to the batch t a copy of the commit r, which other nodes cannot get because an ancestor is lost. It
// returns the copy's hash, or zero if r needs no copy. If r is a revision whose ancestor has come back meanwhile, it is
// also queued for a merge with its copy.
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

// draftOf prepares a copy of the commit r, which other nodes cannot get because an ancestor is lost: the same content,
// author and message, on parents that they can get. If r refers to an order to erase content that was copied too, the
// draft refers to that copy. The caller holds the write lock.
//
// The draft is nil if there is nothing to pass on: for the pack of a git push, erased content, a ban without effect, a
// deletion with no parent left, and a commit that lets in a node which this node must not let in.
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

// ownAdmission adapts d, a copy of the commit r by which another node let a node into the mesh, so that this node can
// sign it after damage has made r impossible to send. It removes the claim that the signer has joined through the
// admitted node, which was true only of the first signer. It returns nil if the admitted node is this node or no
// member, so that a copy lets nobody new in.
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
