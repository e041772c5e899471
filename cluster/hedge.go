package cluster

import (
	"context"
	"crypto/tls"
	"fmt"
	"sync/atomic"
	"time"
)

// attempt is one way to connect. It calls connected once the far end has responded, and returns
// promptly when ctx ends.
type attempt func(ctx context.Context, connected func()) (*tls.Conn, error)

// firstOf returns the connection and the index of the first attempt that succeeds. The next
// attempt starts when one fails, or when the latest has not connected within delay. So a dead
// address costs little time, and a slow link carries one handshake. attempts must not be empty.
func firstOf(ctx context.Context, delay time.Duration, attempts []attempt) (conn *tls.Conn, winner int, failure error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type result struct {
		index int
		conn  *tls.Conn
		err   error
	}
	results, connected := make(chan result), make([]atomic.Bool, len(attempts))
	hedge := time.NewTimer(delay)
	defer hedge.Stop()
	started, running := 0, 0
	startNext := func() {
		if started == len(attempts) || conn != nil {
			return
		}
		i := started
		started, running = started+1, running+1
		hedge.Reset(delay)
		go func() {
			c, err := attempts[i](ctx, func() { connected[i].Store(true) })
			results <- result{i, c, err}
		}()
	}
	for startNext(); running > 0; {
		select {
		case <-hedge.C:
			if !connected[started-1].Load() {
				startNext()
			}
		case r := <-results:
			running--
			switch {
			case r.err != nil:
				failure = joinInLine(failure, r.err)
				startNext()
			case conn == nil:
				conn, winner = r.conn, r.index
				cancel()
			default:
				r.conn.NetConn().Close()
			}
		}
	}
	if conn == nil {
		return nil, 0, failure
	}
	return conn, winner, nil
}

// joinInLine is errors.Join for a message of one line.
func joinInLine(first, next error) error {
	if first == nil {
		return next
	}
	return fmt.Errorf("%w; %w", first, next)
}
