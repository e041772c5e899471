// Package runtime builds services from source, and keeps them running on the mesh without a scheduler or a quorum.
//
// A deployment is a record that names the current and the previous version. It is written only after the new version
// was built, has passed a trial start, and has its blobs on two nodes. Each host shares its instances in the replicated
// map, and decides by package placement what it starts and retires itself. Healthy instances enter the service registry.
//
// Every node can deploy, route to and describe services. Only one with drivers builds and runs them.
package runtime

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/registry"
	"github.com/erwik/erwik/internal/rpc"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/internal/state/fact"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/services/runtime/driver"
	"github.com/erwik/erwik/services/runtime/engine"
	"github.com/erwik/erwik/services/runtime/volume"
	"github.com/erwik/erwik/storage"
)

// Config connects a runtime to its node.
type Config struct {
	Offer
	DataDir  string   // absolute; builds cannot read it
	CacheDir string   // absolute; nodes of one operator may share it
	Listen   string   // the IP address on which instances get their ports
	OwnNames []string // under which the node shows the wiki, in ASCII and lower case

	Store     *storage.Store
	Blobs     *blob.Store
	Mesh      Mesh
	Facts     fact.Kind
	Registry  Registry
	Messaging Messaging
	Versions  MeshVersions
	Users     Users
	Ranker    Ranker // nil keeps the built-in order
	// Owner returns the account of a new deployment, if it has one.
	Owner func(by authz.Principal, owner string, price int64) (api.Party, error)
	// Script returns the first js block of a page, and its revision. An empty revision means the current one.
	Script func(ctx context.Context, page, revision string) (script, found string, err error)
	// LoginWarnings says what keeps browsers from logging in to an app at this node.
	LoginWarnings func() []string
	// AddressOf returns where browsers open an app, or "" if the node does not know.
	AddressOf func(api.App) string
	// Entrance is the node's HTTP handler, whose checks also apply at the ports of instances, and to the calls of apps by guests.
	Entrance http.Handler
	Logger   *slog.Logger
	// LogServices copies the lines of services to Logger.
	LogServices bool
}

// Mesh connects the nodes.
type Mesh interface {
	rpc.Mesh
	NameOf(node storage.NodeID) string
	Reachable() []storage.NodeID
}

// MeshVersions guards what the minimum release would misread; capability.Activations documents the methods.
type MeshVersions interface {
	CheckMeshVersion() error
	UseMeshVersion(ctx context.Context) (isFirstUse bool, err error)
}

// Registry routes calls to instances; services.Hosting documents the methods.
type Registry interface {
	Reserve(names map[string]api.Reservation, wake func(context.Context, string) (storage.NodeID, string, error))
	Host(instance api.Instance, transport registry.Guest) error
	Mark(service, id, state, reason string) error
	Unhost(service, id string) error
	InTransaction(service, id string) bool
	Named(host string) (service string, ok bool)
	Deliver(w http.ResponseWriter, r *http.Request, service string)
	CallFrom(w http.ResponseWriter, r *http.Request, caller, service string, depth int)
}

// Runtime is the runtime of one node.
type Runtime struct {
	Volumes *VolumeReport

	cfg        Config
	self       storage.NodeID
	table      deploymentTable
	commands   *record.Table[commandRecord]
	facts      *fact.Table[hostEntry]
	host       *host
	volumes    volume.Folder
	containers *engine.Owner
	scratch    scratchSpace
	artifacts  *artifactMaker
	sources    sourceReader
	logs       logs
	troubles   *troubles
	loads      loadHistory
	flows      atomic.Pointer[[]api.Flow]
	domains    atomic.Pointer[domains]
	apps       atomic.Pointer[map[string]api.App]

	tasks *task.Group
	ctx   context.Context // of tasks

	recording sync.Mutex // held from reading a deployment to writing it
	reserving sync.Mutex
	dropping  sync.Mutex // see dropImages
	offering  sync.Mutex
	waking    singleflight.Group

	mu      sync.Mutex
	claimed map[string]bool       // the jobs that are running
	uses    map[string]*volumeUse // by service
}

var errClosed = errors.New("the node is shutting down")

