package pullconn

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/erwik/erwik/cluster/internal/batch"
)

// Call is a request of this end that waits for answers.
type Call struct {
	conn   *Conn
	id     uint64
	frames chan Frame
	gone   chan struct{} // closed when the answer is not needed
}

// Ask sends a request. The caller must end it with Forget or Cancel.
func (p *Conn) Ask(kind byte, body []byte) (*Call, error) {
	p.mu.Lock()
	if p.err != nil {
		p.mu.Unlock()
		return nil, p.err
	}
	p.next++
	a := &Call{conn: p, id: p.next, frames: make(chan Frame, CallBuffer), gone: make(chan struct{})}
	p.asked[a.id] = a
	p.mu.Unlock()
	if err := p.send(kind, a.id, body); err != nil {
		a.Forget()
		return nil, err
	}
	return a, nil
}

// Request sends a request that has one answer, and returns the answer.
func (p *Conn) Request(ctx context.Context, kind byte, body []byte) ([]byte, error) {
	a, err := p.Ask(kind, body)
	if err != nil {
		return nil, err
	}
	defer a.Forget()
	f, err := a.Await(ctx, nil)
	if err == nil {
		err = EndError(f.Body)
	}
	if err != nil {
		return nil, err
	}
	return f.Body[1:], nil
}

// Frames returns the frames of the response, for a caller that cannot wait in Await.
func (a *Call) Frames() <-chan Frame { return a.frames }

// Received is [Conn.Received] of its connection.
func (a *Call) Received() int64 { return a.conn.Received() }

// Forget drops the rest of the response. It may be called repeatedly.
func (a *Call) Forget() {
	p := a.conn
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.asked[a.id] == a {
		delete(p.asked, a.id)
		close(a.gone)
	}
}

// Cancel is Forget, and asks the far end to send no more.
func (a *Call) Cancel() {
	a.Forget() // first, so that no unread frame blocks the connection
	a.conn.send(frameCancel, a.id, nil)
}

// ErrDue means that AwaitUntil has reached its deadline.
var ErrDue = errors.New("cluster: no frame before the deadline")

// AwaitUntil is Await that returns ErrDue at a deadline, unless that is zero.
func (a *Call) AwaitUntil(ctx context.Context, due time.Time, progress func(bytes int)) (Frame, error) {
	if due.IsZero() {
		return a.Await(ctx, progress)
	}
	limited, cancel := context.WithDeadline(ctx, due)
	defer cancel()
	f, err := a.Await(limited, progress)
	if ctx.Err() == nil && limited.Err() != nil && err == limited.Err() {
		return f, ErrDue
	}
	return f, err
}

// Await waits for a frame. It calls progress with the received bytes of a long frame.
func (a *Call) Await(ctx context.Context, progress func(bytes int)) (Frame, error) {
	select {
	case f := <-a.frames:
		return f, nil
	default:
	}
	conn := a.conn
	var look <-chan time.Time
	if progress != nil {
		ticker := time.NewTicker(progressEach)
		defer ticker.Stop()
		look = ticker.C
	}
	for last := conn.Received(); ; {
		select {
		case f := <-a.frames:
			return f, nil
		case <-conn.done:
			select {
			case f := <-a.frames:
				return f, nil
			default:
				return Frame{}, conn.err
			}
		case <-ctx.Done():
			return Frame{}, ctx.Err()
		case <-look:
			if received := conn.Received(); received != last {
				progress(int(received - last))
				last = received
			}
		}
	}
}

// EndError returns the error that the last frame of a response reports, or nil.
func EndError(body []byte) error {
	if len(body) > 0 && body[0] == EndComplete {
		return nil
	}
	if len(body) == 0 {
		return batch.ErrMalformed
	}
	return fmt.Errorf("cluster: neighbor refused the pull: %.200q", body[1:])
}
