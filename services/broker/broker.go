// Package broker carries the messages of services. NATS does the routing: each node runs a server (package bus), with
// a route to every other one over a stream of the mesh; across a slow line, only while it is needed.
// Nothing waits for a quorum, so each side of a partition works.
//
// The node at which a message enters the mesh does all further work for it: it keeps it if a rule says so (package
// retain), and calls the services whose flows begin at its subject. For kept messages, each flow has a cursor there.
package broker

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/state/fact"
	"github.com/erwik/erwik/services/broker/bus"
	"github.com/erwik/erwik/services/broker/retain"
	"github.com/erwik/erwik/storage"
)

const (
	watchEvery  = 250 * time.Millisecond
	tidyEvery   = time.Second
	flushTime   = 10 * time.Second
	routeStream = "erwik-broker"
)

// Config connects a broker to its node.
type Config struct {
	bus.Config
	Dir   string // for kept messages
	Store *storage.Store
	Mesh  Mesh
	Facts fact.Kind
	// RightsChanged returns a channel that is closed when Identify may have other results.
	RightsChanged func() <-chan struct{}
	// Call passes a request to a service.
	Call func(w http.ResponseWriter, r *http.Request, service string)
}

// Broker is the broker of one node. A nil Broker is switched off, and its routes and CallLater say so.
type Broker struct {
	cfg   Config
	bus   *bus.Bus
	peers *peers
	kept  *retain.Store
	rules rules
	flows flows

	announcements *fact.Table[announcement]
	listenedAt    time.Time // when it was last seen to have listeners; only announce uses it

	// out publishes. It also captures messages to keep, and so misses those that publish has kept already.
	out    *nats.Conn
	in     *nats.Conn // subscribes
	asking *nats.Conn // sends requests, which both others may receive or answer

	buffered      atomic.Int64 // bytes in the mailboxes of subscribers
	subscriptions slots
	waiting       slots // requests and asynchronous calls

	tasks      *task.Group
	ctx        context.Context // of tasks
	streams    context.Context // of subscriptions
	endStreams context.CancelCauseFunc
}

var (
	errClosed = api.Refuse(http.StatusServiceUnavailable, "shutting_down", "use another node", "the node is shutting down")
	errOff    = api.Refuse(http.StatusNotFound, "no_broker", "start it with --nats or --runtime, or use another node",
		"this node runs no broker")
)

// Open starts a broker, which the caller must Close.
func Open(cfg Config) (b *Broker, err error) {
	b = &Broker{cfg: cfg, subscriptions: make(slots, maxSubscriptions), waiting: make(slots, maxWaiting)}
	b.peers, b.announcements = newPeers(cfg.Mesh), fact.Open[announcement](cfg.Facts)
	if b.flows.progress, err = readProgress(cfg.Store); err != nil {
		return nil, err
	}
	b.kept, err = retain.Open(retain.Config{
		Dir: cfg.Dir, Self: cfg.Store.Node(), Mesh: b.peers, Keepers: b.keepers, DiskFull: cfg.Store.DiskFull, Logger: cfg.Logger,
	})
	if err != nil {
		return nil, err
	}
	if b.bus, err = bus.Start(cfg.Config); err != nil {
		return nil, errors.Join(err, b.kept.Close())
	}
	b.tasks = task.NewGroup(context.Background())
	b.ctx = b.tasks.Context()
	b.streams, b.endStreams = context.WithCancelCause(b.ctx)
	b.rules.open(cfg.Store)
	if err := b.start(); err != nil {
		return nil, errors.Join(err, b.Close())
	}
	return b, nil
}

func (b *Broker) start() (err error) {
	for _, conn := range []**nats.Conn{&b.out, &b.in, &b.asking} {
		if *conn, err = b.bus.Connect(); err != nil {
			return err
		}
	}
	err = cmp.Or(
		b.applyRules(),
		b.refuseJetStream(),
		b.handle(routeStream, b.serveRoute),
		b.handle(retain.CopyStream, func(p *peer, conn net.Conn) { b.kept.ServeCopy(p.id, jsonline.New(conn)) }),
		b.handle(retain.ReplayStream, func(p *peer, conn net.Conn) { b.kept.ServeReplay(p.ctx, jsonline.New(conn)) }),
		b.announce(b.ctx),
	)
	log := b.cfg.Logger
	task.Loop{Every: watchEvery, Wake: task.On(b.cfg.RightsChanged)}.Start(b.tasks, b.review)
	task.Loop{
		What: "apply the rules of retention", Logger: log, Retry: tidyEvery, Wake: task.On(b.rules.table.Changed),
	}.Start(b.tasks, func(context.Context) error { return b.applyRules() })
	task.Loop{What: "maintain kept messages", Logger: log, Every: tidyEvery}.Start(b.tasks, b.tidy)
	task.Loop{What: "announce the broker", Logger: log, Every: listenEvery}.Start(b.tasks, b.announce)
	task.Loop{What: "store the cursors of flows", Logger: log, Every: saveEvery}.Start(b.tasks, b.saveProgress)
	b.tasks.Go(b.repair)
	b.tasks.Go(b.keepCaptured)
	return err
}

// Admit lets NATS clients in, once the flows are set.
func (b *Broker) Admit() { b.bus.Admit() }

// EndSubscriptions ends those over HTTP, which would hold up the shutdown of the server.
func (b *Broker) EndSubscriptions() { b.endStreams(errClosed) }

// Close ends all work, and waits for that.
func (b *Broker) Close() error {
	b.tasks.Stop(errClosed)
	if err := b.saveProgress(b.ctx); err != nil { // some jobs will be done again
		b.cfg.Logger.Warn("store the cursors of flows", "err", err)
	}
	b.asking.Close()
	b.in.Close()
	b.out.Close()
	b.bus.Close()
	b.keepAll(b.rules.captured.take())
	return errors.Join(b.kept.Close(), b.rules.table.Close(), b.rules.keepers.Close())
}

// Stats returns the state of the NATS server.
func (b *Broker) Stats() bus.Stats { return b.bus.Stats() }

// review follows the mesh and the rights.
func (b *Broker) review(context.Context) error {
	b.refreshPeers()
	b.bus.Review()
	b.bus.ReviewUpstream()
	return nil
}

// tidy expires and copies kept messages.
func (b *Broker) tidy(ctx context.Context) error {
	return errors.Join(b.trim(), b.kept.CopyAll(ctx))
}

// slots bounds concurrent work.
type slots chan struct{}

func (s slots) acquire(what string) error {
	select {
	case s <- struct{}{}:
		return nil
	default:
		return api.Refuse(http.StatusTooManyRequests, "too_many", "try again later, or use another node",
			"this node has %d %s, which is the limit", cap(s), what)
	}
}

func (s slots) release() { <-s }
