// Package prefetch lets a node that is catching up learn of lost rights before the pages that were saved earlier.
//
// A log enters a node only in its order, so a suspension waits behind every page before it. A node that stays behind
// therefore asks a neighbor for just the records about access among what it lacks. They are not stored: until their
// commits arrive, the directory lets them take rights away, and give none.
package prefetch

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"time"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/rpc"
	"github.com/erwik/erwik/storage"
)

// Stream names the protocol: one line of JSON with a [vector], and one with a [response].
const Stream = "erwik-prefetch"

const (
	pollEvery = 500 * time.Millisecond
	// A node asks once it has been behind for so many times the cost of the link. That is about what a question
	// costs, so a short backlog on a slow line just arrives.
	costsBeforeAsking = 16
	// pauseFactor makes the pause after a question that much longer.
	pauseFactor = 10
	askTime     = 2 * time.Minute
	scanTime    = 5 * time.Second // of the disk, for one response
	maxBytes    = 256 << 10       // of the records in one response
)

// vector says up to which sequence each log is of no interest.
type vector = map[storage.LogID]uint64

type response struct {
	Records []directory.Pending `json:"records,omitempty"`
	Scanned vector              `json:"scanned,omitempty"` // how far the logs were read
	More    bool                `json:"more,omitempty"`    // a limit has ended the scan
}

// Mesh leads to the neighbors.
type Mesh interface {
	rpc.Mesh
	// Behind reports whether some node is known to hold commits that are missing here.
	Behind() bool
	// Ahead returns the neighbors that do, with the time that 1 KiB takes from each.
	Ahead() map[storage.NodeID]time.Duration
}

// Fetcher asks, and responds.
type Fetcher struct {
	Store     *storage.Store
	Directory *directory.Directory
	Mesh      Mesh
	Logger    *slog.Logger
}

// Run asks whenever the node stays behind, until ctx ends.
func (f Fetcher) Run(ctx context.Context) {
	for ctx.Err() == nil {
		changed := f.Directory.Changed()
		s, err := f.Directory.Current()
		switch {
		case err == nil && (!s.HasAccounts || s.Awaiting()): // there is no right to take away
			task.Wait(ctx, 0, changed)
		case f.Mesh.Behind():
			f.catchUp(ctx)
		default:
			task.Sleep(ctx, pollEvery)
		}
	}
}

// catchUp returns when the node is no longer behind.
func (f Fetcher) catchUp(ctx context.Context) {
	scanned, due := vector{}, map[storage.NodeID]time.Time{}
	for f.Mesh.Behind() {
		for node, cost := range f.Mesh.Ahead() {
			wait := max(pollEvery, costsBeforeAsking*cost)
			if due[node].IsZero() {
				due[node] = time.Now().Add(wait)
			}
			if time.Now().Before(due[node]) {
				continue
			}
			more, err := f.ask(ctx, node, scanned)
			if err != nil {
				f.Logger.Debug("fetch changes of access first", "node", node.Short(), "err", err)
			}
			if !more {
				due[node] = time.Now().Add(pauseFactor * wait)
			}
		}
		if !task.Sleep(ctx, pollEvery) {
			return
		}
	}
	f.Directory.ForgetPending()
}

// ask hands the records beyond scanned to the directory, and advances scanned.
func (f Fetcher) ask(ctx context.Context, node storage.NodeID, scanned vector) (more bool, err error) {
	advance(scanned, f.Store.Vector())
	got, err := rpc.Call[response](ctx, f.Mesh, node, Stream, scanned, rpc.Limits{Time: askTime})
	if err != nil {
		return false, err
	}
	if err := f.Directory.AddPending(got.Records); err != nil {
		return false, err
	}
	return advance(scanned, got.Scanned) && got.More, nil
}

// advance raises a vector to another, and reports whether that has changed it.
func advance(v, to vector) (changed bool) {
	for log, sequence := range to {
		if sequence > v[log] {
			v[log], changed = sequence, true
		}
	}
	return changed
}

// Serve responds to another node, and closes the stream.
func (f Fetcher) Serve(from storage.NodeID, conn net.Conn) {
	if err := rpc.Handle(context.Background(), conn, rpc.Limits{Time: askTime}, f.respond); err != nil {
		f.Logger.Debug("send changes of access first", "node", from.Short(), "err", err)
	}
}

func (f Fetcher) respond(_ context.Context, theirs vector) (response, error) {
	found, err := f.scan(theirs)
	if err != nil {
		return response{}, fmt.Errorf("read logs: %w", err)
	}
	return found, nil
}

// scan reads only what the other node lacks, so it does not get slower with history.
func (f Fetcher) scan(theirs vector) (response, error) {
	var spans []storage.Span
	for log, sequence := range f.Store.Vector() {
		if sequence > theirs[log] {
			spans = append(spans, storage.Span{Log: log, After: theirs[log], UpTo: sequence})
		}
	}
	found, size, deadline := response{Scanned: vector{}}, 0, time.Now().Add(scanTime)
	err := f.Store.Range(spans, func(r storage.Record) bool {
		found.Scanned[r.Log] = r.Sequence
		if r.Kind == storage.KindRecord && strings.HasPrefix(r.Path, directory.RecordPrefix) {
			found.Records = append(found.Records, directory.Pending{Path: r.Path, Content: append([]byte(nil), r.Content...)})
			size += len(r.Content)
		}
		found.More = size > maxBytes || time.Now().After(deadline)
		return !found.More
	})
	return found, err
}
