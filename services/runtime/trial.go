// This file stands between a version on trial and its node, so that the program can start as usual, and yet
// changes nothing. It reads the real buckets, with its own writes laid over them. Its messages reach nobody, and it
// gets none. What would need a real effect to be answered is refused.

package runtime

import (
	"bytes"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

// maxBytes bounds the keys and values that one trial writes.
const maxBytes = 32 << 20

// trialGuard serves one trial. It is safe for concurrent use.
type trialGuard struct {
	mu      sync.Mutex
	written map[key]value
	bytes   int
	first   string // what was refused
	refused chan struct{}
}

type key struct{ bucket, name string }

type value struct {
	data    []byte
	deleted bool
}

// newTrialGuard returns a guard that has seen no writes.
func newTrialGuard() *trialGuard {
	return &trialGuard{written: make(map[key]value), refused: make(chan struct{})}
}

// Refused is closed when the program has not got something that a real instance would get. From then on, a failure
// of the trial says nothing about the version.
func (g *trialGuard) Refused() <-chan struct{} { return g.refused }

// FirstRefusal names that, or is empty.
func (g *trialGuard) FirstRefusal() string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.first
}

func (g *trialGuard) note(what string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.first == "" {
		g.first = what
		close(g.refused)
	}
}

func (g *trialGuard) refuse(what string) error {
	g.note(what)
	return api.Refuse(http.StatusServiceUnavailable, "trial", "the real start follows", "a version on trial gets no %s", what)
}

// CheckCall refuses a call to a service, unless its method promises to change nothing.
func (g *trialGuard) CheckCall(r *http.Request, service string) error {
	isSafe := r.Method == http.MethodGet || r.Method == http.MethodHead || r.Method == http.MethodOptions
	if isSafe && r.Header[api.ReplyToHeader] == nil && r.Header["Upgrade"] == nil {
		return nil
	}
	return g.refuse("call that may change the service " + service)
}

// Routes returns the routes of messages and buckets as a trial gets them. One that it does not know is refused.
func (g *trialGuard) Routes(real []route.Route) []route.Route {
	return api.Map(real, func(row route.Route) route.Route {
		row.Handler.Serve = g.handlerOf(row)
		return row
	})
}

func (g *trialGuard) handlerOf(row route.Route) func(route.Call) error {
	switch name := row.Method + " " + strings.TrimPrefix(row.Path, route.V1); name {
	case "GET topics", "GET kv", "GET kv/{bucket}":
		return row.Handler.Serve
	case "GET kv/{bucket}/{key:.+}", "GET objects":
		return func(c route.Call) error { return g.get(c, row.Handler.Serve) }
	case "PUT kv/{bucket}/{key:.+}":
		return route.Returns(g.put).Serve
	case "DELETE kv/{bucket}/{key:.+}":
		return route.NoContent(func(c route.Call) error { return g.write(c, value{deleted: true}) }).Serve
	case "POST topics/{subject:.+}":
		return route.Returns(publish).Serve
	case "GET topics/{subject:.+}":
		return g.subscribe
	case "PUT retention/{subject:.+}":
		return route.JSON(keep).Serve
	}
	return func(c route.Call) error { return g.refuse("response to " + row.Method + " " + c.R.URL.EscapedPath()) }
}

func keyOf(c route.Call) key {
	if uri, err := url.Parse(c.Query("uri")); err == nil && c.Var("bucket") == "" {
		return key{uri.Host, strings.TrimPrefix(uri.Path, "/")}
	}
	return key{c.Var("bucket"), c.Var("key")}
}

func (g *trialGuard) get(c route.Call, real func(route.Call) error) error {
	k := keyOf(c)
	g.mu.Lock()
	v, isOwn := g.written[k]
	g.mu.Unlock()
	switch {
	case !isOwn:
		return real(c)
	case v.deleted:
		return api.Refuse(http.StatusNotFound, "no_key", "put it first", "the bucket %s has no key %q", k.bucket, k.name)
	}
	c.Download()
	http.ServeContent(c.W, c.R, "", time.Time{}, bytes.NewReader(v.data))
	return nil
}

func (g *trialGuard) put(c route.Call) (api.Key, error) {
	data, err := io.ReadAll(io.LimitReader(c.R.Body, maxBytes))
	if err != nil {
		return api.Key{}, err
	}
	k := keyOf(c)
	uri := url.URL{Scheme: "erwik", Host: k.bucket, Path: "/" + k.name}
	stored := api.Key{Key: k.name, URI: uri.String(), Kind: "durable", Size: int64(len(data))}
	if c.Query("ttl") != "" {
		stored.Kind = "cached"
	}
	return stored, g.write(c, value{data: data})
}

func (g *trialGuard) write(c route.Call, v value) error {
	k := keyOf(c)
	if err := c.Principal().CheckBucket(k.bucket); err != nil {
		return err
	}
	if !g.store(k, v) {
		return g.refuse("room for further values")
	}
	return nil
}

func (g *trialGuard) store(k key, v value) (fits bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	size := len(k.bucket) + len(k.name) + len(v.data)
	if g.bytes+size > maxBytes {
		return false
	}
	g.bytes += size
	g.written[k] = v
	return true
}

func publish(c route.Call) (api.Published, error) {
	io.Copy(io.Discard, c.R.Body) // a client may not read before it has sent all
	return api.Published{Subject: c.Var("subject")}, c.Principal().CheckPublish(c.Var("subject"))
}

func keep(c route.Call, r api.Retention) (api.Topic, error) {
	return api.Topic{Subject: c.Var("subject"), Retention: r}, c.Principal().CheckSubscribe(c.Var("subject"))
}

// subscribe responds as for a subject on which nothing happens.
func (g *trialGuard) subscribe(c route.Call) error {
	if err := c.Principal().CheckSubscribe(c.Var("subject")); err != nil || c.R.Method == http.MethodHead {
		return err
	}
	if c.Query("from") != "" {
		g.note("replay of " + c.Var("subject"))
	}
	c.W.Header().Set("Content-Type", "text/event-stream; charset=utf-8")
	io.WriteString(c.W, ": subscribed\n\nevent: live\ndata: {}\n\n")
	http.NewResponseController(c.W).Flush()
	<-c.Context().Done()
	return nil
}
