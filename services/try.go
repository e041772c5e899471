package services

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/sony/gobreaker/v2"

	"github.com/erwik/erwik/internal/lib/grpcwire"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/registry"
)

// repeatable reports whether a request may reach an instance twice.
func repeatable(r *http.Request) bool {
	return slices.Contains([]string{"GET", "HEAD", "OPTIONS", "PUT", "DELETE"}, r.Method) && r.Header.Get("Upgrade") == ""
}

// RoundTrip implements http.RoundTripper. It passes a call to an instance that the caller may use.
func (g *gateway) RoundTrip(r *http.Request) (*http.Response, error) {
	to, _ := r.Context().Value(callKey{}).(call)
	if reservation, _ := g.s.reservation(to.service); reservation.IsApp {
		if err := prepareAppCall(r, to); err != nil {
			return nil, err
		}
	}
	if toll := g.toll.Load(); toll != nil {
		return g.passToll(*toll, r, to)
	}
	caller, _ := registry.CallerOf(r, to.guest) // only a toll refuses an invalid token
	registry.NameCaller(r.Header, caller)
	all, err := g.choose(r, to)
	if err != nil {
		return nil, err
	}
	return g.deliver(r, all, to)
}

func (g *gateway) deliver(r *http.Request, all []*Status, to call) (*http.Response, error) {
	answer, err := g.tryAll(r, all, to.depth)
	if err == nil && to.shared && answer.StatusCode == http.StatusSwitchingProtocols { // it bypasses guardedWriter
		dropOriginHeaders(answer.Header)
	}
	if err == nil {
		dropWikiCookies(answer.Header)
	}
	if err == nil && registry.AppUserOf(r) != nil {
		protectAppResponse(answer.Header)
	}
	return answer, err
}

// tryAll sends a request to one instance after the other, until one answers or a repetition could do harm. A node
// that can't be reached gets one more try at the end, because its relay may just have died.
func (g *gateway) tryAll(r *http.Request, all []*Status, depth int) (*http.Response, error) {
	body, whole, err := readBody(r)
	if err != nil {
		return nil, err
	}
	mayRepeat := whole && repeatable(r) && depth <= 1                   // repetitions at each level of nested calls would multiply
	attempt := attemptOf(g.s.view.seed, r, body, whole && len(all) > 1) // a lone instance is compared with no other
	var unreached []*Status
	woke := false
	for queue, tries, sent := all, 1, 0; ; tries++ {
		st := queue[0]
		queue = queue[1:]
		second := slices.Contains(unreached, st)
		if second {
			if !task.Sleep(r.Context(), rerouteTime) {
				return nil, r.Context().Err()
			}
		}
		again := r // the proxy's own copy serves if there can be no other try
		if len(all) > 1 || st.owner != g.s.self || st.deployed || !whole {
			again = r.Clone(r.Context())
		}
		again.Body = bodyOfTry(r, body, whole)
		if !whole && st.owner != g.s.self {
			delegateTries(again.Header, st, queue)
		}
		blamed := attempt.blames(st, all)
		if blamed != noFailure {
			again.Header.Set(othersHeader, string(blamed))
		}
		send := g.send
		if mayRepeat && len(queue) > 0 {
			send = g.sendUntilFailing
		}
		answer, err := send(again, st)
		g.noteForwarded(r, st, err)
		unsent := isUnsent(err)
		refused := err == nil && answer.Header.Get(unsentHeader) != ""
		switch {
		case (unsent || refused) && st.unlessFull: // declining an offer is no failure
		case unsent || refused:
			st.outcomes.missed(attempt)
		case err != nil || grpcwire.Outcome(answer) >= 500:
			st.outcomes.failed(attempt, blamed.covers(answer) && r.Context().Err() == nil)
		default:
			st.outcomes.succeeded(attempt)
		}
		if st.unlessFull && !unsent && !refused { // it has taken the offer, and needs no second try
			queue = slices.DeleteFunc(slices.Clone(queue), func(other *Status) bool { return other.key == st.key })
		}
		if err == nil {
			if unsent = whole && refused; !refused {
				noteReached(r)
			}
			answer.Header.Del(unsentHeader)
			hideInstance(answer.Header, st)
			if answer.StatusCode != http.StatusBadGateway && answer.StatusCode != http.StatusServiceUnavailable {
				return answer, nil
			}
		} else if st.owner != g.s.self && (unsent || !errors.Is(err, context.DeadlineExceeded)) {
			siblings := slices.DeleteFunc(slices.Clone(queue), func(other *Status) bool { return other.owner != st.owner })
			queue = slices.DeleteFunc(slices.Clone(queue), func(other *Status) bool { return other.owner == st.owner })
			if !second {
				queue, unreached = slices.Concat(queue, []*Status{st}, siblings), append(unreached, st)
			}
		}
		if !unsent {
			sent++
		}
		if !unsent && err != nil {
			noteReached(r)
		}
		if len(queue) == 0 && !woke && (unsent || mayRepeat && err != nil && st.owner != g.s.self) {
			var down error
			queue, down = g.lastResort(r, all)
			woke = true
			if down != nil && unsent && err != nil { // as for the calls that come once the registry has noticed
				err = down
			}
		}
		if !unsent && !mayRepeat || len(queue) == 0 || sent == maxSent || tries == maxTries || r.Context().Err() != nil {
			return answer, err
		}
		if refused { // a node's text is short, and reading it saves the connection
			io.CopyN(io.Discard, answer.Body, maxBuffered)
		}
		if answer != nil {
			answer.Body.Close()
		}
	}
}

