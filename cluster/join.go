package cluster

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"log/slog"
	"net/netip"
	"sync"
	"time"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

// joinNode is what a joiner needs from its node.
type joinNode interface {
	// DialJoin opens a connection for a join, and returns the node at its far end. Unless want is zero, it is that node.
	DialJoin(ctx context.Context, address string, want storage.NodeID) (*tls.Conn, storage.NodeID, error)
	// CheckCapabilities refuses a node that lacks an active capability.
	CheckCapabilities(peer storage.NodeID, state tls.ConnectionState) error
	// FoundAt records an address at which a node can be dialed.
	FoundAt(peer storage.NodeID, address string)
	// UpdateMembers makes the node read its members from the store again.
	UpdateMembers()
	// SponsorChanged makes the node put the result of Sponsor into its record.
	SponsorChanged()
	// WithCore calls a function that has the core to itself. The function must not wait.
	WithCore(func(c *mesh.Core, now mesh.Time))
	// ListChanged returns a channel that is closed when nodes or the paths to them change.
	ListChanged() <-chan struct{}
	// HasPathTo reports whether working links lead to a node.
	HasPathTo(peer storage.NodeID) bool
	// AddressesOf returns those in the record of a node.
	AddressesOf(peer storage.NodeID) []string
	// Count adds to the inputs that were refused for a reason.
	Count(reason string, times int)
	// RefusedJoin tells the operator that this node has refused a join from an address.
	RefusedJoin(address string, err error)
}

// joinGreeter is the Greeter of package cluster. It may also be a strangerKeeper.
type joinGreeter interface {
	Greeting(ctx context.Context) (json.RawMessage, error)
	Accept(ctx context.Context, peer storage.NodeID, greeting json.RawMessage) error
}

// joinConfig connects a joiner to its node.
type joinConfig struct {
	Store   *storage.Store
	Dir     string   // of the join tokens
	Name    string   // of this node
	Secret  string   // shared secret; "" allows only tokens
	Join    []string // HOST:PORT of the nodes to join
	Greeter joinGreeter
	Node    joinNode
	Logger  *slog.Logger
	// Lookup resolves a host name. If it is nil, a name stands for one node.
	Lookup func(ctx context.Context, network, host string) ([]netip.Addr, error)
}

// joiner takes both sides of a node's joins. It starts no goroutine that outlasts a call, and all methods are safe for
// concurrent use.
type joiner struct {
	life  context.Context
	cfg   joinConfig
	self  storage.NodeID
	start time.Time

	serving    chan struct{} // bounds the joins of others
	turnedAway task.Signal
	addresses  addressNotes

	mu        sync.Mutex
	member    bool // has been in a mesh with other members
	joinError error
	own       int    // how many addresses of Config.Join lead to this node
	admission []byte // ID and signature of the sponsor
}

// newJoiner returns a joiner whose work ends with life. Call Restore before any other method.
func newJoiner(life context.Context, cfg joinConfig) *joiner {
	return &joiner{life: life, cfg: cfg, self: cfg.Store.Node(), start: time.Now(), serving: make(chan struct{}, maxJoins)}
}

// Restore reads what earlier runs have stored. reached has the address at which each node was reached last.
func (j *joiner) Restore(reached map[storage.NodeID]string) error {
	j.member = j.hasMesh()
	return errors.Join(j.readAdmission(), j.readUnmet(), j.readOccupants(reached))
}

// Ready reports whether the node has joined, or has nobody to join. The error is that of the last failed attempt.
func (j *joiner) Ready() (bool, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.member || len(j.cfg.Join) == 0, j.joinError
}

func (j *joiner) isReady() bool {
	ready, _ := j.Ready()
	return ready
}

// TurnedAway reports that an address of a member has refused this node, or has another key. A new join may help.
func (j *joiner) TurnedAway() { j.turnedAway.Notify() }

// sponsor returns the node that let this one in, and its signature.
func (j *joiner) sponsor() (id storage.NodeID, sig [events.SignatureSize]byte) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if len(j.admission) == len(id)+len(sig) {
		copy(id[:], j.admission)
		copy(sig[:], j.admission[len(id):])
	}
	return id, sig
}

func (j *joiner) setAdmission(value []byte) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.admission = value
}

func (j *joiner) joined() {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.member, j.joinError = true, nil
}

// reachedSelf notes that an address of Config.Join is the own one. An empty node goes on waiting for the
// others, because they may have a wiki with access rules.
func (j *joiner) reachedSelf() {
	hasPages := j.cfg.Store.Stats().Commits > 0
	j.mu.Lock()
	defer j.mu.Unlock()
	j.own++
	if hasPages || j.own == len(j.cfg.Join) {
		j.member, j.joinError = true, nil
	}
}

// founds reports whether this node has nobody to join: Config.Join is empty, or names it, and it no longer waits.
func (j *joiner) founds() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return len(j.cfg.Join) == 0 || j.member && j.own > 0
}

func (j *joiner) setJoinError(err error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.joinError = err
}
