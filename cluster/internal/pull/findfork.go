package pull

import (
	"context"
	"errors"
	"time"

	"github.com/erwik/erwik/storage"
)

// errDiverged means that pulled commits do not follow the local ones.
var errDiverged = errors.New("cluster: log differs from the neighbor's")

// forkTime bounds the search for one fork.
const forkTime = 2 * time.Minute

// FindFork searches the fork between a neighbor's log and the local one. It pulls earlier
// commits, twice as many each time, until the store finds the fork. The store turns
// the fork into branches, and normal pulls fetch the rest.
func (p *Puller) FindFork(peer storage.NodeID, log storage.LogID) {
	p.mu.Lock()
	busy := p.searching[log] || len(p.searching) >= maxForkSearches
	if !busy {
		p.searching[log] = true
	}
	p.mu.Unlock()
	if busy {
		return // the next comparison starts a new search
	}
	defer func() {
		p.mu.Lock()
		delete(p.searching, log)
		p.mu.Unlock()
	}()
	ctx, cancel := context.WithTimeout(p.life, forkTime)
	defer cancel()
	held := p.cfg.Store.Position(log)
	for step := uint64(1); ctx.Err() == nil; step *= 2 {
		after := held.Sequence - min(held.Sequence, step)
		err := p.FetchSpans(ctx, peer, []storage.Span{{Log: log, After: after, UpTo: held.Sequence + 1}})
		if now := p.cfg.Store.Position(log); now != held || after == 0 {
			return
		}
		if err != nil && !errors.Is(err, errDiverged) {
			p.cfg.Logger.Debug("search for fork", "from", peer.Short(), "err", err)
			return
		}
	}
}

// maxForkSearches bounds the searches that run at the same time.
const maxForkSearches = 4
