package gitmain

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// planTime is how long an erasure waits for main to be built. After that it does without.
const planTime = 45 * time.Second

// Rewrite says what an erasure does to main.
type Rewrite struct {
	// Dropped and Kept count the decisions that main loses and keeps.
	Dropped, Kept int
	// Pushes are the commits of kind push that must be erased too: those that have something erased, and those that
	// are off the new chain.
	Pushes []storage.Hash
	// Files are the files that only git has and that are lost, because they have something erased or cannot be saved.
	Files []string
}

// PlanErasure says what erasing commits of pages, files and deletions would do to main. It needs
// no majority, and builds main only if pushes are affected.
func (m *Main) PlanErasure(ctx context.Context, commits []storage.Hash, erasure api.GitErasure) (Rewrite, error) {
	return m.planErasure(ctx, tracesOf(m.cfg.Store, commits, erasure), func(context.Context, *gitOnlyFiles) {})
}

// PrepareErasure is [Main.PlanErasure], and also saves the files that only git has. They return to main once the pushes
// are erased.
func (m *Main) PrepareErasure(ctx context.Context, commits []storage.Hash, erasure api.GitErasure) (Rewrite, error) {
	return m.planErasure(ctx, tracesOf(m.cfg.Store, commits, erasure), m.eraser.saveArchives)
}

// plan works out one [Rewrite].
type plan struct {
	m       *Main
	traces  *traces
	pushes  []storage.Revision    // all that are not erased, as they have arrived
	tainted map[storage.Hash]bool // those of them that have traces
	pushed  map[storage.Hash]bool // the objects that they have
	all     []*format.Decision
	chain   []*format.Decision
	kept    int       // decisions of the chain
	built   *position // nil: the chain is an estimate
}

func (m *Main) planErasure(ctx context.Context, t *traces, saveArchives func(context.Context, *gitOnlyFiles)) (Rewrite, error) {
	p := &plan{m: m, traces: t, tainted: make(map[storage.Hash]bool), pushed: make(map[storage.Hash]bool)}
	if len(t.first) == 0 && t.holds == nil {
		return Rewrite{}, nil
	}
	if err := p.searchPushes(ctx); err != nil {
		return Rewrite{}, fmt.Errorf("search the git pushes: %w", err)
	}
	if err := p.findChain(ctx); err != nil {
		m.log.Warn("the decisions about the git branch main cannot be read, so an erasure takes all pushes", "err", err)
		for _, r := range p.pushes {
			p.tainted[r.Hash] = true
		}
	}
	doomed := p.doomed()
	if len(doomed) == 0 && p.kept == len(p.chain) {
		return Rewrite{}, ctx.Err()
	}
	g := p.collect(ctx, doomed)
	g.leaveOut(t)
	g.fitOn(m.cfg.Store.Disk())
	if t.sparesFiles {
		g.noteBorrowed(p.pushed)
	}
	if err := ctx.Err(); err != nil {
		return Rewrite{}, err
	}
	saveArchives(ctx, g)
	slices.Sort(g.lost)
	pushes := slices.SortedFunc(maps.Keys(doomed), storage.Hash.Compare)
	return Rewrite{Dropped: len(p.chain) - p.kept, Kept: p.kept, Pushes: pushes, Files: slices.Compact(g.lost)}, ctx.Err()
}

// searchPushes finds the tainted pushes. One that cannot be read counts among them.
func (p *plan) searchPushes(ctx context.Context) error {
	store := p.m.cfg.Store
	isPush := func(c *storage.Commit) bool { return c.Kind == storage.KindPush }
	err := store.Scan(ctx, nil, isPush, func(r storage.Revision, _ []byte) error {
		if !store.Erased().Has(r.Hash) {
			p.pushes = append(p.pushes, r)
		}
		return nil
	})
	slices.SortFunc(p.pushes, func(a, b storage.Revision) int { return cmp.Compare(a.Arrival, b.Arrival) })
	for _, r := range p.pushes {
		content, err := unpack(ctx, p.m.cfg.Store, r)
		if err != nil || p.traces.inPush(content) {
			p.tainted[r.Hash] = true
		}
		for _, h := range content.hashes {
			p.pushed[h] = true
		}
		for _, f := range content.files {
			p.pushed[hashBlob(f.data)] = true
		}
	}
	return cmp.Or(err, ctx.Err())
}

// affects reports whether the erasure changes what a decision makes.
func (p *plan) affects(d *format.Decision) bool {
	return p.traces.inDecision(d) || d.Push != nil && p.tainted[d.Push.Pack]
}

// findChain finds the decisions that main follows, and how many of them stay.
func (p *plan) findChain(ctx context.Context) (err error) {
	if p.all, err = p.m.decisions.all(ctx); err != nil {
		return err
	}
	if len(p.pushes) > 0 && slices.ContainsFunc(p.all, p.affects) {
		p.built = p.m.awaitPosition(ctx)
		if p.all, err = p.m.decisions.all(ctx); err != nil { // main may have moved
			return err
		}
	}
	if p.built != nil {
		p.chain, err = p.built.chain(p.all)
	}
	if p.built == nil || err != nil {
		p.built, p.chain = nil, likelyChain(p.all)
	}
	if p.kept = slices.IndexFunc(p.chain, p.affects); p.kept < 0 {
		p.kept = len(p.chain)
	}
	return nil
}

