package gitmain

import (
	"errors"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// applyPush adds the commits of a push to main.
func (m *Main) applyPush(d *format.Decision) error {
	r, err := m.cfg.Store.Revision(d.Push.Pack)
	if err != nil {
		return err
	}
	missing, err := m.cfg.Store.MissingBytes(r.Arrival)
	if err != nil || missing > 0 {
		return errors.Join(err, errIncomplete)
	}
	manifest, err := m.manifest(d.Push.Pack)
	if err != nil {
		return err
	}
	c, err := m.prepare(m.ctx, m.repo, d.Push.Tip, manifest)
	if err != nil {
		return err
	}
	m.setState(c, d)
	c.Batch.Set([]byte{'P'}, d.After[:])
	c.Batch.Set([]byte(pusherKey), d.Push.Pack[:])
	return c.Commit()
}

// nextPush returns an archive or a push that can be decided, or nil, and when to look again.
func (m *Main) nextPush() (*format.Push, time.Duration) {
	archive := m.nextArchive()
	if archive == nil {
		return m.nextRequest()
	}
	if m.votersHave(archive) && m.isSound(archive.Hash) {
		return &format.Push{Pack: archive.Hash}, 0
	}
	push, _ := m.nextRequest()
	return push, retryEvery
}

// isSound reports whether an archive can be applied.
func (m *Main) isSound(archive storage.Hash) bool {
	c, err := m.changeOfArchive(archive)
	if err == nil {
		c.Drop()
	}
	return err == nil
}

// votersHave reports whether a majority of the voters has a commit and its chunks.
func (m *Main) votersHave(c *storage.Commit) bool {
	at, err := m.cfg.Store.Place(c)
	if err != nil {
		return false
	}
	synced, err := m.cfg.Quorum.Synced(m.ctx, []storage.Span{{Log: at.Log, After: at.Sequence - 1, UpTo: at.Sequence}})
	return err == nil && synced[0] >= at.Sequence
}

// nextRequest returns a push that follows the tip of main, or nil, and when to look again.
func (m *Main) nextRequest() (*format.Push, time.Duration) {
	m.mu.Lock()
	requests := m.requests
	m.requests = nil
	m.mu.Unlock()
	wait := time.Minute
	var left []request
	defer func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.requests = append(left, m.requests...)
	}()
	for i, r := range requests {
		if m.repo.Has(r.push.Tip) || m.cfg.Clock().Sub(r.at) > requestTime && !m.cfg.Quorum.Requested(r.push.Tip) {
			continue
		}
		ready, over := m.ready(&r.push)
		if ready {
			left = append(left, requests[i:]...) // the next step drops r once main has it
			return &r.push, wait
		}
		if !over {
			left, wait = append(left, r), retryEvery
		}
	}
	return nil, wait
}

// ready reports whether a push can be decided now. over means that it never can.
func (m *Main) ready(p *format.Push) (ready, over bool) {
	if !m.cfg.Quorum.Requested(p.Tip) {
		return false, false
	}
	r, err := m.cfg.Store.Revision(p.Pack)
	if err != nil {
		return false, false
	}
	if missing, err := m.cfg.Store.MissingBytes(r.Arrival); err != nil || missing > 0 || !m.votersHave(r.Commit) {
		return false, false
	}
	manifest, err := m.manifest(p.Pack)
	if err != nil {
		return false, true
	}
	c, err := m.prepare(m.ctx, m.repo, p.Tip, manifest)
	if err != nil {
		return false, true
	}
	base, _ := m.repo.Tip()
	if !base.IsZero() && !c.Follows(p.Tip, base) {
		c.Drop()
		return false, true
	}
	m.keep(p.Tip, c)
	return true, false
}
