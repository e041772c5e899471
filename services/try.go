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
)

// repeatable reports whether a request may reach an instance twice.
func repeatable(r *http.Request) bool {
	return slices.Contains([]string{"GET", "HEAD", "OPTIONS", "PUT", "DELETE"}, r.Method) && r.Header.Get("Upgrade") == ""
}

// RoundTrip implements http.RoundTripper. It tries the instances of a service one after the other.
func (g *gateway) RoundTrip(r *http.Request) (*http.Response, error) {
	to, _ := r.Context().Value(callKey{}).(call)
	fits := func(st *Status) bool { return to.inside || st.External }
	all := g.s.turn(to.service, true, fits)
	switch {
	case len(all) > 0:
	case g.s.has(to.service, fits):
		return nil, fmt.Errorf("%w: %s", errNoInstance, to.service)
	case !to.inside:
		return nil, &Refusal{Status: http.StatusForbidden, Text: "this service is not for callers from outside"}
	default:
		return nil, &Refusal{Status: http.StatusNotFound, Text: fmt.Sprintf("there is no service %q; see /-/services", to.service)}
	}
	body, whole, err := readBody(r)
	if err != nil {
		return nil, err
	}
	var answer *http.Response
	all = all[:min(len(all), 3)]
	for i, st := range all {
		last := i == len(all)-1
		again, answered := r.Clone(r.Context()), func() bool { return true }
		if !last && whole && repeatable(r) {
			again, answered = g.untilFailing(r, st)
		}
		again.Body = body()
		if slices.ContainsFunc(all, func(other *Status) bool { return other != st && !other.lastFailed.Load() }) {
			again.Header.Set(othersHeader, "1")
		}
		if answer, err = g.send(again, st); !answered() && err == nil {
			answer.Body.Close()
			answer, err = nil, errNoAnswer
		}
		st.lastFailed.Store(err != nil || answer.StatusCode >= 500)
		unsent := isUnsent(err)
		if err == nil {
			unsent = whole && answer.Header.Get(unsentHeader) != ""
			answer.Header.Del(unsentHeader)
		}
		failed := err != nil || answer.StatusCode == http.StatusBadGateway || answer.StatusCode == http.StatusServiceUnavailable
		if !failed || last || r.Context().Err() != nil || !unsent && !(whole && repeatable(r)) {
			break
		}
		if answer != nil {
			answer.Body.Close()
		}
	}
	if err == nil && to.shared && answer.StatusCode == http.StatusSwitchingProtocols { // it bypasses guardedWriter
		dropOriginHeaders(answer.Header)
	}
	return answer, err
}

// unsentHeader marks the answer of another node if the instance has got nothing of the call.
const unsentHeader = "Erwik-Unsent"

// isUnsent reports whether a call has failed before the instance got anything of it.
func isUnsent(err error) bool {
	var dial *net.OpError
	return errors.As(err, &dial) && dial.Op == "dial" || errors.Is(err, errNoInstance) || errors.Is(err, gobreaker.ErrOpenState) ||
		errors.Is(err, gobreaker.ErrTooManyRequests)
}

// errNoAnswer means that an instance stopped working before it answered.
var errNoAnswer = errors.New("the instance has stopped working")

// untilFailing returns a copy of a request that is given up if the health check of its instance fails. The caller
// must call answered, which reports false if that has happened.
func (g *gateway) untilFailing(r *http.Request, st *Status) (again *http.Request, answered func() bool) {
	ctx, cancel := context.WithCancel(r.Context())
	var over atomic.Bool
	waiting, end := context.WithCancel(ctx)
	timer := time.AfterFunc(slowAnswer, func() {
		if g.s.awaitFailure(waiting, st) && over.CompareAndSwap(false, true) {
			cancel()
		}
	})
	return r.Clone(ctx), func() bool {
		timer.Stop()
		end()
		return over.CompareAndSwap(false, true)
	}
}

// readBody returns a function that gives the body for each try, and whether it can give it after a try has used it.
func readBody(r *http.Request) (body func() io.ReadCloser, whole bool, err error) {
	if r.Body == nil || r.Body == http.NoBody {
		return func() io.ReadCloser { return http.NoBody }, true, nil
	}
	if r.ContentLength < 0 || r.ContentLength > maxBuffered {
		return func() io.ReadCloser { return io.NopCloser(r.Body) }, false, nil
	}
	text, err := io.ReadAll(io.LimitReader(r.Body, maxBuffered))
	return func() io.ReadCloser { return io.NopCloser(bytes.NewReader(text)) }, true, err
}

// send passes a request to one instance.
func (g *gateway) send(r *http.Request, st *Status) (*http.Response, error) {
	owner := st.owner
	r.Header.Set(keyHeader, st.key)
	if owner == g.s.self {
		answer, err := innerTransport{g}.RoundTrip(r)
		if owner = st.checker; !st.listed || !isUnsent(err) || owner == g.s.self || owner.IsZero() {
			return answer, err
		}
		r.Header.Set(keyHeader, st.key) // the node that checks it reaches it
	}
	r.URL.Scheme, r.URL.Host = "http", owner.String()
	return g.mesh.RoundTrip(r)
}
