package services

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/grpcwire"
	"github.com/erwik/erwik/internal/lib/h2c"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/internal/lib/upstream"
	"github.com/erwik/erwik/storage"
)

// The headers of a call between nodes.
const (
	keyHeader      = "Erwik-Instance"        // names the instance
	othersHeader   = "Erwik-Others-Work"     // which failures of this call count against the instance; see blame
	holdsHeader    = "Erwik-Holds"           // only asks whether the instance holds this transaction
	callerHeader   = "Erwik-Calling-Service" // names the service whose guest calls
	streamedHeader = "Erwik-Streamed"        // names the deployed service, if the sender cannot repeat the body
	nextHeader     = "Erwik-Next"            // the further tries of such a call
	offerHeader    = "Erwik-Unless-Full"     // a full instance may decline the call
	admittedHeader = "Erwik-Admitted"        // the sender knows that the service is an app, and has admitted the caller
)

// dropInnerHeaders removes the headers that only a gateway may set, also with the underscores that CGI reads as dashes.
func dropInnerHeaders(h http.Header) {
	for name := range h {
		switch http.CanonicalHeaderKey(strings.ReplaceAll(name, "_", "-")) {
		case othersHeader, holdsHeader, callerHeader, streamedHeader, nextHeader, offerHeader, admittedHeader,
			api.DepthHeader, api.CallerHeader, api.CallerNameHeader,
			api.SubjectHeader, api.AttemptHeader, api.ErrorHeader, api.ScheduleHeader:
			delete(h, name)
		}
	}
}

// gateway passes calls to instances, over the nodes that own them.
type gateway struct {
	s       *Services
	direct  transports    // to instances of this node
	untimed upstream.Pool // to these, for gRPC calls that have a deadline of their own
	mesh    transports    // to other nodes
	patient transports    // to these, for calls that have a deadline, or the timeout of a deployed service
	proxy   http.Handler
	inner   *http.Server // answers the calls of other nodes
	nodes   nodeListener
	toll    atomic.Pointer[api.Toll]

	waiting  *quota                      // by service
	bindings *lru.Cache[string, binding] // by transaction

	mu       sync.Mutex
	breakers map[string]*breaker // by key of an instance of this node
}

// buffers implements httputil.BufferPool.
type buffers struct{ pool sync.Pool }

// Get implements httputil.BufferPool.
func (b *buffers) Get() []byte {
	if free, ok := b.pool.Get().(*[]byte); ok {
		return *free
	}
	return make([]byte, 32<<10)
}

// Put implements httputil.BufferPool.
func (b *buffers) Put(buffer []byte) { b.pool.Put(&buffer) }

// nodeListener passes on connections of other nodes.
type nodeListener struct {
	conns  chan net.Conn
	closed chan struct{}
	once   *sync.Once
}

// Accept implements net.Listener.
func (l nodeListener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (l nodeListener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return nil
}

// Addr implements net.Listener.
func (l nodeListener) Addr() net.Addr { return &net.TCPAddr{} }

func newGateway(s *Services) *gateway {
	g := &gateway{s: s, breakers: make(map[string]*breaker), nodes: nodeListener{make(chan net.Conn), make(chan struct{}), new(sync.Once)}}
	g.waiting, g.bindings = newQuota(maxWaiting, maxWaitingForOne), lru.New[string, binding](maxTransactions, nil)
	direct := &http.Transport{
		DialContext: s.cfg.dialer(connectTime), MaxIdleConnsPerHost: maxIdle, IdleConnTimeout: idleTime,
		ResponseHeaderTimeout: answerTime, MaxResponseHeaderBytes: maxHeader, DisableCompression: true,
	}
	g.direct, g.untimed = toInstances(direct), h2c.NewTransport(withoutTimeout(direct))
	mesh := &http.Transport{
		DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
			host, _, _ := net.SplitHostPort(address)
			node, err := storage.ParseNodeID(host)
			if err != nil {
				return nil, err
			}
			conn, err := s.cfg.Mesh.DialNode(ctx, node)
			if err != nil {
				return nil, &net.OpError{Op: "dial", Net: "mesh", Err: err} // for isUnsent
			}
			return conn, nil
		},
		MaxIdleConnsPerHost: maxIdle, IdleConnTimeout: idleTime, ResponseHeaderTimeout: answerTime, DisableCompression: true,
	}
	g.mesh, g.patient = toNodes(mesh), toNodes(withoutTimeout(mesh))
	log := slog.NewLogLogger(s.log.Handler(), slog.LevelDebug)
	outer := &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.RawQuery = r.In.URL.RawQuery // ReverseProxy drops parameters that Go can't parse
			r.SetXForwarded()
			if r.In.URL.Scheme == "https" { // as a trusted proxy has reported
				r.Out.Header.Set("X-Forwarded-Proto", "https")
			}
		},
		Transport: g, BufferPool: &buffers{}, ErrorLog: log, ErrorHandler: g.fail,
	}
	g.proxy = grpcwire.Refusals(fullDuplex(outer))
	inner := &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.RawQuery = r.In.URL.RawQuery
			for _, name := range []string{"X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto"} {
				r.Out.Header[name] = r.In.Header[name]
			}
		},
		Transport: nodeTransport{g}, BufferPool: &buffers{}, ErrorLog: log,
		ErrorHandler: func(w http.ResponseWriter, r *http.Request, err error) {
			if isUnsent(err) {
				w.Header().Set(unsentHeader, "1")
			}
			g.fail(w, r, err)
		},
	}
	g.inner = &http.Server{Handler: fullDuplex(inner), ReadHeaderTimeout: answerTime, IdleTimeout: 2 * idleTime, ErrorLog: log}
	g.inner.Protocols, g.inner.HTTP2 = h2c.ServerProtocols(), nodeStreams()
	s.wg.Go(func() { g.inner.Serve(h2c.Listener{Listener: g.nodes}) })
	return g
}

