package gitmain

import (
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// nextPush returns an archive or a push that can be decided, or nil, and when to look again.
func (l *leader) nextPush() (*format.Push, time.Duration) {
	archive := l.builder.nextArchive()
	if archive == nil {
		return l.nextRequest()
	}
	if l.votersHave(archive) && l.builder.isSound(archive.Hash) {
		return &format.Push{Pack: archive.Hash}, 0
	}
	push, _ := l.nextRequest()
	return push, retryEvery
}

// isSound reports whether an archive can be applied.
func (b *builder) isSound(archive storage.Hash) bool {
	c, err := b.changeOfArchive(archive)
	if err == nil {
		c.Drop()
	}
	return err == nil
}

// votersHave reports whether a majority of the voters has a commit and its chunks.
func (l *leader) votersHave(c *storage.Commit) bool {
	at, err := l.cfg.Store.Place(c)
	if err != nil {
		return false
	}
	synced, err := l.cfg.Quorum.Synced(l.ctx, []storage.Span{{Log: at.Log, After: at.Sequence - 1, UpTo: at.Sequence}})
	return err == nil && synced[0] >= at.Sequence
}

// nextRequest returns a push that follows the tip of main, or nil, and when to look again.
func (l *leader) nextRequest() (*format.Push, time.Duration) {
	l.mu.Lock()
	requests := l.requests
	l.requests = nil
	l.mu.Unlock()
	wait := time.Minute
	var left []request
	defer func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.requests = append(left, l.requests...)
	}()
	for i, r := range requests {
		if l.builder.repo.Has(r.push.Tip) || l.cfg.Clock().Sub(r.at) > requestTime && !l.cfg.Quorum.Requested(r.push.Tip) {
			continue
		}
		ready, over := l.ready(&r.push)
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
func (l *leader) ready(p *format.Push) (ready, over bool) {
	if !l.cfg.Quorum.Requested(p.Tip) {
		return false, false
	}
	r, err := l.cfg.Store.Revision(p.Pack)
	if err != nil {
		return false, false
	}
	if missing, err := l.cfg.Store.MissingBytes(r.Arrival); err != nil || missing > 0 || !l.votersHave(r.Commit) {
		return false, false
	}
	manifest, err := manifestOf(l.cfg.Store, p.Pack)
	if err != nil {
		return false, true
	}
	c, err := l.main.prepare(l.ctx, l.builder.repo, p.Tip, manifest)
	if err != nil {
		return false, true
	}
	base, _ := l.builder.repo.Tip()
	if !base.IsZero() && !c.Follows(p.Tip, base) {
		c.Drop()
		return false, true
	}
	l.main.keep(p.Tip, c)
	return true, false
}

// request is a push that waits for a decision of this node.
type request struct {
	push format.Push
	from storage.NodeID
	at   time.Time
}
