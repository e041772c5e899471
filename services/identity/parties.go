package identity

import (
	"cmp"
	"crypto/ed25519"
	"encoding/hex"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// Users are the wiki's accounts.
type Users interface {
	FindUser(name string) (id string, err error)
	// PrincipalOf has no name for an unknown ID.
	PrincipalOf(id string) authz.Principal
	SpendCap(token string) int64
}

// Parties translates between parties, their names and their credentials.
type Parties struct {
	Self     api.Party
	Keys     *Keys
	Users    Users
	Nodes    func() []api.Node
	Services func() []string
}

// Caller returns who has sent a request. The operator acts as the node. An invalid token is an error.
func (p *Parties) Caller(r *http.Request, principal authz.Principal) (api.Caller, error) {
	_, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	switch token = strings.TrimSpace(token); {
	case principal.User != "":
		return api.Caller{
			Party: api.UserParty.Of(principal.User), Name: principal.Name,
			Token: principal.Token, Cap: p.Users.SpendCap(principal.Token),
		}, nil
	case principal.Can(authz.Operate):
		return api.Caller{Party: p.Self}, nil
	case principal.Refusal == nil:
		return api.Caller{Party: api.Anonymous}, nil
	case strings.HasPrefix(token, tokenPrefix):
		return p.Keys.verify(token, time.Now())
	}
	return api.Caller{}, principal.Refusal
}

const mintName = "system:mint"

// Name returns what people call a party.
func (p *Parties) Name(party api.Party) string {
	if id, ok := party.ID(api.UserParty); ok {
		return cmp.Or(p.Users.PrincipalOf(id).Name, "user:"+id)
	}
	if id, ok := party.ID(api.NodeParty); ok {
		return "node:" + cmp.Or(p.node(id).Name, id)
	}
	if party == api.Mint {
		return mintName
	}
	return strings.Replace(string(party), "/", ":", 1)
}

func (p *Parties) node(name string) api.Node {
	for _, n := range p.Nodes() {
		if n.ID == name || n.Name == name {
			return n
		}
	}
	return api.Node{}
}

// namesakes returns the accounts of the nodes that share a name, which the mesh tells apart by "~" and an ID.
func (p *Parties) namesakes(name string) (all []string) {
	for _, n := range p.Nodes() {
		if strings.HasPrefix(n.Name, name+"~") {
			all = append(all, "node:"+n.Name)
		}
	}
	return all
}

// Find returns the party with a URI, a name such as node:e1, or a bare name: that of a user, node or service.
func (p *Parties) Find(text string) (api.Party, error) {
	if path, ok := strings.CutPrefix(text, api.TrustDomain); ok {
		text = strings.Replace(path, "/", ":", 1)
	}
	kind, name, qualified := strings.Cut(text, ":")
	if !qualified {
		name = text
	}
	mayBe := func(what string) bool { return !qualified || kind == what }
	user, userErr := p.Users.FindUser(name)
	refusal, _ := errors.AsType[*api.Error](userErr)
	key, keyErr := hex.DecodeString(name)
	switch node := p.node(name); {
	case text == mintName:
		return api.Mint, nil
	case mayBe("user") && (refusal == nil || refusal.Status != http.StatusNotFound):
		return api.UserParty.Of(user), userErr
	case mayBe("user") && p.Users.PrincipalOf(name).Name != "":
		return api.UserParty.Of(name), nil
	case mayBe("node") && node.ID != "":
		return api.NodeParty.Of(node.ID), nil
	case mayBe("service") && slices.Contains(p.Services(), name):
		return api.ServiceParty.Of(name), nil
	case kind == "key" && keyErr == nil && len(key) == ed25519.PublicKeySize:
		return api.KeyParty.Of(hex.EncodeToString(key)), nil
	}
	if namesakes := p.namesakes(name); mayBe("node") && len(namesakes) > 0 {
		return "", api.Refuse(http.StatusConflict, "ambiguous", "name one of them", "several nodes are called %.100q: %s", name, strings.Join(namesakes, ", "))
	}
	return "", api.Refuse(http.StatusNotFound, "no_party", "name a user (erwik user ls), node:NAME or key:HEX",
		"nobody is called %.100q", text)
}

// Account is Find for the parties that can hold credits.
func (p *Parties) Account(text string) (api.Party, error) {
	party, err := p.Find(text)
	if party.Is(api.ServiceParty) {
		return "", api.BadRequest("account", "%q is a service; name its owner", text)
	}
	return party, err
}
