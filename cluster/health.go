package cluster

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/storage"
)

// health holds what the operator may want to know. The number of nodes and of alarm
// kinds bounds its size.
type health struct {
	mu       sync.Mutex
	peers    map[storage.NodeID]*peerNotes
	alarms   []Alarm
	joiner   Incident // the last refused join
	stranger Incident // the last refused connection of an unknown node
}

// peerNotes holds facts about one node.
type peerNotes struct {
	in, out atomic.Uint64 // bytes on the wire
	trouble Incident      // last failure; a new link clears it
	pull    Incident      // failure of the last pull
	readmit Incident      // failure to repeat its lost admission
	ahead   time.Duration // how far its clock was ahead at its last save
}

// Incident is a failure.
type Incident struct {
	What string
	With string // address or node
	At   time.Time
	Err  error // whose text is What
}

// Alarm is an alarm of the mesh. Only the last one of each kind and node is kept.
type Alarm struct {
	Kind mesh.AlarmKind
	Node string
	Text string
	At   time.Time
}

const (
	// maxAlarms bounds the stored alarms; the oldest is replaced.
	maxAlarms = 64
	// maxTrouble bounds the text of an incident.
	maxTrouble = 500
)

func (h *health) init() { h.peers = make(map[storage.NodeID]*peerNotes) }

// peer returns the notes of a node.
func (h *health) peer(id storage.NodeID) *peerNotes {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.notes(id)
}

func (h *health) notes(id storage.NodeID) *peerNotes {
	p := h.peers[id]
	if p == nil {
		p = &peerNotes{}
		h.peers[id] = p
	}
	return p
}

func incident(with string, err error) Incident {
	text := err.Error()
	return Incident{What: text[:min(len(text), maxTrouble)], With: with, At: time.Now(), Err: err}
}

// failed stores a failure of a node. up clears it.
func (h *health) failed(id storage.NodeID, with string, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.notes(id).trouble = incident(with, err)
}

// isRefusedBy reports whether the last dial to a node has ended with its refusal of this node's key.
func (h *health) isRefusedBy(id storage.NodeID) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return errors.Is(h.notes(id).trouble.Err, cause.ErrTurnedAway)
}

func (h *health) up(id storage.NodeID) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.notes(id).trouble = Incident{}
}

func (h *health) refusedJoin(from string, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.joiner = incident(from, err)
}

func (h *health) refusedStranger(from string, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.stranger = incident(from, err)
}

// pulled stores why a pull from a node failed, or with nil that it worked.
func (h *health) pulled(id storage.NodeID, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.notes(id).pull = Incident{}
	if err != nil {
		h.notes(id).pull = incident("a pull", err)
	}
}

func (h *health) readmitFailed(id storage.NodeID, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.notes(id).readmit = incident("an admission", err)
}

// saw estimates how far a node's clock is ahead, from the time of a new commit.
func (h *health) saw(id storage.NodeID, made, now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.notes(id).ahead = max(0, made.Sub(now))
}

// alarm stores an alarm. AlarmAlive removes the alarm that the node is dead.
func (h *health) alarm(a Alarm) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.alarms = slices.DeleteFunc(h.alarms, func(b Alarm) bool {
		return b.Node == a.Node && (b.Kind == a.Kind || a.Kind == mesh.AlarmAlive && b.Kind == mesh.AlarmDead)
	})
	if a.Kind == mesh.AlarmAlive {
		return
	}
	if len(h.alarms) >= maxAlarms {
		h.alarms = slices.Delete(h.alarms, 0, 1)
	}
	h.alarms = append(h.alarms, a)
}

// PeerHealth is the state of another node.
type PeerHealth struct {
	mesh.Health
	BytesIn, BytesOut uint64        // bytes of all connections since the start, with TLS
	Trouble           Incident      // last failure, if the link is down
	PullTrouble       Incident      // failure of the last pull from it
	LostAdmission     Incident      // why its admission, which a restore has lost, could not be repeated yet
	ClockAhead        time.Duration // how far its clock is ahead, at least; 0 means not ahead
}

