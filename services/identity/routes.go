package identity

import (
	"net/http"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

// Routes returns the API. Keys get tokens only while open returns nil.
func (p *Parties) Routes(open func() error) []route.Route {
	return []route.Route{{
		Method: http.MethodGet, Path: route.V1 + "identity", Summary: "Returns the IDs of the node, the caller and the services.",
		Permission: authz.Public, Handler: route.Returns(p.describe),
	}, {
		Method: http.MethodPost, Path: route.V1 + "identity/token", Summary: "Issues a token to whoever proves an Ed25519 key.",
		Permission: authz.Public, Handler: route.JSON(func(c route.Call, proof api.KeyProof) (api.KeyToken, error) {
			if err := open(); err != nil {
				return api.KeyToken{}, err
			}
			return p.Keys.Issue(proof, c.R.Host, time.Now())
		}),
	}}
}

func (p *Parties) describe(c route.Call) (api.Identity, error) {
	c.NoStore()
	caller, err := p.Caller(c.R, c.Principal())
	id := api.Identity{Node: p.Self.URI(), Caller: caller.Party.URI(), Services: []string{}}
	if c.Principal().Can(authz.Discover) {
		id.Services = api.Map(p.Services(), func(name string) string { return api.ServiceParty.Of(name).URI() })
	}
	return id, err
}