func (g *gateway) close() {
	g.inner.Close()
	g.nodes.Close()
	g.direct.closeIdle()
	g.untimed.CloseIdleConnections()
	g.mesh.closeIdle()
	g.patient.closeIdle()
}

// plainConn hides that a connection uses TLS. net/http refuses its protocol (ALPN).
type plainConn struct{ net.Conn }

// ServeNode answers the calls of another node on a connection.
func (s *Services) ServeNode(conn net.Conn) {
	select {
	case s.gateway.nodes.conns <- plainConn{conn}:
	case <-s.gateway.nodes.closed:
		conn.Close()
	}
}

// callKey is the key of a call in the context of its request.
type callKey struct{}

type call struct {
	service string
	inside  bool   // the caller may use all services
	shared  bool   // the service shares the origin of the wiki
	byNode  bool   // the node makes the call for a schedule or a message
	guest   string // the service whose guest calls, if any
	depth   int    // how many calls of guests wait for this one
	reached *bool  // set when an instance may have got the call; may be nil
}

// callPath begins the addresses of all services.
const callPath = "/-/call/"

// Call passes a request to an instance of a service. Below /-/call/, the service shares the origin of the wiki,
// and path is the rest of the address, with its escapes. On a name of its own, path is empty. A caller that is not
// inside reaches only external services.
func (s *Services) Call(w http.ResponseWriter, r *http.Request, service, path string, isInside bool) {
	shared := path != ""
	r = r.WithContext(context.WithValue(r.Context(), callKey{}, call{service: service, inside: isInside, shared: shared}))
	if shared {
		plain, err := url.PathUnescape(path)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		r.URL.Path, r.URL.RawPath = plain, path
		root := callPath + service
		r.Header.Set("X-Forwarded-Prefix", root)
		r.Header.Del("Cookie")
		r.Header.Del("Authorization")
		// A page in a sandbox belongs to no site, so the policy of the wiki would keep it from its own pictures.
		w.Header().Del("Cross-Origin-Resource-Policy")
		w = &guardedWriter{ResponseWriter: w, root: root, host: r.Host}
	}
	dropInnerHeaders(r.Header)
	s.gateway.proxy.ServeHTTP(w, r)
}

// errNoInstance means that no instance works.
var errNoInstance = errors.New("no instance of the service works at the moment")

func (g *gateway) fail(w http.ResponseWriter, r *http.Request, err error) {
	if r.Context().Err() != nil { // the client has gone, or has lost access to an app
		writeRefusal(w, context.Cause(r.Context()))
		return
	}
	if writeRefusal(w, err) {
		return
	}
	code := http.StatusBadGateway
	var refused *Refusal
	switch {
	case errors.As(err, &refused):
		code = refused.Status
	case errors.Is(err, errNoInstance):
		code = http.StatusServiceUnavailable
		w.Header().Set("Retry-After", "2")
	}
	http.Error(w, err.Error(), code)
}

// Named returns the service that a host name means, such as echo.service.erwik:8000.
func (s *Services) Named(host string) (service string, ok bool) {
	host = (&url.URL{Host: host}).Hostname()
	return strings.CutSuffix(strings.ToLower(strings.TrimSuffix(host, ".")), "."+serviceZone)
}