// Health is the state of this node and its mesh.
type Health struct {
	Peers     []PeerHealth
	Alarms    []Alarm
	Addresses []string // addresses that other nodes dial
	Listen    string
	Advertise string // what the operator must do, or ""
	Ready     bool
	JoinError error
	Refused   Incident // the last refused join
	// Stranger is the last connection of a node that takes this one for a member of its mesh, but is
	// unknown here.
	Stranger Incident
	// FilesStalled is for how long parts of files have been missing without one arriving.
	FilesStalled time.Duration
	// Carried are the members that only sticks reach. They are not among Peers.
	Carried []api.Node
}

// Health returns the state of this node and its mesh.
func (n *Node) Health() Health {
	var known []mesh.Health
	n.do(func(c *mesh.Core, _ mesh.Time) { known = c.Health() })
	h := Health{Listen: n.cfg.Listen, Advertise: n.cfg.Advertise, Addresses: n.state.ownAddresses()}
	h.Ready, h.JoinError = n.Ready()
	h.FilesStalled = n.files.Stalled()
	members := make(map[storage.NodeID]bool, len(known))
	for _, k := range known {
		members[k.ID] = n.cfg.Store.IsMember(k.ID)
	}
	n.health.mu.Lock()
	h.Alarms, h.Refused, h.Stranger = slices.Clone(n.health.alarms), n.health.joiner, n.health.stranger
	for _, k := range known {
		p := n.health.notes(k.ID)
		if members[k.ID] {
			p.readmit = Incident{}
		}
		h.Peers = append(h.Peers, PeerHealth{Health: k, BytesIn: p.in.Load(), BytesOut: p.out.Load(), Trouble: p.trouble, PullTrouble: p.pull,
			LostAdmission: p.readmit, ClockAhead: p.ahead})
	}
	n.health.mu.Unlock()
	if unknown, ok := errors.AsType[unknownNodeError](h.Stranger.Err); ok && n.cfg.Store.Accepts(unknown.id) {
		h.Stranger = Incident{} // its admission has arrived since
	}
	n.separateCarried(&h)
	return h
}

// countedConn counts the bytes of a connection.
type countedConn struct {
	net.Conn
	segments segmenter
	received atomic.Int64
	early    [2]atomic.Uint64 // received and sent, until the node is known
	peer     atomic.Pointer[peerNotes]
	release  atomic.Pointer[func() bool] // undoes closeWith
}

// closeWith closes the connection when ctx ends. It replaces an earlier call.
func (c *countedConn) closeWith(ctx context.Context) {
	release := context.AfterFunc(ctx, func() { c.Conn.Close() })
	if earlier := c.release.Swap(&release); earlier != nil {
		(*earlier)()
	}
}

// Close implements net.Conn.
func (c *countedConn) Close() error {
	if release := c.release.Load(); release != nil {
		(*release)()
	}
	return c.Conn.Close()
}

// Read implements net.Conn.
func (c *countedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.received.Add(int64(n))
	if p := c.peer.Load(); p != nil {
		p.in.Add(uint64(n))
	} else {
		c.early[0].Add(uint64(n))
	}
	return n, err
}

// Write implements net.Conn.
func (c *countedConn) Write(b []byte) (int, error) {
	n, err := c.segments.write(c.Conn, b)
	if p := c.peer.Load(); p != nil {
		p.out.Add(uint64(n))
	} else {
		c.early[1].Add(uint64(n))
	}
	return n, err
}

// NetConn returns the inner connection, for its socket options.
func (c *countedConn) NetConn() net.Conn { return c.Conn }

// belongs assigns the connection to a node.
func (c *countedConn) belongs(p *peerNotes) {
	p.in.Add(c.early[0].Swap(0))
	p.out.Add(c.early[1].Swap(0))
	c.peer.Store(p)
}
