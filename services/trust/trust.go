// Package trust scores nodes, services and callers by what one node has observed, and limits the rates of outside
// callers by those scores. Creating keys gains nothing: new callers share their allowance, and an address earns
// standing for one key at a time. The package does no I/O and reads no clock.
package trust

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/lru"
)

const (
	maxParties   = 10_000
	maxAddresses = 10_000
)

// Scores is safe for concurrent use.
type Scores struct {
	mu        sync.Mutex
	kept      snapshot
	tiers     api.Tiers
	newcomers *rate.Limiter
	addresses *lru.Cache[netip.Prefix, *address]
}

type snapshot struct {
	Decayed time.Time              `json:"decayed"`
	Parties map[api.Party]*history `json:"parties"`
}

// New returns scores without observations.
func New(tiers api.Tiers) *Scores {
	return &Scores{
		kept: snapshot{Parties: map[api.Party]*history{}}, tiers: tiers,
		addresses: lru.New[netip.Prefix, *address](maxAddresses, nil),
	}
}

// Export returns all observations, for Import.
func (s *Scores) Export() ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return json.Marshal(s.kept)
}

// Import restores the observations of an earlier run.
func (s *Scores) Import(text []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return json.Unmarshal(text, &s.kept)
}

// of returns a party's history, and makes room for a new one by forgetting the tenth with the least standing.
func (s *Scores) of(p api.Party) *history {
	all := s.kept.Parties
	if h := all[p]; h != nil {
		return h
	}
	if len(all) >= maxParties {
		ranked := slices.SortedFunc(maps.Keys(all), func(a, b api.Party) int { return cmp.Compare(all[a].Good, all[b].Good) })
		for _, least := range ranked[:maxParties/10] {
			delete(all, least)
		}
	}
	all[p] = &history{}
	return all[p]
}

// Decay ages all observations up to now. Call it about once a minute.
func (s *Scores) Decay(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if elapsed := now.Sub(s.kept.Decayed); elapsed > 0 && !s.kept.Decayed.IsZero() {
		for _, h := range s.kept.Parties {
			h.decay(elapsed)
		}
	}
	s.kept.Decayed = now
}

// Watched notes the state of a node or service during some time. A latency of 0 is unknown.
func (s *Scores) Watched(p api.Party, up bool, elapsed, latency time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	h := s.of(p)
	if !up {
		h.Down += elapsed.Seconds()
	} else if h.Good += elapsed.Seconds(); latency > 0 {
		h.time(latency)
	}
}

// Forwarded notes whether a node has responded to a call.
func (s *Scores) Forwarded(node api.Party, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.of(node).count(ok)
}

// Served notes the end of a call. A status of 5xx counts against the service, and one of 4xx against the caller.
func (s *Scores) Served(v Visit, service api.Party, status int, took time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	h, served := s.of(service), status < http.StatusInternalServerError
	h.count(served)
	if h.time(took); served && v.Caller != api.Anonymous && !provides(v.Caller) {
		s.judge(v, status < http.StatusBadRequest)
	}
}

// Describe explains the score of a party with a balance.
func (s *Scores) Describe(p api.Party, balance int64) api.Reputation {
	s.mu.Lock()
	defer s.mu.Unlock()
	h := cmp.Or(s.kept.Parties[p], &history{})
	r := api.Reputation{ID: p.URI(), Score: h.score(p), Reasons: h.reasons(p)}
	if !provides(p) {
		tier := cmp.Or(s.tierOf(p, balance), api.Tier{Name: "new", Rate: s.tiers.Address})
		r.Tier, r.Rate = tier.Name, tier.Rate
	}
	return r
}
