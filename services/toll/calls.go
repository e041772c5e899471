package toll

import (
	"net/http"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/registry"
	"github.com/erwik/erwik/internal/state/fact"
	"github.com/erwik/erwik/services/credit"
	"github.com/erwik/erwik/services/trust"
	"github.com/erwik/erwik/storage"
)

// Identify is a [registry.Identifier]. It works while the toll is off, too.
func (t *Toll) Identify(r *http.Request, p authz.Principal) (api.Caller, error) {
	return t.parties.Caller(r, p)
}

// Admit implements [api.Toll].
func (t *Toll) Admit(r *http.Request, call api.Call) (func(int, time.Duration), error) {
	caller, err := registry.CallerOf(r, call.Guest)
	visit := trust.Visit{Caller: caller.Party, Remote: r.RemoteAddr, Time: time.Now()}
	if err == nil && !call.Inside {
		err = t.scores.Allow(visit, t.ledger.Balance(caller.Party))
	}
	if err != nil {
		return nil, err
	}
	hold, err := t.reserve(caller, call)
	if err != nil {
		return nil, err
	}
	registry.NameCaller(r.Header, caller)
	return func(status int, took time.Duration) {
		if call.Price > 0 {
			t.ledger.Settle(hold, status != 0 && status < http.StatusBadRequest)
		}
		if status != 0 {
			t.scores.Served(visit, api.ServiceParty.Of(call.Service), status, took)
		}
	}, nil
}

func (t *Toll) reserve(caller api.Caller, call api.Call) (credit.Hold, error) {
	switch {
	case call.Price == 0:
		return credit.Hold{}, nil
	case t.isRemoved(call.Sponsor):
		return credit.Hold{}, t.ledger.NoOwner(call)
	case call.Sponsor != "" && call.Capped:
		return t.ledger.ReserveCapped(call)
	case call.Sponsor != "":
		return t.ledger.Reserve(api.Caller{Party: call.Sponsor}, call)
	case caller.Token == "":
		return credit.Hold{}, t.ledger.NoToken(caller.Party, call.Price)
	}
	return t.ledger.Reserve(caller, call)
}

func (t *Toll) isRemoved(account api.Party) bool {
	id, isUser := account.ID(api.UserParty)
	return isUser && t.cfg.Users.PrincipalOf(id).Name == ""
}

// Forwarded implements [api.Toll].
func (t *Toll) Forwarded(to storage.NodeID, ok bool) {
	t.scores.Forwarded(api.NodeParty.Of(to.String()), ok)
}

// OwnerOf returns the account of a new service: the named one, that of its user, or this node's.
// Without credits, it is empty.
func (t *Toll) OwnerOf(by authz.Principal, owner string, price int64) (api.Party, error) {
	switch enabled := t.ledger.Enabled(); {
	case !enabled && price == 0 && owner == "":
		return "", nil
	case !enabled:
		return "", credit.ErrOff
	case owner != "":
		return t.parties.Account(owner)
	case by.User != "":
		return api.UserParty.Of(by.User), nil
	}
	return t.parties.Self, nil
}

// creditMesh implements [credit.Mesh].
type creditMesh struct {
	fact.Kind
	mesh  Mesh
	store *storage.Store
}

func (m creditMesh) Banned(node string) bool {
	id, err := storage.ParseNodeID(node)
	return err != nil || m.store.IsBanned(id)
}

func (m creditMesh) Slow() bool { return m.mesh.HasSlowLink() }
