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

// dropPendingOfGaps ends the wait of detached commits that a backup has brought once more.
func (s *Store) dropPendingOfGaps() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for log := range s.logs.detached.logs {
		for len(s.mu.pending.logs[log]) > 0 {
			s.mu.pending.pop(log)
		}
	}
}

// rebase returns drafts without detached parents, which would block this node's whole log for the others. It first
// reissues the histories of their paths.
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

// moveDraft puts a draft on the copies of its parents.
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

// save carries the plan out. The gate sees governed first, so that the rules precede the copies in this node's log.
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

// applyBatch copies the first commits of a queue, and returns how many it has dealt with.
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

// fill adds copies to a batch, and then the record that lists them.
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

// addCopy returns zero if the commit needs none.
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

func (t *tx) addNew(d *Draft) (Hash, error) {
	c, err := t.s.prepare(d, t.s.cfg.Clock())
	if err != nil {
		return Hash{}, err
	}
	err = t.addDraft(d, c, nil)
	return c.Hash, err
}

// draftOf returns the copy of a commit, or nil. The caller holds mu.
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

// ownAdmission turns the copy of another node's admission into one that this node can sign, or returns nil.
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
