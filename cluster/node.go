package cluster

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/cluster/internal/batch"
	"github.com/erwik/erwik/cluster/internal/carried"
	"github.com/erwik/erwik/cluster/internal/files"
	"github.com/erwik/erwik/cluster/internal/join"
	"github.com/erwik/erwik/cluster/internal/pull"
	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/events/link"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

// Config has the settings of a node. Store, Dir and Name are required.
type Config struct {
	Store   *storage.Store
	Dir     string // directory of the join tokens
	Name    string // shown to people
	Site    string // at which the node stands; "" leaves that to inference
	Version string // version of erwik
	// MergeRules is the version of the merge rules of this node. The list of nodes
	// marks nodes with other rules.
	MergeRules uint64
	// Capabilities are for tests that stand in for another release. Nil means those of this one.
	Capabilities []string
	Greeter      Greeter  // may be nil
	Removals     Removals // without it, only the replicated map tells of a forgotten node
	Listen       string   // HOST:PORT of the port
	Advertise    string   // HOST:PORT that other nodes dial; "" means detected
	Secret       string   // shared secret for joins; "" allows only tokens
	Join         []string // HOST:PORT of nodes to join
	Token        Token    // proves this node to the nodes in Join; members need none
	Logger       *slog.Logger
	// Dial connects to HOST:PORT of another node. The default is TCP.
	Dial func(ctx context.Context, address string) (net.Conn, error)
	// PageName turns a git path into the page name in events.
	PageName func(path string) string
	// Publish passes events to local readers, and must not block. Watched reports
	// whether there are any readers. Both may be nil.
	Publish func(*Item)
	Watched func() bool
	// FileRoom returns how many more bytes of files the node may fetch before a reader asks for them. Nil leaves that
	// to the disk, which bounds it in any case.
	FileRoom func() int64

	// lookup resolves a host name. It is nil with a Dial of the caller, whose names DNS need not know.
	lookup func(ctx context.Context, network, host string) ([]netip.Addr, error)
}

// Node connects one node to the mesh. All methods are safe for concurrent use.
type Node struct {
	cfg    Config
	log    *slog.Logger
	self   storage.NodeID
	key    ed25519.PrivateKey
	cert   tls.Certificate
	hub    *link.Hub
	packer batch.Packer
	joiner *join.Joiner
	pulls  *pull.Puller
	files  *files.Fetcher
	start  time.Time
	places atomic.Pointer[lru.Cache[storage.Hash, storage.Span]] // see locate

	ctx    context.Context // ends with the node
	cancel context.CancelCauseFunc
	life   sync.RWMutex // guards cancel against spawn
	wg     sync.WaitGroup

	inbox inbox
	// queuedContent is the number of content bytes in the inbox.
	queuedContent atomic.Int64
	unwatch       func()
	membersMu     sync.Mutex // orders the calls of updateMembers

	// coreMu guards core, members and out.
	coreMu  sync.Mutex
	core    *mesh.Core
	members map[storage.NodeID]bool

	admissions task.Signal // wakes the handshakes that wait for an admission
	out        mesh.Outputs
	listed     listWatch
	ticks      tickTimer
	dials      linkDials

	conns    connections
	handlers map[byte]pullconn.Handler // of pull connections
	state    state
	health   health

	lacking   atomic.Uint64 // commits that neighbors have and this node misses
	behind    atomic.Bool   // see Behind
	copy      copyState
	fileState fileState
	loans     loans
	carried   *carried.Table
	remover   *remover

	protocols    protocols
	capabilities capabilities
	dialBacks    dialBacks
	relayed      atomic.Int64 // streams between other nodes
}

// ErrClosed ends all running work of a closed node.
var ErrClosed = errors.New("cluster: closed")

