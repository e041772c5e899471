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
	"github.com/erwik/erwik/internal/compute/runtime"
	"github.com/erwik/erwik/internal/operate/https"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/services"
	"github.com/erwik/erwik/wiki/metrics"
)

// runtimeCapability says that a node serves the streams of the runtime and the blob store.
const runtimeCapability = "runtime"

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
		Store: n.store, Capabilities: n.capabilities, Blobs: n.blobs, Mesh: n.member, Facts: n.facts(replicated.KindRuntime),
		Registry: services.Hosting{Services: n.services}, Messaging: guestMessaging{n},
		Ranker: n.toll, Owner: n.toll.OwnerOf, Entrance: n.wiki, Script: n.wiki.Script,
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

// panelRegistry is a registry whose pages also describe deployments.
type panelRegistry struct {
	services.Typed
	runtime *runtime.Runtime
}

func (p panelRegistry) Panel(ctx context.Context, reader route.Principal, service string, details bool) (api.Panel, error) {
	return p.runtime.Panel(ctx, reader, service, details)
}

// runtimeSamples returns the metrics of the services on this node.
func (n *Node) runtimeSamples(yield func(metrics.Sample)) {
	for _, u := range n.runtime.Usage() {
		emit := func(name, help string, value float64) {
			yield(metrics.Sample{
				Name: name, Help: help, Counter: strings.HasSuffix(name, "_total"), Labels: [][2]string{{"service", u.Service}}, Value: value,
			})
		}
		emit("erwik_runtime_instances", "Instances that run on this node.", float64(u.Running))
		emit("erwik_runtime_load", "Their working calls, as a share of the concurrency of one.", float64(u.Load)/100)
		emit("erwik_runtime_calls_total", "Calls to instances on this node.", float64(u.Calls))
		emit("erwik_runtime_errors_total", "Calls that ended with a 5xx or without a response.", float64(u.Errors))
		emit("erwik_runtime_call_seconds_total", "Time from calls to the start of their responses.", u.Time.Seconds())
		emit("erwik_runtime_failures_total", "Instances that crashed, hung or failed to start.", float64(u.Failures))
	}
}
