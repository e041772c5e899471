package node

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/commons/credit"
	"github.com/erwik/erwik/internal/commons/identity"
	"github.com/erwik/erwik/internal/commons/trust"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
)

// identified is the caller in the context of a request, under the key identifiedKey.
type (
	identifiedKey struct{}
	identified    struct {
		caller api.Caller
		err    error
	}
)

// identify is a [registry.Identifier].
func (s *sharing) identify(r *http.Request, p route.Principal) func(context.Context) context.Context {
	if !s.on.Load() {
		return nil
	}
	caller, err := s.parties.Caller(r, p)
	return func(ctx context.Context) context.Context {
		return context.WithValue(ctx, identifiedKey{}, identified{caller, err})
	}
}

func callerOf(r *http.Request, call api.Call) (api.Caller, error) {
	if call.Guest != "" {
		return api.Caller{Party: api.ServiceParty.Of(call.Guest)}, nil
	}
	if who, ok := r.Context().Value(identifiedKey{}).(identified); ok {
		return who.caller, who.err
	}
	return api.Caller{Party: api.Anonymous}, nil
}

// Admit implements [api.Toll].
func (s *sharing) Admit(r *http.Request, call api.Call) (func(int, time.Duration), error) {
	caller, err := callerOf(r, call)
	visit := trust.Visit{Caller: caller.Party, Remote: r.RemoteAddr, Time: time.Now()}
	if err == nil && !call.Inside {
		err = s.scores.Allow(visit, s.ledger.Balance(caller.Party))
	}
	if err != nil {
		return nil, err
	}
	hold, err := s.reserve(caller, call)
	if err != nil {
		return nil, err
	}
	identity.Announce(r.Header, caller)
	return func(status int, took time.Duration) {
		if call.Price > 0 {
			s.ledger.Settle(hold, status != 0 && status < http.StatusBadRequest)
		}
		if status != 0 {
			s.scores.Served(visit, api.ServiceParty.Of(call.Service), status, took)
		}
	}, nil
}

func (s *sharing) reserve(caller api.Caller, call api.Call) (credit.Hold, error) {
	switch {
	case call.Price == 0:
		return credit.Hold{}, nil
	case call.Sponsor != "":
		return s.ledger.Reserve(api.Caller{Party: call.Sponsor}, call)
	case caller.Token == "":
		return credit.Hold{}, s.ledger.NoToken(caller.Party, call.Price)
	}
	return s.ledger.Reserve(caller, call)
}

// Forwarded implements [api.Toll].
func (s *sharing) Forwarded(to storage.NodeID, ok bool) {
	s.scores.Forwarded(api.NodeParty.Of(to.String()), ok)
}

// ownerOf returns the account of a new service: the named one, that of its user, or this node's.
// Without credits, it is empty.
func (s *sharing) ownerOf(by route.Principal, owner string, price int64) (api.Party, error) {
	switch enabled := s.ledger.Enabled(); {
	case !enabled && price == 0 && owner == "":
		return "", nil
	case !enabled:
		return "", credit.ErrOff
	case owner != "":
		return s.parties.Account(owner)
	case by.User != "":
		return api.UserParty.Of(by.User), nil
	}
	return s.parties.Self, nil
}

func (s *sharing) enableCredits(ctx context.Context) error {
	if err := s.activate(ctx); err != nil {
		return err
	}
	defer s.switchOn()
	return s.ledger.Enable(ctx)
}

func (s *sharing) rate() api.Rate {
	capacity, _ := s.n.runtime.Occupancy()
	return s.policy.Rate(capacity)
}

// creditMesh implements [credit.Mesh].
type creditMesh struct{ n *Node }

func (m creditMesh) Share(key string, value []byte) error {
	return m.n.member.Set(replicated.KindCharges, key, value)
}

func (m creditMesh) Shared() map[string][][]byte {
	all := map[string][][]byte{}
	for _, e := range m.n.member.List(replicated.KindCharges) {
		all[e.Owner.String()] = append(all[e.Owner.String()], e.Value)
	}
	return all
}

func (m creditMesh) Banned(node string) bool {
	id, err := storage.ParseNodeID(node)
	return err != nil || m.n.store.IsBanned(id)
}

func (m creditMesh) Slow() bool {
	return slices.ContainsFunc(m.n.member.Topology().Neighbors(), func(n api.Neighbor) bool { return n.State == "slow" })
}
