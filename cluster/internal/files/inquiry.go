package files

import (
	"context"
	"errors"
	"slices"

	"golang.org/x/time/rate"

	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/storage"
)

var errInquiryOver = errors.New("cluster: no more questions")

// inquiry finds out which chunks the neighbors have, by requesting the last byte of each. Every release answers that.
// What a node announces does not tell: a small one has its own uploads, and a whole one may have lost a file.
type inquiry struct {
	node      Node
	witnesses []*witness // the best first
}

// witness is a neighbor that is being asked.
type witness struct {
	link     routing.Source
	requests *rate.Limiter // shared with its transfers
	atOnce   int
	conn     *pullconn.Conn
	failed   bool // it is asked no more
}

// newInquiry returns an inquiry of the present neighbors, which the caller closes.
func (f *Fetcher) newInquiry() *inquiry {
	f.mu.Lock()
	defer f.mu.Unlock()
	q := &inquiry{node: f.node}
	for _, p := range f.peers {
		q.witnesses = append(q.witnesses, &witness{link: p.link, requests: p.requests, atOnce: maxRequests(p)})
	}
	return q
}

func (q *inquiry) close() {
	for _, w := range q.witnesses {
		if w.conn != nil && !w.usesPullConn() {
			w.conn.Close(errInquiryOver)
		}
	}
}

func (q *inquiry) canAsk(ctx context.Context) bool {
	return ctx.Err() == nil && slices.ContainsFunc(q.witnesses, func(w *witness) bool { return !w.failed })
}

// findAbsent returns some chunks of file that no neighbor is known to have, or none if all are offered. It begins with
// the last one alone, because a broken transfer leaves the first ones.
func (q *inquiry) findAbsent(ctx context.Context, file []storage.MissingChunk) []storage.MissingChunk {
	last := len(file) - 1
	if absent := q.askAll(ctx, file[last:]); len(absent) > 0 {
		return absent
	}
	return q.askAll(ctx, file[:last])
}

// askAll returns the chunks that no neighbor has confirmed.
func (q *inquiry) askAll(ctx context.Context, chunks []storage.MissingChunk) []storage.MissingChunk {
	for _, w := range q.witnesses {
		var left []storage.MissingChunk
		for some := range slices.Chunk(chunks, w.atOnce) {
			left = append(left, q.ask(ctx, w, some)...)
		}
		chunks = left
	}
	return chunks
}

// ask returns the chunks that w has not confirmed.
func (q *inquiry) ask(ctx context.Context, w *witness, chunks []storage.MissingChunk) (left []storage.MissingChunk) {
	if w.failed {
		return chunks
	}
	ctx, cancel := context.WithTimeout(ctx, patience(w.link.Thin()))
	defer cancel()
	var calls []*pullconn.Call
	for _, m := range chunks {
		call, err := q.send(ctx, w, m)
		if err != nil {
			w.failed = true
			break
		}
		calls = append(calls, call)
	}
	for i, call := range calls {
		_, size, err := awaitPiece(ctx, call, 1)
		if err != nil || size != int64(chunks[i].Size) {
			left = append(left, chunks[i])
		}
	}
	w.failed = w.failed || ctx.Err() != nil
	return append(left, chunks[len(calls):]...)
}

func (q *inquiry) send(ctx context.Context, w *witness, m storage.MissingChunk) (_ *pullconn.Call, err error) {
	switch {
	case w.conn != nil:
	case w.usesPullConn():
		w.conn, err = q.node.PullConn(ctx, w.link.Node)
	default:
		w.conn, err = q.node.DialFiles(ctx, w.link.Node)
	}
	if err != nil {
		return nil, err
	}
	if err := w.requests.Wait(ctx); err != nil {
		return nil, err
	}
	return askPiece(w.conn, m.ID, m.Size-1, 1)
}

// usesPullConn follows the rule of [Fetcher.connect].
func (w *witness) usesPullConn() bool { return w.link.Thin() && !w.link.Tunnel }
