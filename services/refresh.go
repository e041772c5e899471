package services

import (
	"hash/maphash"
	"net/netip"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

// followEvery is how often the facts of all nodes are read at most.
const followEvery = 150 * time.Millisecond

// viewSource identifies what a view was made of.
type viewSource struct {
	minute int64  // time forgets lost nodes and old addresses
	listed uint64 // version of the lists and reservations
	facts  uint64 // hash of the facts
}

// follow keeps the view up to date.
func (s *Services) follow() {
	for {
		var factsChanged <-chan struct{}
		if s.cfg.FactsChanged != nil {
			factsChanged = s.cfg.FactsChanged()
		}
		listChanged := s.listChanged.Changed()
		untilNextMinute := time.Minute - time.Duration(s.gossip.clock().UnixNano())%time.Minute
		s.refresh()
		if !task.Sleep(s.ctx, followEvery) {
			return
		}
		if factsChanged != nil && untilNextMinute > followEvery {
			task.Wait(s.ctx, untilNextMinute-followEvery, factsChanged, listChanged)
		}
	}
}

// refresh makes the view again if its source has changed.
func (s *Services) refresh() {
	v := &s.view
	v.refresh.Lock()
	defer v.refresh.Unlock()
	s.mu.Lock()
	source := viewSource{minute: s.gossip.clock().Unix() / 60, listed: s.listed}
	s.mu.Unlock()
	if source.facts = s.factsHash(); source == v.source {
		return
	}
	instances, checks := s.cfg.Mesh.List(Instances), s.cfg.Mesh.List(Checks)
	v.source = source
	results := s.resultsByKey(checks)
	now := s.statusesOf(instances, results)
	s.addListed(now, results)
	if s.factsHash() != source.facts { // a node that was lost meanwhile may be back by the next refresh
		v.source = viewSource{}
	}
	s.publish(now)
	s.checks.update(now)
	s.gossip.forget()
}

// factsHash changes whenever the facts of the reachable nodes do.
func (s *Services) factsHash() uint64 {
	if s.cfg.FactsHash != nil {
		return s.cfg.FactsHash()
	}
	var hash maphash.Hash
	hash.SetSeed(s.view.seed)
	for _, topic := range []Topic{Instances, Checks, Listings} {
		for _, f := range s.cfg.Mesh.List(topic) {
			maphash.WriteComparable(&hash, factID{f.Owner, f.Key, f.Version})
		}
	}
	return hash.Sum64()
}

// resultsByKey groups the results of health checks by instance.
func (s *Services) resultsByKey(checks []Fact) map[string][]*result {
	byKey := make(map[string][]*result, len(checks))
	for f, r := range s.view.results.decode(checks, decodeResult, s.warnInvalid) {
		byKey[f.Key] = append(byKey[f.Key], r)
	}
	return byKey
}

// ownerInfo is what a refresh asks the mesh about a node: once, because each request waits for the mesh's lock.
type ownerInfo struct {
	name    string
	address func() netip.Addr
}

// statusesOf returns the registered instances by service. An unchanged instance keeps its Status.
func (s *Services) statusesOf(instances []Fact, results map[string][]*result) map[string][]*Status {
	byService := make(map[string][]*Status)
	owners := make(map[storage.NodeID]ownerInfo)
	for f, i := range s.view.instances.decode(instances, decodeInstance, s.warnInvalid) {
		if _, reserved := s.reservation(i.Service); reserved != i.Deployed {
			continue
		}
		owner, known := owners[f.Owner]
		if !known {
			owner = ownerInfo{s.cfg.Mesh.NameOf(f.Owner), sync.OnceValue(func() netip.Addr { return s.nodeAddress("", f.Owner) })}
			owners[f.Owner] = owner
		}
		outside, found := replaceLoopback(i.Address, owner.address), results[f.Key]
		st := s.view.byKey[f.Key]
		if st == nil || st.version != f.Version || st.Node != owner.name || st.outside != outside || !st.restsOn(found) {
			st = &Status{Instance: i.Instance, deployed: i.Deployed, Node: owner.name, State: Unknown, owner: f.Owner, key: f.Key, version: f.Version, outside: outside}
			st.judge(found)
		}
		byService[i.Service] = append(byService[i.Service], st)
	}
	return byService
}

func (s *Services) warnInvalid(f Fact, err error) {
	s.warn("an invalid service announcement is ignored; if its node runs a newer release, upgrade this one",
		"node", s.cfg.Mesh.NameOf(f.Owner), "err", err)
}
