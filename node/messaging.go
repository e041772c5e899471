package node

import (
	"cmp"
	"context"
	"crypto/subtle"
	"errors"
	"fmt"
	"iter"
	"net"
	"net/http"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/budget"
	"github.com/erwik/erwik/internal/lib/pace"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/services"
	"github.com/erwik/erwik/services/broker"
	"github.com/erwik/erwik/services/broker/bus"
	"github.com/erwik/erwik/services/kv"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// topicsName is the folder of kept messages in the data directory.
const topicsName = "topics"

// messagingMesh connects the broker and the buckets to the mesh.
type messagingMesh struct {
	*cluster.Node
	pacer *pace.Pacer
}

func (m messagingMesh) Pacer() *pace.Pacer { return m.pacer }

func (m messagingMesh) Handle(protocol string, serve func(storage.NodeID, net.Conn)) error {
	return m.HandleStream(protocol, serve)
}

func (m messagingMesh) Brokers() (paths []broker.Path) {
	for _, e := range m.List(replicated.KindBroker) {
		if p := m.PathTo(e.Owner); e.Key == "" && !p.Next.IsZero() {
			slowLink := p.Linked && p.LinkCost >= routing.Slow
			paths = append(paths, broker.Path{
				Node: e.Owner, Cost: p.Cost, Rate: p.Rate, Slow: p.Cost >= routing.Slow, OtherSite: p.OtherSite,
				Neighbor: p.Linked && !slowLink, Detour: slowLink && p.Next != e.Owner,
			})
		}
	}
	slices.SortStableFunc(paths, func(a, b broker.Path) int { return cmp.Compare(a.Cost, b.Cost) })
	return paths
}

func (m messagingMesh) Replicating() bool {
	return slices.ContainsFunc(m.Health().Peers, func(p cluster.PeerHealth) bool { return p.Link == "slow" && p.Lacks+p.Leads > 0 })
}

func (m messagingMesh) Nearby() (nodes []storage.NodeID) {
	for _, node := range m.Reachable() {
		if p := m.PathTo(node); !p.Next.IsZero() && p.Cost < routing.Slow {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

func (s *Config) runsBroker() bool { return s.NATS != "" || len(s.Runtime) > 0 }

// MemoryLimit returns the soft limit, in bytes, into which the budgets of such a node fit.
func (s *Config) MemoryLimit() int64 { return budget.Process(s.runsBroker()) }

func (s *Config) checkMessaging() error {
	if _, port, err := net.SplitHostPort(s.NATS); s.NATS != "" && (err != nil || !isPort(port) && port != "0") {
		return fmt.Errorf("--nats %q: want HOST:PORT, such as 127.0.0.1:4222", s.NATS)
	}
	switch _, err := bus.ParseUpstream(s.NATSUpstream); {
	case s.NATSUpstream == "":
	case err != nil:
		return fmt.Errorf("--nats-upstream: %w", err)
	case !s.runsBroker():
		return errors.New("--nats-upstream needs --nats or --runtime")
	}
	return nil
}

func (n *Node) openBuckets() error {
	n.buckets = kv.Open(n.store, n.blobs, messagingMesh{n.member, n.pacer})
	n.onClose(n.buckets.Close)
	return n.member.HandleStream(kv.Stream, n.buckets.Serve)
}

func (n *Node) openBroker() (err error) {
	s := &n.cfg
	if !s.runsBroker() || s.DryRun {
		return nil
	}
	n.broker, err = broker.Open(broker.Config{
		Config: bus.Config{
			Name: n.store.Node().String(), Listen: s.NATS, Upstream: s.NATSUpstream, TLS: n.https, Logger: n.log,
			Identify: n.identify, Guesses: n.guesses,
		},
		Dir: filepath.Join(s.Data, topicsName), Store: n.store, Mesh: messagingMesh{n.member, n.pacer}, RightsChanged: n.access.Changed,
		Facts: n.facts(replicated.KindBroker), Call: services.Hosting{Services: n.services}.Deliver,
	})
	if err != nil {
		return fmt.Errorf("start the broker (--nats %q): %w", s.NATS, err)
	}
	if n.onClose(n.broker.Close); s.NATS != "" {
		n.log.Info("NATS", "address", n.broker.Stats().Address)
	}
	return nil
}

// identify returns the rights of a caller that has come without HTTP, with a token that may be empty.
func (n *Node) identify(token string, from netip.Addr) authz.Principal {
	is := func(secret string) bool {
		return secret != "" && subtle.ConstantTimeCompare([]byte(token), []byte(secret)) == 1
	}
	return n.access.Identify(nil, authz.Credentials{
		Bearer: token, Operator: is(n.operatorKey), EditToken: is(n.cfg.EditToken), Unlocked: n.cfg.EditToken == "",
		Locality: n.services.Locate(from),
	})
}

func (n *Node) messagingRoutes() []route.Route {
	return append(n.broker.Routes(), n.buckets.Routes()...)
}

// deferringProxy is a gateway that also makes asynchronous calls.
type deferringProxy struct {
	*services.Services
	*broker.Broker
}

// guestMessaging implements runtime.Messaging.
type guestMessaging struct{ *Node }

func (g guestMessaging) SetFlows(flows []api.Flow) {
	if g.broker == nil {
		return
	}
	if err := g.broker.SetFlows(flows); err != nil {
		g.log.Error("subscribe for services", "err", err)
	}
}

func (g guestMessaging) FlowAdvice(flow api.Flow, before string) ([]string, error) {
	return broker.FlowAdvice(g.store, flow, before)
}

func (g guestMessaging) Routes() []route.Route { return g.messagingRoutes() }

func (g guestMessaging) CallLater(w http.ResponseWriter, r *http.Request, caller authz.Principal, call http.HandlerFunc) error {
	return g.broker.CallLater(w, r, caller, call)
}

func (n *Node) forgetWarning(node storage.NodeID) string {
	warnings := []string{n.missingFilesWarning(), n.runtime.Volumes.ForgetWarning(node), broker.ForgetWarning(n.store, node)}
	return strings.Join(slices.DeleteFunc(warnings, func(text string) bool { return text == "" }), ". Also, ")
}

// startBroker admits clients, and feeds wiki.changed.
func (n *Node) startBroker() error {
	if n.broker == nil {
		return nil
	}
	n.broker.Admit()
	joined := func() bool {
		ready, _ := n.member.Ready()
		return ready
	}
	n.broker.PublishChanges(broker.PageFeed{Changes: pageFeed{n.wiki.Pages}.changes, Joined: joined})
	return nil
}

// pageFeed is the wiki's change feed in the broker's types.
type pageFeed struct{ pages *page.Service }

func (f pageFeed) changes(ctx context.Context, after uint64) iter.Seq2[broker.PageChange, error] {
	return func(yield func(broker.PageChange, error) bool) {
		for c, err := range f.pages.Changes(ctx, after) {
			change := broker.PageChange{Position: c.Position}
			if err == nil && c.Page != nil && !c.File && c.Latest != nil && !c.Latest.Erased {
				change.Page = &api.ChangedPage{Path: string(c.Name), Commit: c.Latest.Hash.String(), Deleted: !c.Live}
				change.Origin = c.Latest.Log.Node
			}
			if !yield(change, err) {
				return
			}
		}
	}
}
