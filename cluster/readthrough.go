package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/erwik/erwik/cluster/internal/batch"
	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

const (
	// maxHeads and maxHeadsPath bound an answer of heads: the heads of one page, and
	// its path.
	maxHeads     = 64
	maxHeadsPath = storage.MaxPath
	// readThroughTime is how long a reader waits for a neighbor's page. The first burst of a copy can
	// fill the queue of a line for seconds.
	readThroughTime = 5 * time.Second
)

var (
	// ErrWhole means that this node misses nothing that its neighbors have.
	ErrWhole     = errors.New("cluster: nothing is missing")
	errHeads     = errors.New("cluster: answer has other heads than requested")
	errNoLender  = errors.New("cluster: no quick neighbor has all that is missing here")
	errLongHeads = errors.New("cluster: the heads do not fit into one answer")

	errLenderCopies = errors.New("cluster: this node is copying, too")
)

// ReadThrough asks one of the [Node.Lenders] for the heads of a path. It returns the head commits, then
// the commits that they follow, and the name of the source. Without heads and error, the source has no such
// path. It verifies hashes and signatures, and stores nothing. It fails while the source has access rules
// that are missing here.
func (n *Node) ReadThrough(ctx context.Context, path string) (heads int, records []storage.Record, from string, err error) {
	if n.lacking.Load() == 0 && n.Copying() == nil {
		return 0, nil, "", ErrWhole
	}
	ctx, cancel := context.WithTimeout(ctx, readThroughTime)
	defer cancel()
	select {
	case n.loans.slots <- struct{}{}:
		defer func() { <-n.loans.slots }()
	case <-ctx.Done():
		return 0, nil, "", ctx.Err()
	}
	begin := time.Now()
	err = errNoLender
	for _, peer := range n.Lenders() {
		heads, records, err = n.askHeads(ctx, peer, path)
		if err == nil {
			err = n.clearHeads(ctx, peer, records[:heads])
		}
		if err == nil {
			n.loans.update(peer, func(state *lender) { state.failures = 0 })
			return heads, records, n.NameOf(peer), nil
		}
		n.log.Debug("read through a neighbor", "node", peer.Short(), "err", err)
		if ctx.Err() == nil {
			continue
		}
		if time.Since(begin) > readThroughTime/2 { // else the reader has left, or has waited for a slot
			n.loans.pause(peer)
		}
		break
	}
	n.awaitEndOfCopy(ctx)
	return 0, nil, "", err
}

// awaitEndOfCopy lets Copying catch up if the last commit has just arrived. Then the caller can tell that
// it needs no neighbor any more.
func (n *Node) awaitEndOfCopy(ctx context.Context) {
	for n.Copying() != nil {
		whole := false
		n.do(func(c *mesh.Core, _ mesh.Time) {
			holding := c.Holding()
			whole = holding.Confirmed && holding.Rumored == 0 && c.Lacking() == 0 && !c.Behind()
		})
		if !whole || !task.Sleep(ctx, mesh.TickEvery/5) {
			return
		}
	}
}

// NameOf returns the name of a node for people.
func (n *Node) NameOf(id storage.NodeID) (name string) {
	n.do(func(c *mesh.Core, _ mesh.Time) {
		if r := c.EventRecord(id); r != nil {
			name = r.Name
		} else if m, isCarried := n.carriedMember(c, id); isCarried {
			name = m.Name
		}
	})
	return name
}

// askHeads asks one neighbor.
func (n *Node) askHeads(ctx context.Context, peer storage.NodeID, path string) (heads int, records []storage.Record, err error) {
	conn, err := n.loanConn(ctx, peer)
	if err != nil {
		return 0, nil, err
	}
	answer, err := conn.Request(ctx, pullconn.FrameHeads, []byte(path))
	if err != nil || len(answer) == 0 {
		return 0, nil, err
	}
	heads = int(answer[0])
	unpacked, err := n.packer.Unpack(nil, answer[1:])
	if err != nil {
		return 0, nil, err
	}
	err = batch.ParseRecords(unpacked, nil, func(r storage.Record) error {
		if r.Path != path || len(records) >= maxHeads {
			return errHeads
		}
		// This node may not know all members yet, so it relies on the neighbor's
		// check of membership.
		if err := r.Check(); err != nil {
			return err
		}
		records = append(records, r)
		return nil
	})
	if err == nil && heads > len(records) {
		err = errHeads
	}
	if err != nil {
		n.count("read_through")
		return 0, nil, fmt.Errorf("read %q through %s: %w", path, peer.Short(), err)
	}
	return heads, records, nil
}

// serveHeads answers the request of a neighbor: the number of heads (1 byte), then
// records.
func (n *Node) serveHeads(request *pullconn.Request) ([]byte, error) {
	body := request.Body
	if len(body) == 0 || len(body) > maxHeadsPath {
		return nil, errors.New("cluster: malformed path")
	}
	if n.Copying() != nil { // the neighbor has not heard of that yet
		return nil, errLenderCopies
	}
	store := n.cfg.Store
	found, err := store.Heads(string(body))
	if err != nil || len(found) == 0 {
		return nil, err
	}
	seen := make(map[storage.Hash]bool)
	var unpacked []byte
	add := func(h storage.Hash) (storage.Record, bool, error) {
		r, err := store.Record(h)
		if err != nil || len(seen) >= maxHeads || len(unpacked)+len(r.Content)+storage.MaxRecord > batch.MaxSize {
			return r, false, err
		}
		if store.Erased().Has(h) && r.Erasable() { // the neighbor may not know of the erasure yet
			r.Erased, r.Content = true, nil
		}
		if !seen[h] {
			seen[h] = true
			unpacked = batch.AppendRecord(unpacked, r, nil)
		}
		return r, true, nil
	}
	var parents []storage.Hash
	for _, h := range found {
		r, fits, err := add(h.Hash)
		if err != nil || !fits {
			return nil, cmp.Or(err, errLongHeads)
		}
		parents = append(parents, r.Parents...)
	}
	for _, h := range parents {
		if len(found) < 2 {
			break // only merges need them
		}
		if _, fits, err := add(h); err != nil || !fits {
			break
		}
	}
	return n.packer.Pack([]byte{byte(len(found))}, unpacked), nil
}
