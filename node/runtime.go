package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/operate/https"
	"github.com/erwik/erwik/services"
	"github.com/erwik/erwik/services/runtime"
)

// offer reads the settings about hosting.
func (s *Config) offer() (runtime.Offer, error) {
	o := runtime.Offer{Capacity: s.Capacity, Cost: s.HostCost, Labels: make(map[string]string)}
	o.Drivers = api.Map(s.Runtime, strings.TrimSpace)
	for _, label := range s.Labels {
		key, value, found := strings.Cut(label, "=")
		if !found || key == "" {
			return o, fmt.Errorf("--label %q: want KEY=VALUE", label)
		}
		o.Labels[key] = value
	}
	return o, o.Check()
}

func (n *Node) openRuntime() error {
	offer, err := n.cfg.offer()
	data, dataErr := filepath.Abs(n.cfg.Data)
	cache, cacheErr := filepath.Abs(cmp.Or(n.cfg.RuntimeCache, filepath.Join(data, "runtime", "cache")))
	if err := errors.Join(err, dataErr, cacheErr); err != nil {
		return err
	}
	host, _, _ := net.SplitHostPort(n.Addr().String())
	n.runtime, err = runtime.Open(runtime.Config{
		Offer: offer, DataDir: data, CacheDir: cache, Listen: host, OwnNames: n.cfg.ownNames(), Logger: n.log,
		Store: n.store, Blobs: n.blobs, Mesh: n.member, Facts: n.facts(replicated.KindRuntime),
		Registry: services.Hosting{Services: n.services}, Messaging: guestMessaging{n},
		Users: n.access.Rules, LoginWarnings: n.loginWarnings, AddressOf: n.gate.Address,
		Versions: n.capabilities, Ranker: n.toll, Owner: n.toll.OwnerOf, Entrance: n.wiki, Script: n.wiki.Script, LogServices: n.cfg.LogServices,
	})
	if err == nil {
		n.onClose(func() error {
			n.runtime.Drain(n.cfg.Drain)
			return n.runtime.Close()
		})
	}
	return err
}

// ownNames returns the names that no service can take from the wiki. A certificate may also cover those of services.
func (s *Config) ownNames() []string {
	names := s.names(nil)
	for _, public := range s.URLs {
		if u, err := url.Parse(public); err == nil {
			names = append(names, u.Hostname())
		}
	}
	return api.Map(names, https.ASCII)
}

// namingProxy is a gateway that also knows the names of --host.
type namingProxy struct {
	deferringProxy
	runtime *runtime.Runtime
}

func (p namingProxy) Named(host string) (service string, ok bool) {
	if service, ok := p.runtime.ServiceAt(host); ok {
		return service, true
	}
	return p.deferringProxy.Named(host)
}

func (n *Node) startRuntime() error {
	if n.cfg.hosted() { // it must not even poll the sources of its mesh's deployments
		return nil
	}
	if err := n.member.HandleStream(runtime.Stream, n.runtime.Serve); err != nil {
		return err
	}
	return n.runtime.Start()
}

// wikiServices implements [server.Services]. The runtime opens after the wiki, but before the first request.
type wikiServices struct {
	*services.Services
	node *Node
}

func (w wikiServices) Panel(ctx context.Context, reader authz.Principal, service string, details bool) (api.Panel, error) {
	return w.node.runtime.Panel(ctx, reader, service, details)
}