// Open connects a node to the mesh. A [Port] passes it the connections.
func Open(cfg Config) (*Node, error) {
	n := &Node{
		cfg: cfg, log: cfg.Logger, self: cfg.Store.Node(), key: cfg.Store.Key(), start: time.Now(), members: make(map[storage.NodeID]bool),
	}
	if cfg.Dial == nil {
		n.cfg.Dial, n.cfg.lookup = dialTCP, net.DefaultResolver.LookupNetIP
	}
	if cfg.Publish == nil {
		n.cfg.Publish, n.cfg.Watched = func(*Item) {}, func() bool { return false }
	}
	if cfg.Greeter == nil {
		n.cfg.Greeter = NoGreeter{}
	}
	if cfg.Capabilities == nil {
		n.cfg.Capabilities = strings.Fields(ownCapabilities)
	}
	if n.log == nil {
		n.log = slog.New(slog.DiscardHandler)
	}
	n.ctx, n.cancel = context.WithCancelCause(context.Background())
	n.dials = linkDials{}
	n.forgetPlaces()
	n.inbox.init()
	n.conns.init()
	n.state.init()
	n.health.init()
	n.joiner = n.newJoiner()
	n.pulls = pull.New(n.ctx, pull.Config{Store: cfg.Store, Packer: &n.packer, Node: host{n}, Observer: host{n}, Logger: n.log})
	n.files = files.NewFetcher(n.ctx, cfg.Store, host{n}, n.log)
	n.remover = newRemover(n)
	n.loans.init()
	n.handlers = n.requestHandlers()
	n.initProtocols()
	var err error
	if n.cert, err = n.certificate(nil); err != nil {
		return nil, err
	}
	if n.carried, err = carried.Open(cfg.Store, n); err != nil {
		return nil, fmt.Errorf("start mesh: %w", err)
	}
	if err := n.openCore(); err != nil {
		return nil, fmt.Errorf("start mesh: %w", err)
	}
	if err := n.resumeCopy(); err != nil {
		return nil, fmt.Errorf("start mesh: %w", err)
	}
	if n.hub, err = link.Open(n.self, n, n.log); err != nil {
		return nil, fmt.Errorf("start mesh: %w", err)
	}
	_ = n.remover.obey() // before anybody counts the members; followCarried reports a failure
	n.observeCopy()
	n.wg.Go(n.loop)
	n.wg.Go(n.followCarried)
	n.files.Start(n.wg.Go)
	n.wg.Go(func() { n.followFiles(n.ctx) })
	for _, address := range cfg.Join {
		n.spawn(func() { n.joiner.Run(address, join.Token(cfg.Token)) })
	}
	return n, nil
}

