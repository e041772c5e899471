// Package join makes a node a member of a mesh, and admits others: both sides of the protocol erwik-join.
//
// Each side proves that it knows a secret, the dialer first. Then they agree on the sponsor, admit each other, and
// exchange what they know of the mesh. The [Joiner] also repeats failed joins, and keeps empty nodes from founding
// a new wiki while the one that they were told to join may only be down.
//
// jointoken.go has the tokens and the shared secret, and joinwire.go the messages and proofs.
package join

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

// Node is what a joiner needs from its node.
type Node interface {
	// DialJoin opens a connection for a join, and returns the node at its far end. Unless want is zero, it is that node.
	DialJoin(ctx context.Context, address string, want storage.NodeID) (*tls.Conn, storage.NodeID, error)
	// CheckCertificate refuses a node below the minimum release, or without an active capability.
	CheckCertificate(peer storage.NodeID, state tls.ConnectionState) error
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
	// IsCarried reports whether only sticks reach a member.
	IsCarried(peer storage.NodeID) bool
	// AddressesOf returns those in the record of a node.
	AddressesOf(peer storage.NodeID) []string
	// Count adds to the inputs that were refused for a reason.
	Count(reason string, times int)
	// RefusedJoin tells the operator that this node has refused a join from an address.
	RefusedJoin(address string, err error)
}

// Greeter lets both sides of a join learn about each other's wiki before either admits the other. It also judges
// strangers, and reports them to the operator. A stranger has the shared secret, and has begun a wiki of its own where
// it was meant to be part of this one.
type Greeter interface {
	// Greeting returns JSON for the far end. The joining side sends it before the far end has proved anything.
	Greeting(ctx context.Context) (json.RawMessage, error)
	// Accept gets the far end's greeting. Its error refuses the join.
	Accept(ctx context.Context, peer storage.NodeID, greeting json.RawMessage) error
	// HasAccounts reports whether the node of a greeting has accounts.
	HasAccounts(greeting json.RawMessage) bool
	// BringsAccounts reports whether a join would give the admins of a stranger a wiki that is not theirs.
	BringsAccounts(stranger, member json.RawMessage) bool
	// KeptOut says whether an address of Config.Join leads to such a stranger.
	KeptOut(address string, out bool)
	// United says that the pages which these nodes have saved so far become part of the wiki.
	United(strangers []storage.NodeID)
}

// Config connects a joiner to its node.
type Config struct {
	Store   *storage.Store
	Dir     string   // of the join tokens
	Name    string   // of this node
	Secret  string   // shared secret; "" allows only tokens
	Join    []string // HOST:PORT of the nodes to join
	Greeter Greeter
	Node    Node
	Logger  *slog.Logger
	// Lookup resolves a host name. If it is nil, a name stands for one node.
	Lookup func(ctx context.Context, network, host string) ([]netip.Addr, error)
}

// Joiner takes both sides of a node's joins. It starts no goroutine that outlasts a call, and all methods are safe for
// concurrent use.
type Joiner struct {
	life  context.Context
	cfg   Config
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

// New returns a joiner whose work ends with life. Call Restore before any other method.
func New(life context.Context, cfg Config) *Joiner {
	return &Joiner{life: life, cfg: cfg, self: cfg.Store.Node(), start: time.Now(), serving: make(chan struct{}, MaxServed)}
}

// Restore reads what earlier runs have stored. reached has the address at which each node was reached last.
func (j *Joiner) Restore(reached map[storage.NodeID]string) error {
	j.member = j.hasMesh()
	return errors.Join(j.readAdmission(), j.readUnmet(), j.readOccupants(reached))
}

// Ready reports whether the node has joined, or has nobody to join. The error is that of the last failed attempt.
func (j *Joiner) Ready() (bool, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.member || len(j.cfg.Join) == 0, j.joinError
}

func (j *Joiner) isReady() bool {
	ready, _ := j.Ready()
	return ready
}

// TurnedAway reports that an address of a member has refused this node, or has another key. A new join may help.
func (j *Joiner) TurnedAway() { j.turnedAway.Notify() }

// Sponsor returns the node that let this one in, and its signature.
func (j *Joiner) Sponsor() (id storage.NodeID, sig [events.SignatureSize]byte) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if len(j.admission) == len(id)+len(sig) {
		copy(id[:], j.admission)
		copy(sig[:], j.admission[len(id):])
	}
	return id, sig
}

func (j *Joiner) setAdmission(value []byte) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.admission = value
}

func (j *Joiner) joined() {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.member, j.joinError = true, nil
}

// reachedSelf notes that an address of Config.Join is the own one. An empty node goes on waiting for the
// others, because they may have a wiki with access rules.
func (j *Joiner) reachedSelf() {
	hasPages := j.cfg.Store.Stats().Commits > 0
	j.mu.Lock()
	defer j.mu.Unlock()
	j.own++
	if hasPages || j.own == len(j.cfg.Join) {
		j.member, j.joinError = true, nil
	}
}

// Founds reports whether this node has nobody to join: Config.Join is empty, or names it, and it no longer waits.
func (j *Joiner) Founds() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return len(j.cfg.Join) == 0 || j.member && j.own > 0
}

// Alone reports whether Config.Join names no other node.
func (j *Joiner) Alone() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.own == len(j.cfg.Join)
}

func (j *Joiner) setJoinError(err error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.joinError = err
}
