package node

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/memnet"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// thinMesh is a mesh in a bubble whose connections cross one line of 2 Mbit/s, so that a file takes seconds.
type thinMesh struct {
	t      *testing.T
	secret string
	line   *memnet.Line

	mu    sync.Mutex
	names map[string]string // by address
	cut   map[string]bool   // by name
	conns map[string][]net.Conn
}

func newThinMesh(t *testing.T) *thinMesh {
	return &thinMesh{
		t: t, secret: cluster.NewSecret(), line: memnet.NewLine(10*time.Millisecond, 250_000),
		names: map[string]string{}, cut: map[string]bool{}, conns: map[string][]net.Conn{},
	}
}

// start runs a node that joins others. cfg may be that of a stopped node.
func (m *thinMesh) start(cfg Config, others ...caller) caller {
	m.t.Helper()
	cfg.Secret, cfg.Dial = m.secret, m.dialer(cfg.Name)
	cfg.Join = api.Map(others, func(c caller) string { return c.node.Addr().String() })
	c := startAsOperator(m.t, cfg)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.names[c.node.Addr().String()] = cfg.Name
	return c
}

func (m *thinMesh) dialer(from string) func(context.Context, string) (net.Conn, error) {
	return func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := bubbleNetwork.Dial(ctx, address)
		if err != nil {
			return nil, err
		}
		m.mu.Lock()
		defer m.mu.Unlock()
		to := m.names[address]
		if m.cut[from] || m.cut[to] {
			conn.Close()
			return nil, net.ErrClosed
		}
		m.line.Carry(conn)
		m.conns[from] = append(m.conns[from], conn)
		m.conns[to] = append(m.conns[to], conn)
		return conn, nil
	}
}

// setCut takes all links from a node, or lets it have some again.
func (m *thinMesh) setCut(c caller, cut bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	name := c.node.cfg.Name
	m.cut[name] = cut
	if !cut {
		return
	}
	for _, conn := range m.conns[name] {
		conn.Close()
	}
	delete(m.conns, name)
}

func (c caller) askLeaving() api.Leaving {
	c.t.Helper()
	return decoded[api.Leaving](c.t, c.want(200, "GET", "network/safe-to-remove", ""))
}

// leavingWorld is three machines that are replaced whenever they say that they may be.
type leavingWorld struct {
	*thinMesh
	rng     *rand.Rand
	nodes   []caller
	saved   map[storage.Hash]string // all that was acknowledged
	founded int
	yes, no int
}

// TestYesLosesNothing: nodes upload, fetch, fill up, restart and lose links. Each that says it can go is destroyed at once.
//
//suite:heavy
func TestYesLosesNothing(t *testing.T) {
	for seed := range testsize.Setting(t, "ERWIK_SEEDS", testsize.Pick(t, 1, 10)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				w := &leavingWorld{thinMesh: newThinMesh(t), rng: rand.New(rand.NewPCG(uint64(seed), 26)), saved: map[storage.Hash]string{}}
				for range 3 {
					w.addNode()
				}
				for range 60 {
					w.act()
					timing.Pause(time.Duration(w.rng.IntN(4000)) * time.Millisecond)
				}
				w.replaceAll()
				if w.no == 0 {
					t.Error("no node has ever said no")
				}
				t.Logf("%d saves; %d times yes, %d times no", len(w.saved), w.yes, w.no)
			})
		})
	}
}

// addNode waits until the node is a member, but not for its files.
func (w *leavingWorld) addNode() {
	for _, c := range w.nodes {
		w.setCut(c, false)
	}
	w.founded++
	c := w.start(Config{Name: fmt.Sprint("e", w.founded)}, w.nodes...)
	timing.Within(w.t, 5*time.Minute, "the new node has joined", func() error {
		if ready, reason := c.node.Ready(); !ready {
			return fmt.Errorf("%s", reason)
		}
		return nil
	})
	w.nodes = append(w.nodes, c)
}

func (w *leavingWorld) act() {
	i := w.rng.IntN(len(w.nodes))
	switch c, choice := w.nodes[i], w.rng.IntN(12); {
	case choice < 1:
		text := fmt.Sprint("text ", len(w.saved), "\n")
		w.save(c, fmt.Sprint("pages/P", len(w.saved)), fmt.Sprintf(`{"text": %q}`, text), text)
	case choice < 4:
		content := noise(uint64(len(w.saved)), 1+w.rng.IntN(3*storage.MaxChunk/2))
		w.save(c, fmt.Sprint("/-/files/f", w.rng.IntN(3), ".bin?base=current"), content, content)
	case choice < 6:
		w.setCut(c, w.rng.IntN(2) == 0)
	case choice < 7:
		spaces := []*int64{nil, nil, new(int64(0)), new(int64(2 * storage.MaxChunk))}
		w.restart(i, spaces[w.rng.IntN(len(spaces))])
	default:
		w.replaceIfSafe(i)
	}
}

func (w *leavingWorld) save(c caller, path, body, content string) {
	response := c.send("PUT", path, body)
	if response.Code/100 == 2 { // a node that waits for the wiki refuses some
		w.saved[decoded[struct{ Commit storage.Hash }](w.t, response.Body.String()).Commit] = content
	}
}

func (w *leavingWorld) restart(i int, fileSpace *int64) {
	cfg := w.nodes[i].node.cfg
	cfg.FileSpace = fileSpace
	w.nodes[i].stop()
	w.nodes[i] = w.start(cfg, slices.Delete(slices.Clone(w.nodes), i, i+1)...)
}

// replaceIfSafe looks at the other nodes before they could fetch anything more.
func (w *leavingWorld) replaceIfSafe(i int) (replaced bool) {
	leaver := w.nodes[i]
	verdict := leaver.askLeaving()
	if !verdict.Safe {
		w.no++
		return false
	}
	w.yes++
	w.setCut(leaver, true)
	leaver.stop()
	w.nodes = slices.Delete(w.nodes, i, i+1)
	for commit, content := range w.saved {
		hasIt := func(c caller) bool {
			got, err := readWhole(c.node.store, commit)
			return err == nil && got == content
		}
		if !slices.ContainsFunc(w.nodes, hasIt) {
			w.t.Fatalf("commit %s is lost with %s, which has said %+v", commit, verdict.Name, verdict)
		}
	}
	w.addNode()
	return true
}

// replaceAll shows that a yes comes in the end, once there is room.
func (w *leavingWorld) replaceAll() {
	for i, c := range w.nodes {
		w.setCut(c, false)
		w.restart(i, nil)
	}
	for range len(w.nodes) {
		timing.Within(w.t, time.Hour, "the oldest node can go", func() error {
			if w.replaceIfSafe(0) {
				return nil
			}
			timing.Pause(5 * time.Second)
			return fmt.Errorf("%+v", w.nodes[0].askLeaving())
		})
	}
}
