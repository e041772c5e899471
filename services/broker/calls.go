package broker

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/services/broker/bus"
)

const (
	maxCallTime = 16 * time.Minute      // above the longest timeout of a service
	maxResult   = bus.MaxMessage - 1024 // leaves room for headers
)

// CallLater serves a gateway call that has [api.ReplyToHeader]: it responds with 202, makes the call, and publishes
// the result. If it returns an error, it has done none of this.
func (b *Broker) CallLater(w http.ResponseWriter, r *http.Request, caller authz.Principal, call http.HandlerFunc) error {
	to, hops, id := r.Header.Get(api.ReplyToHeader), hopsOf(nats.Header(r.Header))+1, rand.Text()
	if err := caller.CheckPublish(to); err != nil || b == nil {
		return cmp.Or(err, errOff)
	}
	if hops > maxHops {
		return api.Refuse(http.StatusLoopDetected, "hop_limit", "end the cycle", "the call has passed %d services, the hop limit", maxHops)
	}
	if err := b.waiting.acquire("open requests and asynchronous calls"); err != nil {
		return err
	}
	later, err := detach(w, r)
	started := err == nil && b.tasks.Go(func(context.Context) {
		defer b.waiting.release()
		later.Header.Set(api.CallHeader, id)
		later.Header.Set(api.HopsHeader, strconv.Itoa(hops))
		result := b.record(later, call).message(to, hops)
		result.Header.Set(api.CallHeader, id)
		b.post(result)
	})
	if !started {
		b.waiting.release()
		return cmp.Or(err, errClosed)
	}
	w.Header().Set(api.CallHeader, id)
	w.WriteHeader(http.StatusAccepted)
	return nil
}

// detach returns a copy of a request that outlives its connection.
func detach(w http.ResponseWriter, r *http.Request) (*http.Request, error) {
	http.NewResponseController(w).SetReadDeadline(time.Now().Add(stallTime))
	body, err := io.ReadAll(io.LimitReader(r.Body, bus.MaxMessage+1))
	if err != nil {
		return nil, api.BadRequest("body", "%v", err)
	}
	if len(body) > bus.MaxMessage {
		return nil, errMessageSize
	}
	later := r.Clone(context.Background())
	later.Body, later.ContentLength, later.TransferEncoding = io.NopCloser(bytes.NewReader(body)), int64(len(body)), nil
	for _, name := range []string{api.ReplyToHeader, "Accept-Encoding", "Expect", "Upgrade"} {
		later.Header.Del(name)
	}
	return later, nil
}

// response collects a response that fits into a message.
type response struct {
	header  http.Header
	status  int
	body    []byte
	failure string
}

// record makes a call. An incomplete response becomes status 502.
func (b *Broker) record(r *http.Request, call http.HandlerFunc) (w *response) {
	// httputil.ReverseProxy reports a broken body by a panic, and only below a server.
	ctx, cancel := context.WithTimeout(context.WithValue(b.ctx, http.ServerContextKey, new(http.Server)), maxCallTime)
	defer cancel()
	w = &response{header: http.Header{}}
	defer func() {
		aborted := recover()
		if aborted != nil && aborted != http.ErrAbortHandler {
			b.cfg.Logger.Error("a call for a message has panicked", "panic", aborted)
		}
		if aborted != nil || w.failure != "" || w.status == 0 {
			w = &response{status: http.StatusBadGateway, body: []byte(cmp.Or(w.failure, "the response broke off"))}
		}
	}()
	call(w, r.WithContext(route.WithResponseLimit(ctx, maxResult)))
	return w
}

// unreached reports whether no instance has got the call.
func (w *response) unreached() bool { return w.header.Get(api.UnreachedHeader) != "" }

func (w *response) Header() http.Header { return w.header }
func (w *response) Flush()              {}

func (w *response) WriteHeader(status int) {
	if status >= http.StatusOK {
		w.status = cmp.Or(w.status, status)
	}
}

func (w *response) Write(p []byte) (int, error) {
	if w.WriteHeader(http.StatusOK); len(w.body)+len(p) > maxResult {
		w.failure = "the response is too large for a message"
		return 0, io.ErrShortWrite
	}
	w.body = append(w.body, p...)
	return len(p), nil
}

func (w *response) message(to string, hops int) *nats.Msg {
	header := nats.Header{api.StatusHeader: {strconv.Itoa(w.status)}, api.HopsHeader: {strconv.Itoa(hops)}}
	if kind := w.header.Get("Content-Type"); kind != "" {
		header.Set("Content-Type", kind)
	}
	return &nats.Msg{Subject: to, Header: header, Data: w.body}
}