// doomed returns the pushes that must be erased.
func (p *plan) doomed() map[storage.Hash]storage.Revision {
	var later []*format.Decision // than an affected one of their quorum, on the chain or not
	affected := make(map[format.QuorumID]bool)
	for _, d := range p.all {
		if affected[d.Quorum] || p.affects(d) {
			affected[d.Quorum] = true
			later = append(later, d)
		}
	}
	kept, dropped, cutOff := packsOf(p.chain[:p.kept]), packsOf(p.chain[p.kept:]), packsOf(later)
	doomed := make(map[storage.Hash]storage.Revision)
	for _, r := range p.pushes {
		strays := !kept[r.Hash] && (cutOff[r.Hash] || p.kept < len(p.chain))
		if p.tainted[r.Hash] || dropped[r.Hash] || strays && r.Path != archivePath() {
			doomed[r.Hash] = r
		}
	}
	return doomed
}

func packsOf(decisions []*format.Decision) map[storage.Hash]bool {
	packs := make(map[storage.Hash]bool)
	for _, d := range decisions {
		if d.Push != nil {
			packs[d.Push.Pack] = true
		}
	}
	return packs
}

// collect gathers the files of the doomed pushes. It leaves out refused ones, whose senders know that.
func (p *plan) collect(ctx context.Context, doomed map[storage.Hash]storage.Revision) *gitOnlyFiles {
	g := newGitOnlyFiles()
	fromPack := func(r storage.Revision) {
		content, err := unpack(ctx, p.m.cfg.Store, r)
		if err != nil {
			p.m.log.Warn("the files of a git push cannot be kept in an erasure", "push", r.Hash.String(), "err", err)
		}
		g.addPush(content)
	}
	decided, onChain := packsOf(p.all), packsOf(p.chain)
	for i, d := range p.chain {
		if d.Push == nil || doomed[d.Push.Pack].Commit == nil {
			continue
		}
		g.source = cmp.Or(g.source, d.Push.Pack)
		if p.built == nil || g.addChanges(p.built.repo, d.After, p.tipAfter(i)) != nil {
			fromPack(doomed[d.Push.Pack])
		}
	}
	for _, r := range p.pushes {
		tip := tipOf(r.Commit)
		merged := p.built != nil && p.built.repo.Has(tip)
		wanted := tip.IsZero() || decided[r.Hash] || p.m.cfg.Quorum.Requested(tip)
		if doomed[r.Hash].Commit == nil || onChain[r.Hash] || merged || !wanted || r.Revoked {
			continue
		}
		g.source = cmp.Or(g.source, r.Hash)
		newer := maps.Clone(g.files)
		fromPack(r)
		if decided[r.Hash] && p.built != nil && !p.m.eraser.isRewriting() { // main has gone on without it
			maps.Copy(g.files, newer)
		}
	}
	return g
}

// tipAfter returns the tip of a built main after the decision at an index of the chain.
func (p *plan) tipAfter(i int) storage.Hash {
	if i+1 < len(p.chain) {
		return p.chain[i+1].After
	}
	return p.built.tip
}

// MustErasePush reports whether a push that an erasure has missed must go too, because it has something erased or
// follows a dropped commit. The erasure is in force already. If so, it saves the push's files that only git has.
func (m *Main) MustErasePush(ctx context.Context, push storage.Hash, erasure api.GitErasure) (bool, error) {
	r, err := m.cfg.Store.Revision(push)
	if err != nil || r.Erased || r.Kind != storage.KindPush {
		return false, err
	}
	set := m.cfg.Store.Erased()
	t := tracesOf(m.cfg.Store, slices.Collect(set.All()), erasure)
	content, err := unpack(ctx, m.cfg.Store, r)
	if errors.Is(err, errIncomplete) { // the node that has its content judges it, and can save its files
		return false, nil
	}
	must := err != nil || t.inPush(content)
	own := fingerprintOf(set)
	decided, current := false, false
	err = m.decisions.each(ctx, func(d *format.Decision, stated fingerprint) {
		if d.Push != nil && d.Push.Pack == push {
			decided, current = true, current || stated == own
		}
	})
	if err == nil && !must && !current && !content.tip.IsZero() {
		must, err = m.eraser.followsDropped(ctx, content)
	}
	if err != nil || !must {
		return false, err
	}
	if !r.Revoked && (decided || content.tip.IsZero()) {
		g := newGitOnlyFiles()
		g.source = push
		g.addPush(content)
		g.leaveOut(t)
		m.eraser.saveArchives(ctx, g)
	}
	return true, ctx.Err()
}

// followsDropped reports whether a push builds on a commit that an erasure has dropped. Without main, it may.
func (e *eraser) followsDropped(ctx context.Context, p *unpacked) (bool, error) {
	at := e.main.awaitPosition(ctx)
	if at == nil {
		return true, ctx.Err()
	}
	gone, err := e.findGone(ctx, at.repo)
	if err != nil {
		return false, err
	}
	return len(gone.below(p.object, linksOf(p.object(p.tip), "parent")...)) > 0, nil
}
