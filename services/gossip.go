package services

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
)

// Listing is an entry of the gossip interface, whose maps have addresses as keys.
type Listing api.Listing

// sharedListing is a Listing as other nodes get it.
type sharedListing struct {
	Address string `json:"address"`
	Peer    string `json:"peer,omitempty"` // Address with the port that it lacks, if that is known
	Listing
}

// Gossip configures the exchange with programs outside the mesh.
type Gossip struct {
	Peers  []string      // HOST:PORT each
	Every  time.Duration // 0: every 5 s
	FanOut int           // programs that get it each time; 0: 2
	// Own returns HOST:PORT of this node, at which they answer. It may be nil.
	Own func() string

	clock func() time.Time // nil: time.Now
}

const (
	// listingLives is how long an entry counts without news of it.
	listingLives = time.Minute
	// echoTime is how long other nodes may still list an instance that was removed.
	echoTime = 5 * time.Second
	// shareEvery is how often other nodes hear that an entry is still there.
	shareEvery = 30 * time.Second
)

// ownApp is how nodes list themselves.
const ownApp = "erwik"

// gossip exchanges lists of addresses with programs outside the mesh.
type gossip struct {
	s      *Services
	cfg    Gossip
	client *http.Client
	clock  func() time.Time

	mu      sync.Mutex
	heard   map[string]Listing // by address: from programs outside the mesh
	shared  map[string]Listing // what the other nodes got
	removed map[string]int64   // by address: until when news about a removed instance is an echo

	peerAddresses map[string][]netip.Addr // by entry of cfg.Peers; mu guards it too

	sending sync.Mutex // guards sent
	sent    time.Time  // when a client last asked for a step
}

func newGossip(s *Services, cfg Gossip) *gossip {
	if cfg.Every <= 0 {
		cfg.Every = 5 * time.Second
	}
	if cfg.FanOut <= 0 {
		cfg.FanOut = 2
	}
	if cfg.clock == nil {
		cfg.clock = time.Now
	}
	return &gossip{
		s: s, cfg: cfg, clock: cfg.clock, client: &http.Client{Timeout: connectTime, CheckRedirect: noRedirects},
		heard: make(map[string]Listing), shared: make(map[string]Listing), removed: make(map[string]int64),
		peerAddresses: make(map[string][]netip.Addr),
	}
}

// run sends the list to others, at regular intervals.
func (g *gossip) run() {
	tick := time.NewTicker(g.cfg.Every)
	defer tick.Stop()
	for {
		g.resolvePeers(g.s.ctx)
		select {
		case <-tick.C:
			g.step(g.s.ctx)
		case <-g.s.ctx.Done():
			return
		}
	}
}

// all returns the newest entry of each address that any node has heard of.
func (g *gossip) all() map[string]Listing {
	g.mu.Lock()
	all := maps.Clone(g.heard)
	g.mu.Unlock()
	for _, f := range g.s.cfg.Mesh.List(Listings) {
		var l sharedListing
		if json.Unmarshal(f.Value, &l) == nil && l.Updated > all[l.Address].Updated {
			all[l.Address] = l.Listing
		}
	}
	return all
}

// live returns the entries that count, as a client reaches them: new ones, and those whose health check passes.
func (g *gossip) live(client string) map[string]Listing {
	now := g.clock()
	all := g.all()
	maps.DeleteFunc(all, func(_ string, l Listing) bool { return now.Unix()-l.Updated > int64(listingLives/time.Second) })
	g.s.view.mu.RLock()
	defer g.s.view.mu.RUnlock()
	by, working := g.s.newAsker(client), make(map[string]bool)
	for _, service := range slices.Sorted(maps.Keys(g.s.view.services)) {
		for _, st := range g.s.view.services[service] {
			if st.State != Passing {
				continue
			}
			if address := g.s.addressFor(by, st); !working[address] { // it has room for one service: the first by name
				working[address] = true
				all[address] = Listing{App: st.Service, Updated: now.Unix()}
			}
		}
	}
	if own := g.own(); own != "" && len(g.cfg.Peers) > 0 {
		all[own] = Listing{App: ownApp, Updated: now.Unix()}
	}
	return all
}

// instances returns the entries that can be instances of services, and why the others can't, by address.
func (g *gossip) instances() (all []*Instance, ignored map[string]string) {
	peers := make(map[string]string)
	for _, f := range g.s.cfg.Mesh.List(Listings) {
		var l sharedListing
		if json.Unmarshal(f.Value, &l) == nil {
			peers[l.Address] = max(peers[l.Address], l.Peer) // the same on all nodes
		}
	}
	now, known := g.clock().Unix(), g.all()
	ignored = make(map[string]string)
	for _, address := range slices.Sorted(maps.Keys(known)) {
		l := known[address]
		if now-l.Updated > int64(goneTime/time.Second) || l.App == ownApp {
			continue
		}
		if !validService.MatchString(strings.TrimSpace(l.App)) {
			ignored[address] = fmt.Sprintf("%q is not a name for DNS; use up to 63 of a-z, 0-9 and -", l.App)
		} else if i, err := parseLine(l.App + " " + cmp.Or(peers[address], address)); err != nil {
			ignored[address] = err.Error()
		} else {
			all = append(all, i)
		}
	}
	return all, ignored
}