// Open reserves the deployed names. Nothing runs before Start.
func Open(cfg Config) (*Runtime, error) {
	r := &Runtime{cfg: cfg, self: cfg.Store.Node(), claimed: make(map[string]bool)}
	r.scratch = scratchSpace{DataDir: cfg.DataDir, CacheDir: cfg.CacheDir, DiskFull: cfg.Store.DiskFull}
	r.containers = newContainerOwner(cfg.Store, cfg.DataDir, cfg.Logger)
	r.artifacts = newArtifactMaker(cfg.Blobs, r.scratch)
	r.sources = sourceReader{artifacts: r.artifacts, script: cfg.Script}
	if err := driver.Rescue(context.Background(), WorkRoot(cfg.DataDir)); err != nil {
		cfg.Logger.Warn("keep the stray files of earlier guests", "err", err)
	}
	if err := r.scratch.Clear(); err != nil {
		cfg.Logger.Warn("remove the folders of earlier guests", "err", err)
	}
	r.volumes, r.uses = volume.In(cfg.DataDir), make(map[string]*volumeUse)
	if err := r.volumes.FinishRestore(); err != nil {
		cfg.Logger.Error("finish the restore", "err", err)
	}
	if err := r.volumes.RemoveUnfinished(); err != nil {
		cfg.Logger.Warn("remove unfinished copies of volumes", "err", err)
	}
	r.tasks = task.NewGroup(context.Background())
	r.ctx = r.tasks.Context()
	r.facts = fact.Open[hostEntry](cfg.Facts)
	r.troubles = openTroubles(cfg.Facts, cfg.Logger)
	if cfg.LogServices {
		r.logs.copy = newLogCopy(cfg.Logger)
	}
	r.table, r.host = openDeployments(cfg.Store), newHost(r)
	r.commands = record.Open[commandRecord](cfg.Store, commandRecordType)
	r.Volumes = &VolumeReport{r: r}
	if _, err := r.reserve(); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

// Start offers this node as a host, if it has drivers, and follows the deployments.
func (r *Runtime) Start() error {
	r.tasks.Go(r.follow)
	if r.host.mayHaveContainers() {
		r.tasks.Go(r.host.sweepOrphans)
	}
	if len(r.cfg.Drivers) == 0 {
		return nil
	}
	if err := r.shareOffer(r.ctx); err != nil {
		return err
	}
	task.Loop{What: "share the state of the disk", Logger: r.cfg.Logger, Every: diskEvery}.Start(r.tasks, r.shareOffer)
	return nil
}

// Drain lets the calls to this node's instances end, for at most a time. New ones go to other hosts.
func (r *Runtime) Drain(limit time.Duration) {
	ctx, cancel := context.WithTimeout(r.ctx, limit)
	defer cancel()
	for !r.host.leave() && task.Sleep(ctx, 20*time.Millisecond) {
	}
}

// Close ends all builds and guests, and waits for them.
func (r *Runtime) Close() error {
	r.tasks.Stop(errClosed)
	return errors.Join(r.table.Close(), r.commands.Close())
}

// claim lets one job of a name run at a time.
func (r *Runtime) claim(job string) (release func(), ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.claimed[job] {
		return nil, false
	}
	r.claimed[job] = true
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.claimed, job)
	}, true
}

// background spawns a job unless it is running already, and logs its failure.
func (r *Runtime) background(job string, do func() error) (started bool) {
	release, ok := r.claim(job)
	return ok && r.tasks.Go(func(context.Context) {
		defer release()
		if err := do(); err != nil && r.ctx.Err() == nil {
			r.cfg.Logger.Warn("runtime job failed", "job", job, "err", err)
		}
	})
}

// follow does all periodic work. It sleeps while nothing is deployed.
func (r *Runtime) follow(ctx context.Context) {
	var all map[string]deployment
	polls, calls := make(poller), make(timetable)
	var tidied time.Time
	for pause := time.Duration(0); ; {
		select {
		case <-r.table.Changed():
			if fresh, err := r.reserve(); err == nil {
				all, tidied = fresh, time.Time{}
			} else {
				r.cfg.Logger.Error("read the deployments", "err", err)
				task.Sleep(ctx, tidyEvery)
			}
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
		hosts := r.hosts()
		if pause = time.Hour; r.host.reconcile(all, hosts) || len(all) > 0 {
			pause = reconcileEvery
		}
		r.loads.sample(all, hosts)
		r.troubles.expire(all)
		polls.poll(r, all, hosts)
		calls.call(r, all, hosts)
		if time.Since(tidied) >= tidyEvery && r.background("tidy", r.tidy) {
			tidied = time.Now()
		}
	}
}

// reserve tells the registry the deployed names, and the broker their flows.
func (r *Runtime) reserve() (map[string]deployment, error) {
	r.reserving.Lock()
	defer r.reserving.Unlock()
	all, err := r.deployments()
	if err != nil {
		return nil, err
	}
	names := make(map[string]api.Reservation, len(all))
	for name, d := range all {
		s := &d.Current.Spec
		names[name] = api.Reservation{
			External: s.External, Stateful: s.Stateful, OnDemand: s.Min == 0 && !s.PerNode, Price: s.Price, Account: s.Account,
			Spend: s.spend(), Capped: s.Spend != nil, Protocol: s.description().Protocol, IsApp: s.isApp(),
		}
	}
	r.cfg.Registry.Reserve(names, r.wake)
	r.apps.Store(new(appsOf(all)))
	r.domains.Store(new(domainsOf(all)))
	flows := flowsOf(all)
	r.flows.Store(&flows)
	r.cfg.Messaging.SetFlows(flows)
	return all, nil
}
