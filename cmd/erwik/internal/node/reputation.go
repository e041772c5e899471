package node

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/commons/trust"
	"github.com/erwik/erwik/internal/compute/runtime/placement"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/services"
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
	*sharing
	looked, saved time.Time
	shared        trust.Opinions
}

func (o *observer) look(ctx context.Context) error {
	now := time.Now()
	elapsed := now.Sub(o.looked)
	if o.looked = now; elapsed > maxGap {
		elapsed = 0
	}
	o.watchServices(elapsed)
	err := o.exchange(o.watchNodes(elapsed))
	o.scores.SetTiers(o.policy.Tiers())
	if capacity, tenants := o.n.runtime.Occupancy(); o.ledger.Enabled() {
		o.ledger.ChargeRent(o.parties.Self, tenants, o.policy.Rate(capacity).Price, elapsed)
	}
	if now.Sub(o.saved) >= time.Minute {
		o.scores.Decay(now)
		o.saved, err = now, errors.Join(err, o.saveScores())
	}
	return errors.Join(err, o.policy.Maintain(ctx))
}

func (o *observer) watchServices(elapsed time.Duration) {
	all, _ := services.Typed{Services: o.n.services}.List()
	for _, s := range all {
		if s.Instances > 0 {
			o.scores.Watched(api.ServiceParty.Of(s.Service), s.Healthy > 0, elapsed, 0)
		}
	}
}

func (o *observer) watchNodes(elapsed time.Duration) trust.Opinions {
	own := trust.Opinions{}
	for _, node := range o.parties.Nodes() {
		party, up := api.NodeParty.Of(node.ID), node.State == "self" || node.State == "alive"
		o.scores.Watched(party, up, elapsed, api.Seconds(node.RTT/1000))
		dialable, _ := o.dialable.Load(node.ID)
		own[node.ID] = o.scores.Opinion(party, up && dialable == true)
	}
	return own
}

// exchange shares this node's opinions, and combines those of all.
func (o *observer) exchange(own trust.Opinions) error {
	if !maps.Equal(own, o.shared) {
		text, _ := json.Marshal(own) // cannot fail for this type
		if err := o.n.member.Set(replicated.KindOpinions, "", text); err != nil {
			return err
		}
		o.shared = own
	}
	all := map[string]trust.Opinions{}
	for _, e := range o.n.member.List(replicated.KindOpinions) {
		if opinions := (trust.Opinions{}); json.Unmarshal(e.Value, &opinions) == nil {
			all[e.Owner.String()] = opinions
		}
	}
	o.opinions.Store(new(trust.Median(all)))
	return nil
}

// prober finds out which neighbors accept connections. It spares slow links.
type prober struct {
	*sharing
	probed map[storage.NodeID]time.Time
}

func (p prober) probe(ctx context.Context) error {
	for _, peer := range p.n.member.Health().Peers {
		if peer.Link != "up" {
			delete(p.probed, peer.ID)
			p.dialable.Delete(peer.ID.String())
		} else if time.Since(p.probed[peer.ID]) >= probeEvery {
			ctx, cancel := context.WithTimeout(ctx, probeTime)
			p.dialable.Store(peer.ID.String(), p.n.member.Dialable(ctx, peer.ID))
			p.probed[peer.ID] = time.Now()
			cancel()
		}
	}
	return nil
}

func (s *sharing) loadScores() error {
	kept, err := s.n.store.ReadState(scoresState)
	if len(kept) == 0 {
		return err
	}
	return s.scores.Import(kept[0].Value)
}

func (s *sharing) saveScores() error {
	text, err := s.scores.Export()
	if err != nil {
		return err
	}
	return s.n.store.PutStateUnsynced(storage.State{Name: scoresState, Value: text})
}

func (s *sharing) reputation(c route.Call) (api.Reputation, error) {
	if p := c.Principal(); !p.Can(route.Read) {
		return api.Reputation{}, p.Deny("read this wiki")
	}
	if err := s.checkOn(); err != nil {
		return api.Reputation{}, err
	}
	c.NoStore()
	party, err := s.parties.Find(c.Query("name"))
	r := s.scores.Describe(party, s.ledger.Balance(party))
	r.Name = s.parties.Name(party)
	return r, err
}

// nodes lists all nodes, and marks the backbone.
func (s *sharing) nodes() []api.Node {
	all, opinions := s.parties.Nodes(), *s.opinions.Load()
	for i := range all {
		all[i].Backbone = opinions[all[i].ID].Backbone
	}
	return all
}

// rank is a [placement.Ranking].
func (s *sharing) rank(service placement.Service, hosts []placement.Host) []placement.Host {
	if !s.on.Load() {
		return placement.Rank(service, hosts)
	}
	hosts, candidates := s.candidates(service, hosts)
	return api.Map(s.policy.Rank(candidates), func(i int) placement.Host { return hosts[i] })
}

// candidates returns hosts in the built-in order, and what a policy gets to see of them.
func (s *sharing) candidates(service placement.Service, hosts []placement.Host) ([]placement.Host, api.Candidates) {
	opinions := s.opinions.Load()
	hosts = placement.Rank(service, api.Map(hosts, func(h placement.Host) placement.Host {
		h.Reputation = opinions.Grade(h.ID)
		return h
	}))
	c := api.Candidates{Service: api.RankedService{Name: service.Name, Prefer: map[string]string{}}}
	maps.Copy(c.Service.Prefer, service.Prefer)
	c.Hosts = api.Map(hosts, func(h placement.Host) api.RankedHost {
		return api.RankedHost{ID: h.ID, Name: h.Labels["node"], Labels: h.Labels, Cost: h.Cost, Reputation: h.Reputation}
	})
	return hosts, c
}

func (s *sharing) candidatesOf(name string) (api.Candidates, error) {
	service, hosts, err := s.n.runtime.Candidates(name)
	_, candidates := s.candidates(service, hosts)
	return candidates, err
}