// Ignored returns why entries of the gossip interface are not instances of a service, by address.
func (s *Services) Ignored() map[string]string {
	_, ignored := s.gossip.instances()
	return ignored
}

func (g *gossip) own() string {
	if g.cfg.Own == nil {
		return ""
	}
	return g.cfg.Own()
}

// step sends the list to some programs, and returns which took it. It also reads the lists of the peers.
func (g *gossip) step(ctx context.Context) []string {
	took := []string{}
	for _, to := range g.choose(rand.Shuffle) {
		host, _, _ := net.SplitHostPort(to)
		text, err := json.Marshal(g.live(host))
		if err != nil {
			return nil
		}
		if _, err := g.ask(ctx, http.MethodPost, to+"/registry/register_all", text); err != nil {
			g.s.log.Debug("gossip", "to", to, "err", err)
			continue
		}
		took = append(took, to)
		if !slices.Contains(g.cfg.Peers, to) {
			continue
		}
		list, err := g.ask(ctx, http.MethodGet, to+"/registry/list", nil)
		if err == nil {
			_, err = g.s.AnnounceAll(list)
		}
		if err != nil {
			g.s.log.Debug("gossip", "from", to, "err", err)
		}
	}
	return took
}

// ask calls another program, and returns its answer.
func (g *gossip) ask(ctx context.Context, method, address string, body []byte) ([]byte, error) {
	r, err := http.NewRequestWithContext(ctx, method, "http://"+address, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/json")
	answer, err := g.client.Do(r)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(io.LimitReader(answer.Body, maxGossipBody))
	if err == nil && answer.StatusCode/100 != 2 {
		err = errors.New(answer.Status)
	}
	return text, err
}

// choose returns random programs: the peers first, then those in the lists that this node may call.
func (g *gossip) choose(shuffle func(n int, swap func(i, j int))) []string {
	peers := slices.Clone(g.cfg.Peers)
	shuffle(len(peers), func(i, j int) { peers[i], peers[j] = peers[j], peers[i] })
	var others []string
	if len(peers) > 0 && len(peers) < g.cfg.FanOut {
		g.mu.Lock()
		for address := range g.heard { // in random order
			if g.s.inNets(address) && !slices.Contains(peers, address) {
				others = append(others, address)
			}
		}
		g.mu.Unlock()
	}
	all := append(peers, slices.DeleteFunc(others, func(a string) bool { return a == g.own() })...)
	return all[:min(len(all), g.cfg.FanOut)]
}

// remove forgets addresses whose instances were removed, and keeps other programs from bringing them back.
func (g *gossip) remove(addresses []string) {
	now := g.clock().Unix()
	g.mu.Lock()
	for _, a := range addresses {
		if len(g.removed) < maxGossipEntries {
			g.removed[a] = now + int64(echoTime/time.Second)
		}
		if l, found := g.heard[a]; found && l.Updated <= now {
			l.Updated = 0
			g.heard[a] = l
		}
	}
	g.mu.Unlock()
}

// forget drops entries that are too old to be instances.
func (g *gossip) forget() {
	oldest := g.clock().Add(-goneTime).Unix()
	var old []string
	g.mu.Lock()
	maps.DeleteFunc(g.removed, func(_ string, at int64) bool { return at < oldest })
	for address, l := range g.heard {
		if l.Updated < oldest {
			old = append(old, address)
			delete(g.heard, address)
			delete(g.shared, address)
		}
	}
	g.mu.Unlock()
	for _, address := range old {
		if err := g.s.cfg.Mesh.Set(Listings, listingKey(address), nil); err != nil {
			g.s.log.Error("forget a listed address", "err", err)
		}
	}
}

// Listed returns the live entries of the gossip interface, by the address at which a client reaches them.
func (s *Services) Listed(client string) map[string]api.Listing {
	all := make(map[string]api.Listing)
	for address, l := range s.gossip.live(client) {
		all[address] = api.Listing(l)
	}
	return all
}

// SendList sends the list to other programs at once, and returns which took it. Clients get ten such steps a second, so
// that they can't flood those programs. While a step runs, others get nil.
func (s *Services) SendList(ctx context.Context) []string {
	g := s.gossip
	if !g.sending.TryLock() {
		return nil
	}
	defer g.sending.Unlock()
	if !task.Sleep(ctx, time.Until(g.sent.Add(time.Second/10))) {
		return nil
	}
	g.sent = time.Now()
	return g.step(ctx)
}