// openCore creates the core and restores its state from the store.
func (n *Node) openCore() error {
	var seed [16]byte
	if _, err := rand.Read(seed[:]); err != nil {
		return err
	}
	core, err := mesh.New(mesh.Config{
		Self: n.self,
		Seed: [2]uint64{binary.BigEndian.Uint64(seed[:]), binary.BigEndian.Uint64(seed[8:])},
		Sign: func(message []byte) (sig [events.SignatureSize]byte) {
			copy(sig[:], ed25519.Sign(n.key, message))
			return sig
		},
		Verify: func(id storage.NodeID, message []byte, sig *[events.SignatureSize]byte) bool {
			return storage.SignedBy(id, message, sig)
		},
	})
	if err != nil {
		return err
	}
	n.core = core
	if err := errors.Join(n.readReached(), n.joiner.Restore(n.conns.reached)); err != nil {
		return err
	}
	kept, err := n.cfg.Store.ReadState(statePrefix)
	if err != nil {
		return err
	}
	var found mesh.Restored
	for _, s := range kept {
		found.State = append(found.State, mesh.Persist{Key: s.Name[len(statePrefix):], Value: s.Value})
	}
	found.Banned = n.cfg.Store.FormerMembers()
	for _, id := range n.cfg.Store.Members() {
		n.members[id] = true
		found.Admitted = append(found.Admitted, mesh.Member{Node: id, Sponsor: n.cfg.Store.Sponsor(id)})
	}
	vector, unwatch := n.cfg.Store.WatchVector(n.committed)
	unwatchErased := n.cfg.Store.WatchErased(func() {
		n.files.ForgetPassed()
		n.files.WakeUp() // a file that is whole again lacks its chunks
		n.fileState.wake.Notify()
	})
	n.unwatch = func() {
		unwatch()
		unwatchErased()
	}
	if err := n.loadRequired(); err != nil {
		return err
	}
	for log, at := range vector {
		found.Vector = append(found.Vector, head(log, at))
	}
	sortHeads(found.Vector)
	core.Restore(n.now(), found)
	vouched, err := n.cfg.Store.Vouched()
	if err != nil {
		return err
	}
	core.SetVouched(n.now(), vouched.Nodes, vouched.Incomplete)
	if n.cfg.Advertise != "" {
		n.state.addresses = []string{n.cfg.Advertise}
	} else if host, _, err := net.SplitHostPort(n.cfg.Listen); err == nil && host != "" && !net.ParseIP(host).IsUnspecified() {
		n.state.addresses = []string{n.cfg.Listen}
	}
	if err := n.setSelf(core, n.now()); err != nil {
		return err
	}
	if err := n.openFileState(vector); err != nil {
		return err
	}
	if err := stateSite(core, n.now(), n.cfg.Site); err != nil {
		return err
	}
	return core.Set(n.now(), replicated.KindCapabilities, "", n.announcement())
}

func head(log storage.LogID, at storage.Position) mesh.Head {
	return mesh.Head{Log: log, Sequence: at.Sequence, Tip: at.Tip, Closed: at.Closed}
}

const statePrefix = "mesh/"

func (n *Node) setSelf(core *mesh.Core, now mesh.Time) error {
	r := mesh.Record{Name: n.cfg.Name, Addresses: n.state.ownAddresses(), Version: n.cfg.Version, MergeRules: n.cfg.MergeRules}
	r.Sponsor, r.Admission = n.joiner.Sponsor()
	return core.SetSelf(now, mesh.Self{Record: r, UnixMillis: uint64(time.Now().UnixMilli())})
}

func (n *Node) now() mesh.Time { return mesh.Time(time.Since(n.start)) }

// loop gives all queued inputs to the core, and the time.
func (n *Node) loop() {
	tick := time.NewTimer(mesh.TickEvery)
	defer tick.Stop()
	n.coreMu.Lock()
	n.ticks.timer = tick
	n.act()
	n.coreMu.Unlock()
	for {
		select {
		case <-n.ctx.Done():
			return
		case <-n.inbox.wake:
			watched := n.cfg.Watched()
			n.coreMu.Lock()
			n.core.Watch(watched)
			n.applyInbox()
			n.act()
			n.coreMu.Unlock()
		case <-tick.C:
			watched := n.cfg.Watched()
			n.coreMu.Lock()
			n.core.Watch(watched)
			n.core.Tick(n.now())
			n.core.StateRates(n.now())
			n.ticks.at = 0
			n.act()
			n.coreMu.Unlock()
			n.observeCopy()
		}
	}
}

