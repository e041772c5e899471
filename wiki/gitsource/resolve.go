package gitsource

import (
	"context"
	"fmt"
	"hash"
	"sync"
	"sync/atomic"

	"github.com/go-git/go-git/v5/plumbing"
)

const (
	maxChain = 4095 // deltas on top of one another; git has the same limit
	// maxRemade is how often the size limit of a pack may be spent while it is indexed. A base that has left the
	// cache is made again.
	maxRemade = 4
	// maxShared is the largest object with which several goroutines resolve a pack. Each holds three at once.
	maxShared = maxCached / 8
)

// deltas lists the unresolved deltas of a pack by their bases.
type deltas struct {
	mu      sync.Mutex
	onEntry map[int32][]int32
	onHash  map[plumbing.Hash][]int32
}

// take returns the deltas on a resolved entry. Each is returned once, though a pack may have its base twice.
func (d *deltas) take(entry int32, h plumbing.Hash) []int32 {
	d.mu.Lock()
	defer d.mu.Unlock()
	taken := append(d.onEntry[entry], d.onHash[h]...)
	delete(d.onEntry, entry)
	delete(d.onHash, h)
	return taken
}

// indexer says how packs are indexed.
type indexer struct {
	newHash func() hash.Hash // of SHA-1
	workers int
	step    func(done, total int) // reports progress, in the caller's goroutine
}

// index checks a pack and computes the hashes of all its objects, so that no index file has to be trusted.
func (x indexer) index(ctx context.Context, part packPart, cache *objectCache) (*packFile, error) {
	p := &packFile{part: part, cache: cache}
	waiting, err := p.scan(ctx, x.newHash())
	if err != nil {
		return nil, err
	}
	if err := x.resolve(ctx, p, waiting); err != nil {
		return nil, err
	}
	p.byHash = make(map[plumbing.Hash]int32, len(p.entries))
	for i, e := range p.entries {
		if e.kind.IsDelta() {
			return nil, fmt.Errorf("object at %d: %w: the pack lacks the base of this delta", e.offset, errNoObject)
		}
		p.byHash[e.hash] = int32(i)
	}
	return p, nil
}

// resolution is the work that the goroutines of an indexer share.
type resolution struct {
	waiting *deltas
	roots   []int32      // the entries that are no deltas
	begun   atomic.Int64 // roots
	done    atomic.Int64 // entries
	made    atomic.Int64 // bytes
}

// resolve gives each delta its base, kind and hash. A whole object with all deltas above it belongs to one goroutine.
func (x indexer) resolve(ctx context.Context, p *packFile, waiting *deltas) error {
	work, workers := &resolution{waiting: waiting}, x.workers
	for i, e := range p.entries {
		if !e.kind.IsDelta() {
			work.roots = append(work.roots, int32(i))
		}
		if e.size > maxShared {
			workers = 1
		}
	}
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	run := func(progress func()) {
		r := resolver{resolution: work, reader: p.newReader(), sum: x.newHash(), progress: progress}
		if err := r.run(ctx); err != nil {
			fail(err)
		}
	}
	var others sync.WaitGroup
	for range workers - 1 {
		others.Go(func() { run(func() {}) })
	}
	run(func() { x.step(int(work.done.Load()), len(p.entries)) })
	others.Wait()
	return context.Cause(ctx)
}

// resolver is one goroutine of a resolution.
type resolver struct {
	*resolution
	reader   *packReader
	sum      hash.Hash
	progress func()
	resolved int // by this one

	last        int32 // the entry that it resolved last, and its content; the cache refuses large ones
	lastContent []byte
}

// pendingDelta is a delta whose base is resolved.
type pendingDelta struct{ entry, base, depth int32 }

// run takes roots until none is left, and resolves their deltas depth first. So bases are mostly still in the cache.
func (r *resolver) run(ctx context.Context) error {
	r.last = noBase
	var stack []pendingDelta
	push := func(base, depth int32) {
		for _, entry := range r.waiting.take(base, r.reader.entries[base].hash) {
			stack = append(stack, pendingDelta{entry, base, depth})
		}
		r.count()
	}
	for ctx.Err() == nil {
		if len(stack) == 0 {
			next := int(r.begun.Add(1)) - 1
			if next >= len(r.roots) {
				return nil
			}
			push(r.roots[next], 1)
			continue
		}
		d := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		if err := r.resolve(d); err != nil {
			return err
		}
		push(d.entry, d.depth+1)
	}
	return nil
}

func (r *resolver) count() {
	r.done.Add(1)
	r.resolved++
	if r.resolved%256 == 0 {
		r.progress()
	}
}

func (r *resolver) resolve(d pendingDelta) (err error) {
	e := &r.reader.entries[d.entry]
	if d.depth > maxChain {
		return fmt.Errorf("object at %d: %w: over %d deltas on top of one another", e.offset, errObject, maxChain)
	}
	e.base, e.kind = d.base, r.reader.entries[d.base].kind
	before, base := r.reader.made, r.lastContent
	if r.last != d.base {
		if base, err = r.reader.content(d.base); err != nil {
			return err
		}
	}
	content, err := r.reader.build(d.entry, base)
	if err != nil {
		return err
	}
	r.last, r.lastContent = d.entry, content
	r.reader.keep(d.entry, content)
	beginHash(r.sum, *e)
	r.sum.Write(content)
	r.sum.Sum(e.hash[:0])
	if made := r.made.Add(r.reader.made - before); made > maxRemade*r.reader.maxExpanded() {
		return fmt.Errorf("object at %d: the pack expands to over %d bytes", e.offset, made)
	}
	return nil
}