func noteReached(r *http.Request) {
	if to, _ := r.Context().Value(callKey{}).(call); to.reached != nil {
		*to.reached = true
	}
}

// unsentHeader marks the answer of another node if the instance has got nothing of the call.
const unsentHeader = "Erwik-Unsent"

// isUnsent reports whether a call has failed before the instance got anything of it.
func isUnsent(err error) bool {
	var dial *net.OpError
	return errors.As(err, &dial) && dial.Op == "dial" || errors.Is(err, errNoInstance) || errors.Is(err, gobreaker.ErrOpenState) ||
		errors.Is(err, gobreaker.ErrTooManyRequests)
}

// sendUntilFailing is send, but gives up if the instance fails its health check before it answers.
func (g *gateway) sendUntilFailing(r *http.Request, st *Status) (*http.Response, error) {
	ctx, cancel := context.WithCancel(r.Context())
	waiting, end := context.WithCancel(ctx)
	defer end()
	var over atomic.Bool
	timer := time.AfterFunc(slowAnswer, func() {
		if g.s.awaitFailure(waiting, st) && over.CompareAndSwap(false, true) {
			cancel()
		}
	})
	defer timer.Stop()
	answer, err := g.send(r.WithContext(ctx), st)
	if over.CompareAndSwap(false, true) {
		return answer, err
	}
	if err == nil {
		answer.Body.Close()
	}
	return nil, fmt.Errorf("call %s: the instance has stopped working: %w", st.Service, context.DeadlineExceeded)
}

// readBody buffers a short body, so that the call can be repeated. It leaves other bodies unread, and reports false.
func readBody(r *http.Request) (body []byte, whole bool, err error) {
	if r.Body == nil || r.Body == http.NoBody {
		return nil, true, nil
	}
	if r.ContentLength < 0 || r.ContentLength > maxBuffered {
		return nil, false, nil
	}
	body, err = io.ReadAll(io.LimitReader(r.Body, maxBuffered))
	return body, true, err
}

// bodyOfTry takes the results of readBody. A try cannot close a streamed body, which the next try may need.
func bodyOfTry(r *http.Request, body []byte, whole bool) io.ReadCloser {
	switch {
	case !whole:
		return io.NopCloser(r.Body)
	case len(body) > 0:
		return io.NopCloser(bytes.NewReader(body))
	}
	return http.NoBody
}

// send passes a request to one instance.
func (g *gateway) send(r *http.Request, st *Status) (*http.Response, error) {
	owner := st.owner
	r.Header.Set(keyHeader, st.key)
	if st.unlessFull {
		r.Header.Set(offerHeader, "1")
	}
	if owner == g.s.self {
		answer, err := innerTransport{g}.RoundTrip(r)
		if owner = st.checker; !st.listed || !isUnsent(err) || owner == g.s.self || owner.IsZero() {
			return answer, err
		}
		r.Header.Set(keyHeader, st.key) // the node that checks it reaches it
	}
	r.URL.Scheme, r.URL.Host = "http", owner.String()
	if _, timed := ownTimeout(r, &st.Instance); timed || st.deployed {
		return g.patient.of(&st.Instance).RoundTrip(r)
	}
	return g.mesh.of(&st.Instance).RoundTrip(r)
}
