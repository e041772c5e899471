package services

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"

	"github.com/sony/gobreaker/v2"

	"github.com/erwik/erwik/internal/lib/grpcwire"
	"github.com/erwik/erwik/internal/lib/upstream"
)

// breaker keeps calls from an instance whose last calls failed, and bounds their number.
type breaker struct {
	*gobreaker.CircuitBreaker[*http.Response]
	calls *quota
}

// innerTransport passes requests to instances of this node.
type innerTransport struct{ g *gateway }

// RoundTrip implements http.RoundTripper.
func (t innerTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	key, blamed := r.Header.Get(keyHeader), blame(r.Header.Get(othersHeader))
	r.Header.Del(othersHeader)
	r.Header.Del(keyHeader)
	if h := t.g.s.hostedAt(key); h != nil {
		return t.g.s.callHosted(h, r)
	}
	i := t.g.s.registered(key)
	if i == nil {
		return nil, fmt.Errorf("%w: it has just been removed", errNoInstance)
	}
	b := t.g.breaker(key)
	release, ok := b.calls.acquire(callerOf(r))
	if !ok {
		t.g.s.checks.doubt(key, "")
		return nil, errTooManyCalls
	}
	r.URL.Scheme, r.URL.Host = "http", i.Address
	if r.Body != nil && r.Body != http.NoBody {
		r.Body = callerBody{r.Body}
	}
	answer, err := b.Execute(func() (*http.Response, error) {
		answer, err := t.g.callRegistered(r, i)
		if err == nil && grpcwire.Outcome(answer) >= 500 {
			err = errStatus
		}
		if err != nil && !blamed.covers(answer) {
			err = excusedError{err}
		}
		return answer, err
	})
	if answer == nil {
		release()
		if r.Context().Err() == nil {
			t.g.s.checks.doubt(key, "")
		}
		return nil, err
	}
	answer.Body = upstream.OnClose(answer.Body, release)
	return answer, nil
}

var (
	errStatus       = errors.New("the instance answers with an error")
	errTooManyCalls = fmt.Errorf("%w: it has too many open calls, in all or from this client", errNoInstance)
	errCallerBody   = errors.New("read the body of the call")
)

// excusedError is a failure that the request may have caused. It does not count against the instance.
type excusedError struct{ error }

func (e excusedError) Unwrap() error { return e.error }

// callerBody marks errors of the caller's body, so that they do not count against the instance.
type callerBody struct{ io.ReadCloser }

// Read implements io.Reader.
func (b callerBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if err != nil && err != io.EOF {
		err = fmt.Errorf("%w: %w", errCallerBody, err)
	}
	return n, err
}

// isFull reports whether an instance of this node has as many open calls as it may have.
func (g *gateway) isFull(key string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	b := g.breakers[key]
	return b != nil && b.calls.exhausted()
}

// breaker returns the circuit breaker of an instance.
func (g *gateway) breaker(key string) *breaker {
	g.mu.Lock()
	defer g.mu.Unlock()
	b := g.breakers[key]
	if b == nil {
		if len(g.breakers) > 2*maxOwn {
			clear(g.breakers)
		}
		b = &breaker{calls: newQuota(maxCalls, maxCallsOfClient)}
		b.CircuitBreaker = gobreaker.NewCircuitBreaker[*http.Response](gobreaker.Settings{
			Name: key, Timeout: barTime, MaxRequests: 3,
			ReadyToTrip: func(c gobreaker.Counts) bool { return c.ConsecutiveFailures >= badCalls },
			IsExcluded: func(err error) bool { // the health check finds programs that do not listen
				var dial *net.OpError
				_, excused := errors.AsType[excusedError](err)
				return excused || errors.Is(err, context.Canceled) || errors.Is(err, errCallerBody) || errors.As(err, &dial) && dial.Op == "dial"
			},
			OnStateChange: func(key string, _, to gobreaker.State) {
				if to == gobreaker.StateOpen {
					g.s.checks.doubt(key, fmt.Sprintf("%d calls in a row failed", badCalls))
				}
			},
		})
		g.breakers[key] = b
	}
	return b
}
