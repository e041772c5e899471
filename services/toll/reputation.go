package toll

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/fact"
	"github.com/erwik/erwik/services/trust"
	"github.com/erwik/erwik/storage"
)

const (
	scoresState = "reputation"
	maxGap      = 10 * time.Second // between two looks; beyond it, this node has slept
	probeEvery  = 10 * time.Minute
	probeTime   = 3 * time.Second
)

// observer does the periodic work of reputation, policy and rent.
type observer struct {
	*Toll
	hosting       Hosting
	shared        *fact.Table[trust.Opinions]
	looked, saved time.Time
}

func newObserver(t *Toll, hosting Hosting) *observer {
	return &observer{Toll: t, hosting: hosting, shared: fact.Open[trust.Opinions](t.cfg.Opinions)}
}

func (o *observer) look(ctx context.Context) error {
	now := time.Now()
	elapsed := now.Sub(o.looked)
	o.looked = now
	if elapsed > maxGap {
		elapsed = 0
	}
	o.watchServices(elapsed)
	err := o.exchange(o.watchNodes(elapsed))
	o.scores.SetTiers(o.policy.Tiers())
	if o.ledger.Enabled() {
		capacity, tenants := o.hosting.Occupancy()
		o.ledger.ChargeRent(o.parties.Self, tenants, o.policy.Rate(capacity).Price, elapsed)
	}
	if now.Sub(o.saved) >= time.Minute {
		o.scores.Decay(now)
		o.saved, err = now, errors.Join(err, o.saveScores())
	}
	return errors.Join(err, o.policy.Maintain(ctx))
}

func (o *observer) watchServices(elapsed time.Duration) {
	for _, s := range o.cfg.Registry.Services() {
		if s.Instances > 0 {
			o.scores.Watched(api.ServiceParty.Of(s.Service), s.Healthy > 0, elapsed, 0)
		}
	}
}

func (o *observer) watchNodes(elapsed time.Duration) trust.Opinions {
	own := trust.Opinions{}
	for _, node := range o.parties.Nodes() {
		if node.Carried != nil { // it cannot be watched from here
			continue
		}
		party, up := api.NodeParty.Of(node.ID), node.State == "self" || node.State == "alive"
		o.scores.Watched(party, up, elapsed, api.Seconds(node.RTT/1000))
		dialable, _ := o.dialable.Load(node.ID)
		own[node.ID] = o.scores.Opinion(party, up && dialable == true)
	}
	return own
}

// exchange shares this node's opinions, and combines those of all.
func (o *observer) exchange(own trust.Opinions) error {
	if err := o.shared.Put("", own); err != nil {
		return err
	}
	all := map[string]trust.Opinions{}
	for _, f := range o.shared.All() {
		all[f.Owner.String()] = f.Value
	}
	o.opinions.Store(new(trust.Median(all)))
	return nil
}

// prober finds out which neighbors accept connections. It spares slow links.
type prober struct {
	*Toll
	probed map[storage.NodeID]time.Time
}

func (p prober) probe(ctx context.Context) error {
	neighbors := p.cfg.Mesh.FastNeighbors()
	for node := range p.probed {
		if !slices.Contains(neighbors, node) {
			delete(p.probed, node)
			p.dialable.Delete(node.String())
		}
	}
	for _, node := range neighbors {
		if time.Since(p.probed[node]) < probeEvery {
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, probeTime)
		p.dialable.Store(node.String(), p.cfg.Mesh.Dialable(ctx, node))
		cancel()
		p.probed[node] = time.Now()
	}
	return nil
}

func (t *Toll) loadScores() error {
	kept, err := t.cfg.Store.ReadState(scoresState)
	if len(kept) == 0 {
		return err
	}
	return t.scores.Import(kept[0].Value)
}

func (t *Toll) saveScores() error {
	text, err := t.scores.Export()
	if err != nil {
		return err
	}
	return t.cfg.Store.PutStateUnsynced(storage.State{Name: scoresState, Value: text})
}

func (t *Toll) reputation(c route.Call) (api.Reputation, error) {
	if p := c.Principal(); !p.Can(authz.Read) {
		return api.Reputation{}, p.Deny("read this wiki")
	}
	if err := t.checkOn(); err != nil {
		return api.Reputation{}, err
	}
	c.NoStore()
	party, err := t.parties.Find(c.Query("name"))
	r := t.scores.Describe(party, t.ledger.Balance(party))
	r.Name = t.parties.Name(party)
	return r, err
}

// Nodes lists all nodes, and marks the backbone.
func (t *Toll) Nodes() []api.Node {
	all, opinions := t.parties.Nodes(), *t.opinions.Load()
	for i := range all {
		all[i].Backbone = opinions[all[i].ID].Backbone
	}
	return all
}

// Grade returns what the mesh thinks of a node, from 0 to 100.
func (t *Toll) Grade(node string) int { return t.opinions.Load().Grade(node) }

// Order returns the indexes of the hosts in the order that the policy wants.
func (t *Toll) Order(c api.Candidates) []int { return t.policy.Rank(c) }
