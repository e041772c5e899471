package services

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/time/rate"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/grpcwire"
	"github.com/erwik/erwik/internal/lib/h2c"
	"github.com/erwik/erwik/storage"
)

// checks runs the health checks of this node.
type checks struct {
	s          *Services
	transports transports

	mu      sync.Mutex
	running map[string]*probe // by key of the instance
}

// probe checks one instance until it is stopped.
type probe struct {
	instance Instance
	cancel   context.CancelFunc
	now      chan struct{}
	renewed  time.Time // when the instance last registered
	refusal  string    // why the node has refused its last attempt to register again, or empty
	barred   time.Time // until when it is in quarantine
	why      string
}

func (c *checks) init(s *Services) {
	c.s, c.running = s, make(map[string]*probe)
	general := &http.Transport{DialContext: s.cfg.dialer(0), DisableKeepAlives: true, MaxResponseHeaderBytes: maxHeader}
	c.transports = transports{general, h2c.NewTransport(general)}
}

// noRedirects keeps a program from sending this node to a third party.
func noRedirects(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

// update starts the checks that this node has to make, and stops the others.
func (c *checks) update(all map[string][]*Status) {
	c.mu.Lock()
	defer c.mu.Unlock()
	var own, others []*Status
	nodes := sync.OnceValue(c.s.cfg.Mesh.Nodes)
	for _, service := range slices.Sorted(maps.Keys(all)) {
		for _, st := range all[service] {
			switch {
			case st.State == Gone || st.deployed || !c.isMine(st, nodes):
			case st.owner == c.s.self && !st.listed:
				own = append(own, st)
			default:
				others = append(others, st)
			}
		}
	}
	wanted := append(own, others...)
	if len(wanted) > maxProbes {
		c.s.warn("too many health checks", "wanted", len(wanted), "limit", maxProbes)
		wanted = wanted[:maxProbes]
	}
	mine := make(map[string]bool)
	for _, st := range wanted {
		mine[st.key] = true
		p := c.running[st.key]
		if p != nil && p.instance.Address == st.Address && p.instance.Check == st.Check && p.instance.Protocol == st.Protocol {
			continue
		}
		if p != nil {
			p.cancel()
		}
		c.start(st)
	}
	for key, p := range c.running {
		if !mine[key] {
			p.cancel()
			delete(c.running, key)
			c.publish(key, nil)
		}
	}
}

// isMine reports whether this node checks an instance. The nodes share the work. The owner checks
// as long as no other node finds that the instance works.
func (c *checks) isMine(st *Status, nodes func() []storage.NodeID) bool {
	if p := c.running[st.key]; p != nil && p.instance.Address == st.Address && (time.Now().Before(p.barred) || c.s.gateway.isFull(st.key)) {
		return true
	}
	if st.listed {
		return c.checksListed(st)
	}
	host := st.host()
	local := host.IsLoopback() || host.IsUnspecified() || host.IsLinkLocalUnicast() || st.Check.TTL != 0
	if st.owner == c.s.self {
		return local || !st.confirmed || chosen(st, nodes()) == c.s.self
	}
	// Any other address may belong to a third party, or to another machine in this node's network.
	return !local && (c.s.inNets(st.Address) || host.String() == c.s.cfg.Mesh.AddressOf(st.owner)) && chosen(st, nodes()) == c.s.self
}

// chosen returns the node that checks an instance: the one with the highest hash. When it dies, the next one takes
// over.
func chosen(st *Status, nodes []storage.NodeID) (best storage.NodeID) {
	var most [sha256.Size]byte
	for _, node := range nodes {
		if rank := rendezvous(st.key, node); best.IsZero() || slices.Compare(rank[:], most[:]) > 0 {
			best, most = node, rank
		}
	}
	return best
}

// start runs a probe. The caller holds mu.
func (c *checks) start(st *Status) {
	ctx, cancel := context.WithCancel(c.s.ctx)
	p := &probe{instance: st.Instance, cancel: cancel, now: make(chan struct{}, 1), renewed: time.Now()}
	c.running[st.key] = p
	c.s.wg.Go(func() { c.run(ctx, st.key, p) })
}

// run checks an instance at regular intervals. It publishes what has changed.
func (c *checks) run(ctx context.Context, key string, p *probe) {
	var last result
	pace := rate.NewLimiter(rate.Every(minInterval), 1) // each failed call asks for a check
	recoveries := rate.NewLimiter(rate.Every(barTime), maxRecoveries)
	for {
		began := time.Now()
		r := c.look(ctx, key, p)
		if ctx.Err() != nil {
			return
		}
		if r.State == Passing && last.State != Passing && !recoveries.Allow() {
			r = result{State: Quarantined, Reason: "its health changes too often"}
			c.doubt(key, r.Reason)
		}
		if r.State != Passing && r.State != last.State {
			c.s.warn("instance "+string(r.State), "service", p.instance.Service, "address", p.instance.Address, "reason", r.Reason)
		}
		r.Address, r.At, r.RTT = p.instance.Address, time.Now().Unix(), float64(time.Since(began).Microseconds())/1000
		slower := r.RTT > 2*last.RTT+5 || last.RTT > 2*r.RTT+5
		if ttl := time.Duration(p.instance.Check.TTL); ttl != 0 {
			c.mu.Lock()
			late := time.Since(p.renewed) - ttl
			c.mu.Unlock()
			c.s.expire(key, late)
		}
		if r.State != last.State || (slower || r.Reason != last.Reason) && r.At-last.At >= 10 || r.At-last.At >= shareResult {
			text, err := json.Marshal(r)
			c.mu.Lock()
			if err == nil && c.running[key] == p { // otherwise the result would stay for ever
				c.publish(key, text)
			}
			c.mu.Unlock()
			last = r
		}
		pause := time.Duration(p.instance.Check.Interval)
		pause += time.Duration(rand.Int64N(int64(pause)/5+1)) - pause/10 // so that checks do not come together
		timer := time.NewTimer(pause)
		select {
		case <-timer.C:
		case <-p.now:
			pace.Wait(ctx) // it fails only when ctx ends
		case <-ctx.Done():
		}
		timer.Stop()
	}
}

func (c *checks) publish(key string, value []byte) {
	if err := c.s.cfg.Mesh.Set(Checks, key, value); err != nil {
		c.s.log.Error("publish a health check", "err", err)
	}
}

// look makes one check.
func (c *checks) look(ctx context.Context, key string, p *probe) result {
	c.mu.Lock()
	renewed, refusal, barred, why := p.renewed, p.refusal, p.barred, p.why
	c.mu.Unlock()
	if time.Now().Before(barred) {
		return result{State: Quarantined, Reason: why}
	}
	if c.s.gateway.isFull(key) {
		return result{State: Quarantined, Reason: fmt.Sprintf("it has %d calls at once", maxCalls)}
	}
	check := p.instance.Check
	if ttl := time.Duration(check.TTL); ttl != 0 {
		switch isLate := time.Since(renewed) > ttl; {
		case isLate && refusal != "":
			return result{State: Failing, Reason: "the node refuses its renewals: " + refusal}
		case isLate:
			return result{State: Failing, Reason: "it has not registered again within " + ttl.String()}
		}
		if check.HTTP == "" {
			return result{State: Passing}
		}
	}
	ctx, cancel := context.WithTimeout(ctx, time.Duration(check.Timeout))
	defer cancel()
	if check.HTTP == "" {
		dial := c.s.cfg.dialer(0)
		conn, err := dial(ctx, "tcp", p.instance.Address)
		if err != nil {
			return result{State: Failing, Reason: shorten(err)}
		}
		conn.Close()
		return result{State: Passing}
	}
	client := http.Client{Transport: c.transports.of(&p.instance), CheckRedirect: noRedirects}
	if p.instance.Protocol == api.H2C && check.HTTP == grpcwire.HealthPath {
		if err := grpcwire.CheckHealth(ctx, client.Transport, p.instance.Address); err != nil {
			return result{State: Failing, Reason: shorten(err)}
		}
		return result{State: Passing}
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+p.instance.Address+check.HTTP, nil)
	if err != nil {
		return result{State: Failing, Reason: shorten(err)}
	}
	r.Header.Set("User-Agent", "erwik health check")
	answer, err := client.Do(r)
	if err != nil {
		return result{State: Failing, Reason: shorten(err)}
	}
	defer answer.Body.Close()
	io.CopyN(io.Discard, answer.Body, 4<<10)
	switch {
	case answer.StatusCode/100 == 2:
		return result{State: Passing}
	case answer.StatusCode == http.StatusTooManyRequests, answer.StatusCode == http.StatusServiceUnavailable:
		return result{State: Quarantined, Reason: fmt.Sprintf("it is busy: %s answers %d", check.HTTP, answer.StatusCode)}
	}
	return result{State: Failing, Reason: fmt.Sprintf("%s answers %d", check.HTTP, answer.StatusCode)}
}

// shorten returns the cause of a failed check, for readers.
func shorten(err error) string {
	if cause, ok := errors.AsType[syscall.Errno](err); ok {
		return cause.Error()
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return "no answer in time"
	}
	text := err.Error()
	return text[:min(len(text), 200)]
}

// renewed notes that an instance has registered again.
func (c *checks) renewed(key string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if p := c.running[key]; p != nil {
		late := p.instance.Check.TTL != 0 && time.Since(p.renewed) > time.Duration(p.instance.Check.TTL)
		if p.renewed, p.refusal = time.Now(), ""; late {
			p.check()
		}
	}
}

// refused notes why an instance could not register again.
func (c *checks) refused(key, why string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if p := c.running[key]; p != nil {
		p.refusal = why
	}
}

func (p *probe) check() {
	select {
	case p.now <- struct{}{}:
	default:
	}
}

// doubt checks an instance at once. With why, it first stays out of use for barTime.
func (c *checks) doubt(key, why string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.running[key]
	if p == nil { // another node checks it: do so here, too
		if i := c.s.registered(key); i != nil {
			c.start(&Status{Instance: *i, key: key, owner: c.s.self})
			p = c.running[key]
		}
	}
	if p == nil {
		return
	}
	if why != "" {
		p.barred, p.why = time.Now().Add(barTime), why
	}
	p.check()
}

// registered returns an instance that this node may call, or nil.
func (s *Services) registered(key string) *Instance {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r := s.own[key]; r != nil {
		return r.Instance
	}
	return s.direct[key]
}
