// Package bus runs the NATS server for the clients of one node, and joins it to those of other nodes over any
// connection. It shares nothing with the server that carries the mesh's frames. Delivery is at most once.
package bus

import (
	"cmp"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"golang.org/x/time/rate"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/budget"
	"github.com/erwik/erwik/internal/lib/subject"
	"github.com/erwik/erwik/internal/secret/guess"
)

const (
	// MaxMessage bounds a payload with its headers, in bytes.
	MaxMessage = 1 << 20
	// LocalQueue begins the names of queue groups that other nodes never learn of. Their members get just the
	// messages that enter the mesh at this node. Clients cannot join them.
	LocalQueue = "_erwik."

	maxConnections   = 512
	maxSubscriptions = 1024     // per connection
	maxUpstreamSubs  = 1 << 16  // the server has one setting for clients and the upstream
	maxPending       = 32 << 20 // bytes that wait for one connection
	maxPendingInAll  = budget.NATSClients
	writeTime        = 5 * time.Second
	startTime        = time.Minute
	clusterName      = "erwik"
)

// Config configures a [Bus].
type Config struct {
	Name     string      // unique in the mesh
	Listen   string      // empty admits no clients
	Upstream string      // URLs of a NATS cluster's leaf node ports, with commas
	TLS      *tls.Config // offered to clients; may be nil
	Identify func(token string, from netip.Addr) authz.Principal
	Guesses  *guess.Limiter // counts wrong edit tokens; nil counts them apart from other ports
	Logger   *slog.Logger
}

// Bus is a running server.
type Bus struct {
	cfg     Config
	server  any    // see serverOf
	secret  string // admits the node's own connections and routes
	clients clients
	open    chan struct{} // closed by Admit
	// Admit lets clients in. Until then they wait, so that the node misses none of their messages.
	Admit    func()
	warning  *rate.Limiter
	dropped  atomic.Uint64
	upstream upstreamState
	status   statusConn
}

// Start starts a server, which the caller must Close.
func Start(cfg Config) (*Bus, error) {
	b := &Bus{cfg: cfg, secret: rand.Text(), clients: newClients(cfg.Guesses), warning: rate.NewLimiter(0.1, 10)}
	b.open = make(chan struct{})
	b.upstream.downSince = time.Now()
	b.Admit = sync.OnceFunc(func() { close(b.open) })
	options, err := optionsOf(b)
	if err != nil {
		return nil, err
	}
	if b.server, err = server.NewServer(options); err != nil {
		return nil, err
	}
	log := serverLog{b, make(chan error, 1)}
	serverOf(b).SetLogger(log, false, false)
	serverOf(b).Start()
	select {
	case err = <-log.fatal:
	default:
		if serverOf(b).ReadyForConnections(startTime) {
			return b, nil
		}
		err = errors.New("the NATS server did not start")
	}
	b.Close()
	return nil, err
}

func optionsOf(b *Bus) (*server.Options, error) {
	// A server without a client port accepts no routes.
	address, err := net.ResolveTCPAddr("tcp", cmp.Or(b.cfg.Listen, "127.0.0.1:0"))
	if err != nil {
		return nil, err
	}
	host, _, _ := net.SplitHostPort(address.String())
	o := &server.Options{
		ServerName: b.cfg.Name, Host: host, Port: cmp.Or(address.Port, server.RANDOM_PORT), NoSigs: true, NoSystemAccount: true,
		CustomClientAuthentication: authenticator{b}, AuthTimeout: 10, PingInterval: 30 * time.Second, WriteDeadline: writeTime,
		MaxConn: maxConnections, MaxSubs: maxSubscriptions, MaxSubTokens: subject.MaxTokens, MaxControlLine: 1024,
		MaxPayload: MaxMessage, MaxPending: maxPending, MaxClosedClients: 1,
		Cluster: server.ClusterOpts{
			Name: clusterName, Host: "127.0.0.1", Port: server.RANDOM_PORT, NoAdvertise: true, PoolSize: -1,
			Username: routeUser, Password: b.secret, AuthTimeout: greetingTime.Seconds(),
			MaxPingsOut:   math.MaxInt32, // Join drops pings
			WriteDeadline: writeTime, WriteTimeout: server.WriteTimeoutPolicyClose,
			Compression: server.CompressionOpts{Mode: server.CompressionOff},
		},
	}
	if b.cfg.TLS != nil {
		o.TLSConfig, o.AllowNonTLS, o.TLSTimeout = b.cfg.TLS.Clone(), true, o.AuthTimeout
		o.TLSConfig.NextProtos = nil
	}
	if b.cfg.Upstream == "" {
		return o, nil
	}
	urls, err := ParseUpstream(b.cfg.Upstream)
	o.LeafNode.Remotes = []*server.RemoteLeafOpts{{
		URLs: urls, DenyImports: []string{subject.Wiki}, DenyExports: []string{subject.Wiki},
		TLS: slices.ContainsFunc(urls, func(u *url.URL) bool { return u.Scheme == "tls" }),
	}}
	o.LeafNode.WriteDeadline, o.LeafNode.WriteTimeout = writeTime, server.WriteTimeoutPolicyClose
	o.MaxSubs = maxUpstreamSubs
	o.JsAccDefaultDomain = map[string]string{server.DEFAULT_GLOBAL_ACCOUNT: ""} // lets JetStream calls pass
	return o, err
}

