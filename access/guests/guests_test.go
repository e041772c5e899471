package guests_test

import (
	"context"
	"errors"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/erwik/erwik/access"
	. "github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/guests"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/storage"
)

const works, ended, unsure = "", "works no longer", "cannot check"

// node is a replica that knows guest links. A bare replica stands for an older release.
type node struct {
	*Replica
	links *guests.Service
	ahead time.Duration // of its clock
}

func upgrade(r *Replica) *node {
	n := &node{Replica: r}
	clock := func() time.Time { return time.Now().Add(n.ahead) }
	n.links = guests.Open(r.Directory, guests.Config{Store: r.Store, Rules: r.Rules, Wiki: n, Clock: clock})
	r.T.Cleanup(func() { r.Must(n.links.Close()) })
	return n
}

func (n *node) Find(_ context.Context, name string) (pageref.Ref, bool, error) {
	return pageref.Ref{Page: name, Commit: Got(n.Store.Heads(name + ".md"))[0].Hash}, true, nil
}

func (n *node) Resolve(commit storage.Hash) (pageref.Place, error) {
	c, err := n.Store.Commit(commit)
	if errors.Is(err, storage.ErrNotFound) {
		return pageref.Place{}, nil
	}
	return pageref.At(strings.TrimSuffix(Got(c, err).Path, ".md")), nil
}

func (*node) LinksOf(context.Context, string) ([]string, error) { return nil, nil }

func operator() authz.Principal { return authz.Credentials{Operator: true}.Principal() }

func (n *node) add(by authz.Principal, ttl string) (key string, err error) {
	link, err := n.links.Add(n.T.Context(), by, "", api.GuestLinkRequest{Page: "Offer", TTL: ttl})
	return Got(url.Parse(link.URL)).Query().Get(authz.GuestKey), err
}

func (n *node) want(key, refusal string) {
	n.T.Helper()
	_, err := n.links.AdmitGuest(key)
	if refusal == works {
		n.Must(err)
		return
	}
	WantError(n.T, err, refusal)
}

func TestLinksEndForEver(t *testing.T) {
	ctx := t.Context()
	for name, end := range map[string]func(n *node, id string){
		"expiry":     func(n *node, _ string) { n.ahead = 30 * 24 * time.Hour },
		"revocation": func(n *node, id string) { n.Must(n.links.Revoke(ctx, operator(), id)) },
		"removal":    func(n *node, _ string) { n.Must(n.Accounts.RemoveUser(ctx, ByOperator, "root")) },
		"demotion": func(n *node, _ string) {
			n.Set("root", api.UserRequest{Role: api.RoleEditor})
			n.Set("root", api.UserRequest{Role: api.RoleAdmin})
		},
		"suspension": func(n *node, _ string) {
			n.Must(n.Logins.Suspend(ctx, ByOperator, "root"))
			n.Must(n.Logins.Resume(ctx, ByOperator, "root"))
		},
		"prohibition": func(n *node, _ string) {
			n.Must(n.links.SetSettings(ctx, ByOperator, api.GuestSettings{}))
			WantError(n.T, Failure(n.add(operator(), "")), "forbidden")
			n.Must(n.links.SetSettings(ctx, ByOperator, api.GuestSettings{Allowed: true}))
		},
		"restore": func(n *node, _ string) {
			n.Must(n.Store.PutState(directory.EndLogins()))
			n.Must(n.Directory.EndLoginsIfAsked(ctx))
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := upgrade(NewReplica(t, "a"))
			n.Add("root", api.RoleAdmin)
			n.Save("Offer")
			key := Got(n.add(n.Bearer(n.Token("root")), ""))
			n.ahead = 29 * 24 * time.Hour
			n.want(key, works)
			n.want(key+"A", ended)
			end(n, authz.GuestLinkID(key))
			n.want(key, ended)
			if left := Got(n.links.List(operator(), "")); len(left) > 0 {
				t.Errorf("still listed: %v", left)
			}
			n.want(Got(n.add(operator(), "")), works)
		})
	}
}

func TestChangesOfOlderNodes(t *testing.T) {
	a, older, _ := ThreeReplicas(t)
	n := upgrade(a)
	n.Group("crew", "ann bob", "")
	n.Add("root", api.RoleAdmin)
	n.Restrict("Offer", "ann,bob")
	n.Save("Offer")
	key := Got(n.add(n.Bearer(n.Token("root")), ""))
	Heal(a, older)
	for _, step := range [][2]string{{"users", works}, {"admins", ended}, {"@crew", works}, {"ann", ended}} {
		older.Restrict("Offer", step[0])
		Heal(a, older)
		n.want(key, step[1])
	}
	older.Must(older.Accounts.RemoveUser(t.Context(), ByOperator, "bob"))
	Heal(a, older)
	n.want(key, ended)

	key = Got(n.add(n.Bearer(n.Token("root")), ""))
	n.want(key, works)
	older.Set("root", api.UserRequest{Role: api.RoleEditor})
	Heal(a, older)
	n.want(key, ended)
}

func TestNodesInDoubtAdmitNobody(t *testing.T) {
	a, b, c := ThreeReplicas(t)
	var stuck atomic.Bool
	c.Restart(func(cfg *access.Config) { cfg.Stuck = stuck.Load })
	a.Save("Offer")
	a.Restrict("/", "users")
	b.Pull(a, 1000)
	key := Got(upgrade(b).add(operator(), ""))

	n := upgrade(c)
	n.Save("Offer") // another page of that name
	n.Pull(b, 1000)
	n.want(key, unsure)
	n.Pull(a, 1000)
	n.want(key, works)
	stuck.Store(true)
	n.want(key, unsure)

	newcomer := upgrade(NewReplica(t, "d"))
	newcomer.Must(newcomer.Join(a))
	newcomer.want(key, unsure)
}

func TestBanEndsLinks(t *testing.T) {
	a, stolen, c := ThreeReplicas(t)
	stolen.Save("Offer")
	Heal(a, stolen, c)
	key := Got(upgrade(stolen).add(operator(), ""))
	n := upgrade(c)
	n.Pull(stolen, 1000)
	n.want(key, works)
	a.Ban(stolen)
	Heal(a, c)
	n.want(key, ended)
}

func TestLimits(t *testing.T) {
	n := upgrade(NewReplica(t, "a"))
	n.Save("Offer")
	WantError(t, Failure(n.add(operator(), "8761h")), "at most 8760 hours")
	WantError(t, Failure(n.add(operator(), "0s")), "above 0")
	for range guests.MaxPerMaker {
		Got(n.add(operator(), "24h"))
	}
	WantError(t, Failure(n.add(operator(), "")), "limit")
	n.ahead = 24 * time.Hour
	n.want(Got(n.add(operator(), "")), works)
}
