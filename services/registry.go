package services

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

// Fact is a value that a node shares with all others.
type Fact struct {
	Owner   storage.NodeID
	Key     string
	Value   []byte
	Version uint64 // changes with the value, and after a restart of the owner
}

// Topic is a kind of facts.
type Topic int

// The topics of this package.
const (
	Instances Topic = iota
	Checks
	Listings // addresses from programs outside the mesh
)

// Mesh connects the nodes.
type Mesh interface {
	// Set shares a fact of this node, or takes it back if value is nil.
	Set(t Topic, key string, value []byte) error
	// List returns the facts of all nodes that can be reached.
	List(t Topic) []Fact
	NameOf(node storage.NodeID) string
	// Nodes returns all nodes that can be reached, this one included.
	Nodes() []storage.NodeID
	// Reaches reports whether a path leads to a node.
	Reaches(node storage.NodeID) bool
	// AddressOf returns the host at which other nodes reach a node, or "".
	AddressOf(node storage.NodeID) string
	// DialNode opens a connection to [Services.ServeNode] of another node, over others if necessary.
	// It must set its own deadline, because only the mesh knows how slow the path is.
	DialNode(ctx context.Context, node storage.NodeID) (net.Conn, error)
}

// Config configures Services.
type Config struct {
	Store  *storage.Store
	Mesh   Mesh
	Nets   []netip.Prefix // where instances may be, besides the client's own address
	Gossip Gossip
	Logger *slog.Logger
	// Publish reports a change of an instance. It must not block.
	Publish func(Status)
	// FactsHash changes whenever Mesh.List would. It spares an idle node the listing, and may be nil.
	FactsHash func() uint64
	// FactsChanged returns a channel that is closed at the next such change. Without it, the facts are polled.
	FactsChanged func() <-chan struct{}
	// RoundTripTo tells how far another node is, so that calls stay near. If it is nil, all nodes are equally near.
	RoundTripTo func(storage.NodeID) (roundTrip time.Duration, reachable bool)

	dial dialFunc // for tests; nil means TCP
}

type dialFunc func(ctx context.Context, network, address string) (net.Conn, error)

// dialer returns what connects to instances. A timeout of 0 leaves the limit to the context.
func (c *Config) dialer(timeout time.Duration) dialFunc {
	if c.dial != nil {
		return c.dial
	}
	return (&net.Dialer{Timeout: timeout}).DialContext
}

// Services is the registry, as this node sees it.
type Services struct {
	cfg     Config
	log     *slog.Logger
	self    storage.NodeID
	ctx     context.Context
	cancel  context.CancelFunc
	waits   context.Context // ends when clients must wait no longer
	endWait context.CancelFunc

	listChanged task.Signal // the list of a page has
	wg          sync.WaitGroup
	view        view
	distances   distances
	checks      checks
	gateway     *gateway
	gossip      *gossip

	warnings sync.Map // message → *rate.Sometimes
	reserved atomic.Pointer[reservations]

	knownMachines atomic.Pointer[machines]

	registering sync.Mutex // held during each change of own; see [Services.Register]

	mu     sync.Mutex
	own    map[string]*registration // by key
	hosted map[string]*hosted       // by key
	lists  map[string][]*Instance   // that pages list, by page
	listed uint64                   // changes with lists and reservations
	direct map[string]*Instance     // listed ones that this node may call, by key
}

// statePrefix begins the names of the registrations that the store keeps.
const statePrefix = "service/"

// Open announces the instances that registered before the last stop, and follows the others.
func Open(cfg Config) (*Services, error) {
	s := &Services{cfg: cfg, log: cfg.Logger, self: cfg.Store.Node(), own: make(map[string]*registration), lists: make(map[string][]*Instance)}
	if s.log == nil {
		s.log = slog.New(slog.DiscardHandler)
	}
	if cfg.Publish == nil {
		s.cfg.Publish = func(Status) {}
	}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	s.waits, s.endWait = context.WithCancel(s.ctx)
	s.hosted = make(map[string]*hosted)
	s.reserved.Store(&reservations{})
	s.view.init()
	s.distances.self, s.distances.measure = s.self, cfg.RoundTripTo
	s.checks.init(s)
	s.gateway = newGateway(s)
	s.gossip = newGossip(s, cfg.Gossip)
	kept, err := cfg.Store.ReadState(statePrefix)
	if err != nil {
		return nil, fmt.Errorf("open services: %w", err)
	}
	for _, k := range kept {
		r := &registration{}
		if err := json.Unmarshal(k.Value, r); err != nil || r.Instance == nil {
			s.log.Warn("registration of a service is damaged", "name", k.Name, "err", err)
			continue
		}
		if r.Expired {
			if err := cfg.Store.PutState(storage.State{Name: k.Name}); err != nil && !errors.Is(err, storage.ErrDiskFull) {
				return nil, fmt.Errorf("open services: %w", err)
			}
			continue
		}
		s.own[strings.TrimPrefix(k.Name, statePrefix)] = r
		if err := s.announce(r.Instance); err != nil {
			s.log.Error("a service is not announced", "err", err)
		}
	}
	s.wg.Go(s.follow)
	if len(cfg.Gossip.Peers) > 0 {
		s.wg.Go(s.gossip.run)
	}
	return s, nil
}

// EndWaits answers all clients that wait for a change.
func (s *Services) EndWaits() { s.endWait() }

// Close ends all checks and calls.
func (s *Services) Close() {
	s.cancel()
	s.gateway.close()
	s.wg.Wait()
}

// warnEvery is the least time between two equal warnings.
const warnEvery = 10 * time.Second

// warn logs a warning that clients can cause at any rate. The message must be one of few.
func (s *Services) warn(message string, args ...any) {
	limit, _ := s.warnings.LoadOrStore(message, &rate.Sometimes{Interval: warnEvery})
	limit.(*rate.Sometimes).Do(func() { s.log.Warn(message, args...) })
}

// keyOf returns the key of the facts about an instance. Keys of facts are short.
func keyOf(owner storage.NodeID, service, id string) string {
	sum := sha256.Sum256([]byte(owner.String() + "/" + service + "/" + id))
	return base64.RawURLEncoding.EncodeToString(sum[:16])
}

func (s *Services) announce(i *Instance) error {
	text, err := json.Marshal(i)
	if err == nil {
		err = s.cfg.Mesh.Set(Instances, keyOf(s.self, i.Service, i.ID), text)
	}
	if err != nil {
		return fmt.Errorf("announce %s/%s: %w", i.Service, i.ID, err)
	}
	return nil
}