// ParseUpstream reads [Config.Upstream]. Its error repeats no password.
func ParseUpstream(text string) (urls []*url.URL, err error) {
	for part := range strings.SplitSeq(text, ",") {
		u, err := url.Parse(strings.TrimSpace(part))
		if err != nil || u.Hostname() == "" || !slices.Contains([]string{"nats", "nats-leaf", "tls"}, u.Scheme) {
			return nil, errors.New("want the URL of a leaf node port, such as nats://USER:PASSWORD@HOST:7422 or tls://HOST:7422")
		}
		urls = append(urls, u)
	}
	return urls, nil
}

// Close ends all connections.
func (b *Bus) Close() {
	b.Admit()
	serverOf(b).Shutdown()
	serverOf(b).WaitForShutdown()
	b.status.close()
}

// Connect returns a connection with all rights, which never receives what it publishes.
func (b *Bus) Connect() (*nats.Conn, error) {
	return nats.Connect("", nats.InProcessServer(serverOf(b)), nats.Token(b.secret), nats.NoEcho(), nats.Timeout(startTime),
		nats.MaxReconnects(-1), nats.ReconnectWait(10*time.Millisecond),
		nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) { b.Drop(err.Error()) }))
}

// Subscribers counts the subscriptions that a subject matches. Those of another node count once.
func (b *Bus) Subscribers(s string) int { return serverOf(b).GlobalAccount().Interest(s) }

// Drop counts a lost message, and logs the reason unless that happens too often.
func (b *Bus) Drop(reason string) {
	b.dropped.Add(1)
	b.warn("a message was dropped: %s", reason)
}

func (b *Bus) warn(format string, args ...any) {
	if b.warning.Allow() {
		b.cfg.Logger.Warn("broker", "what", fmt.Sprintf(format, args...))
	}
}

// Stats is the state of a server.
type Stats struct {
	Address                                           string
	Routes, Upstreams, Subscriptions, SlowSubscribers int
	Dropped                                           uint64
}

// Stats returns the present state.
func (b *Bus) Stats() Stats {
	s := serverOf(b)
	return Stats{
		fmt.Sprint(s.Addr()), s.NumRoutes(), s.NumLeafNodes(), int(s.NumSubscriptions()), int(s.NumSlowConsumers()), b.dropped.Load(),
	}
}

// serverLog implements server.Logger.
type serverLog struct {
	*Bus
	fatal chan error
}

func (serverLog) Debugf(string, ...any)               {}
func (serverLog) Tracef(string, ...any)               {}
func (l serverLog) Errorf(format string, args ...any) { l.warn(format, args...) }

func (l serverLog) Warnf(format string, args ...any) {
	l.cfg.Logger.Debug("broker", "what", fmt.Sprintf(format, args...))
}

func (l serverLog) Noticef(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); strings.Contains(text, "Slow Consumer") {
		l.warn("%s", text)
	}
}

func (l serverLog) Fatalf(format string, args ...any) {
	select {
	case l.fatal <- fmt.Errorf(format, args...):
	default:
	}
}

// serverOf returns the NATS server. If a field or method named its type, each package that uses a Bus would compile
// the generic types of NATS again.
func serverOf(b *Bus) *server.Server { return b.server.(*server.Server) }