// act executes the outputs of the core. The caller holds coreMu. It never waits for a
// neighbor.
func (n *Node) act() {
	n.listed.check(n.core)
	n.planTick()
	n.core.Take(&n.out)
	o := &n.out
	if o.Empty() {
		return
	}
	if len(o.Persist) > 0 {
		values, put := make([]storage.State, len(o.Persist)), n.cfg.Store.PutStateUnsynced
		for i, p := range o.Persist {
			values[i] = storage.State{Name: statePrefix + p.Key, Value: p.Value}
			if p.Sync {
				put = n.cfg.Store.PutState
			}
		}
		if err := put(values...); err != nil {
			n.log.Error("store mesh state", "err", err)
		}
	}
	for _, s := range o.Send {
		n.hub.Send(s.Peer, s.Frame)
	}
	for _, c := range o.Store {
		n.spawn(func() { n.storeInline(c) })
	}
	for _, id := range o.Cancel {
		n.pulls.Cancel(id)
	}
	for _, p := range o.Pull {
		n.pulls.Start(p)
	}
	for _, d := range o.Dig {
		n.spawn(func() { n.pulls.FindFork(d.From, d.Log) })
	}
	for _, id := range o.Abandon {
		n.dials.abandon(id)
	}
	for _, d := range o.Dial {
		n.startDial(d)
	}
	for _, r := range o.Readmit {
		n.spawn(func() { n.readmit(r) })
	}
	for _, c := range o.Close {
		n.spawn(func() { n.hub.Drop(c.Peer, c.Reason) })
	}
	for i := range o.Events {
		if e := o.Events[i]; e.Type != events.TypeCommit || e.Commit.Page != "" { // skip admissions, because they have no page
			n.cfg.Publish(newItem(e))
		}
	}
	for _, a := range o.Alarms {
		n.alarm(a)
	}
}

func (n *Node) alarm(a mesh.Alarm) {
	level := slog.LevelWarn
	if a.Kind == mesh.AlarmAlive {
		level = slog.LevelInfo
	}
	if a.Kind == mesh.AlarmTwin {
		n.inbox.add(n.announceTwin)
	}
	n.count("alarm_" + string(a.Kind))
	n.health.alarm(Alarm{Kind: a.Kind, Node: n.core.NodeName(a.Node), Text: a.Text, At: time.Now()})
	n.log.Log(n.ctx, level, "mesh", "alarm", string(a.Kind), "node", n.core.NodeName(a.Node), "what", a.Text)
}

// announceTwin tells all nodes, until this one stops, that its key is used twice. They cannot see that themselves.
func (n *Node) announceTwin(c *mesh.Core, now mesh.Time) {
	if err := c.Set(now, replicated.KindTwin, "", []byte{1}); err != nil {
		n.log.Warn("tell other nodes that this node's key is used twice", "err", err)
	}
}

// updateMembers reads the members from the store, and passes changes to the core. It
// closes the connections of banned nodes.
func (n *Node) updateMembers() {
	n.membersMu.Lock() // keeps the order of reads
	defer n.membersMu.Unlock()
	signers, out := n.cfg.Store.Members(), n.cfg.Store.FormerMembers()
	n.do(func(c *mesh.Core, now mesh.Time) {
		for _, id := range signers {
			if !n.members[id] {
				n.members[id] = true
				c.Admit(now, mesh.Member{Node: id, Sponsor: n.cfg.Store.Sponsor(id)})
			}
		}
		for _, id := range out {
			c.Ban(now, id) // no effect if repeated
			delete(n.members, id)
		}
	})
	n.updateVouched()
	n.syncCarried()
	n.admissions.Notify()
	for _, id := range out {
		n.disconnect(id, errNotAdmitted)
	}
}

// disconnect closes the link and all other connections with a node. It does not wait.
func (n *Node) disconnect(peer storage.NodeID, reason error) {
	n.conns.closePeer(peer, reason)
	n.closeStreams(peer)
	n.hub.Drop(peer, reason.Error())
}

// spawn runs fn in a goroutine. Close waits for it.
func (n *Node) spawn(fn func()) {
	n.life.RLock()
	defer n.life.RUnlock()
	if n.ctx.Err() == nil {
		n.wg.Go(fn)
	}
}

// Close closes all links and connections, and waits for all goroutines.
func (n *Node) Close() {
	n.unwatch()
	n.life.Lock()
	n.cancel(ErrClosed)
	n.life.Unlock()
	n.inbox.close()
	n.conns.closeAll()
	n.hub.Close()
	n.wg.Wait()
}
