package runtime

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/net/netutil"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/grpcwire"
	"github.com/erwik/erwik/internal/lib/h2c"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/upstream"
	"github.com/erwik/erwik/services/runtime/build"
	"github.com/erwik/erwik/services/runtime/driver"
)

// instance is one guest, from fetching its artifact to its end.
type instance struct {
	instanceFact // State, Reason, Since, Load, Stray and NoEngine are guarded by the host's lock

	r       *Runtime
	v       *version
	log     *lineWriter
	traffic *traffic
	guest   *driver.Guest
	client  upstream.Pool
	checkAs checkName

	onTrial     bool
	sparesImage bool        // see [driver.Program.SparesImage]
	after       []*instance // they must be gone before it gets the volume
	pauses      pauses

	guard     *trialGuard // of a trial
	departure *departure  // of its volume, which it waits for; may be nil
	awaited   atomic.Bool // another instance waits for its end
	unlinked  atomic.Bool // its mounts cannot be relinked
	healthyAt time.Time   // set before ready is closed

	strayPaths atomic.Pointer[string] // the next value of Stray

	commands     *task.Group // that run beside the guest
	commandCount atomic.Int32

	ctx     context.Context
	end     context.CancelCauseFunc
	ready   chan struct{} // closed when it is in the registry
	retired chan struct{} // closed when it should drain
	gone    chan struct{} // closed when its host has seen its end
}

var errRetired = errors.New("the instance was retired")

func randomID(length int) string { return strings.ToLower(rand.Text()[:length]) }

func newInstance(r *Runtime, v *version, c *counters) *instance {
	i := &instance{
		instanceFact: instanceFact{ID: randomID(8), Version: v.ID, Cost: v.Spec.Cost},
		r:            r, v: v, traffic: newTraffic(v.Spec.Concurrency, c),
		ready: make(chan struct{}), retired: make(chan struct{}), gone: make(chan struct{}),
	}
	i.log = newLineWriter(func(text string) { r.logs.addFrom(v.Spec.Name, v.ID, i.ID, text) })
	i.ctx, i.end = context.WithCancelCause(r.ctx)
	i.commands = task.NewGroup(i.ctx)
	return i
}

func (i *instance) enter(state, reason string) {
	i.State, i.Reason, i.Since, i.Load = state, clip(reason, maxReason), time.Now().UTC().Truncate(time.Second), 0
	if state == running {
		reason = i.ID
	}
	i.log.note("%s: %s", state, reason)
}

// withProgram fetches the artifact of a version, and lends it to use.
func (r *Runtime) withProgram(ctx context.Context, v *version, use func(*driver.Program) error) error {
	s := &v.Spec
	p := &driver.Program{
		Image: v.Image, Command: s.Command, Sidecars: s.Sidecars, Env: s.Env, Memory: s.memory(), Timeout: s.timeout(),
		CPUs: s.CPUs, Grace: s.grace(), Cache: r.scratch.CodeCache(v.Artifact), Log: io.Discard,
		AllowHosts: s.AllowHosts, Mounts: s.Mounts, Expand: v.Expand, Defaults: v.Defaults, OnVolume: v.OnVolume,
		Service: s.Name, Containers: r.containers, Layout: v.Layout, Isolated: s.isApp(),
	}
	if v.Plan.Driver == driver.Process {
		p.Command, p.Built = v.command(), v.Plan.Build != "" || v.Plan.Start != ""
	}
	if v.Plan.Tree {
		file, err := r.cfg.Blobs.Get(ctx, v.Source)
		if err != nil {
			return err
		}
		defer file.Close()
		p.Source, p.SourceDir = file, v.Plan.Dir
	}
	if v.Artifact != "" || v.Plan.Driver != driver.Container {
		file, err := r.cfg.Blobs.Get(ctx, v.Artifact)
		if err != nil {
			return err
		}
		defer file.Close()
		p.Artifact = file
	}
	return r.scratch.InFolder(func(dir string) error {
		p.Dir = dir
		return use(p)
	})
}

// command returns what starts a process.
func (v *version) command() []string {
	switch {
	case len(v.Spec.Command) > 0:
		return v.Spec.Command
	case v.Plan.Start != "":
		return []string{"/bin/sh", "-c", v.Plan.Start}
	}
	return []string{"./" + build.Executable}
}

// prepare does the slow parts of a start in advance.
func (r *Runtime) prepare(v *version) error {
	return r.withProgram(r.ctx, v, func(p *driver.Program) error {
		if v.Plan.Driver != driver.Wasm {
			return nil
		}
		ctx, cancel := context.WithTimeout(r.ctx, slowStartTime)
		defer cancel()
		return driver.Precompile(ctx, p)
	})
}

// run starts the guest, calls use when it is healthy, and then stops it. i.ctx ends when the guest fails.
func (i *instance) run(use func() error) (err error) {
	defer func() { i.end(err) }()
	d, err := driver.Named(i.v.Plan.Driver)
	if err != nil {
		return err
	}
	if err := i.awaitDeparture(); err != nil {
		return err
	}
	if err := i.freePorts(); err != nil {
		return err
	}
	if err := i.releaseOnVolume(); err != nil {
		return err
	}
	return i.r.withProgram(i.ctx, i.v, func(p *driver.Program) (err error) {
		p.Log, p.Calls = i.log, i.hostCalls()
		p.Trial, p.SparesImage = i.onTrial, i.sparesImage
		if err := i.mountVolume(p); err != nil {
			return err
		}
		if err := i.startGuest(d, p); err != nil {
			return err
		}
		i.client = i.newClient()
		defer i.client.CloseIdleConnections()
		var watching sync.WaitGroup
		defer watching.Wait()
		defer i.stopGuest()
		defer i.commands.Close()
		healthy := make(chan struct{})
		watching.Go(func() { i.end(i.watchProcess(healthy)) })
		watching.Go(func() { i.choosePort(healthy) })
		if err = i.withCaveat(i.awaitHealth()); err == nil {
			i.healthyAt = time.Now()
			i.prepareRescue(p.Dir)
			close(healthy)
			watching.Go(i.watchMounts)
			watching.Go(i.watchFiles)
			if err = i.checkPort(); err == nil {
				err = use()
			}
		}
		i.end(err)
		return err
	})
}

var errOpenPort = errors.New("it listens on all addresses, so whoever reaches its port goes round the gateway's checks, and can claim to be any user; " +
	"let it listen on $HOST, which is 127.0.0.1, or add --open-port if a firewall closes the other ports of all hosts")

// checkPort ends a process whose callers can go round the gateway. It runs at each start: a version may get no trial, or
// find its address on its volume.
func (i *instance) checkPort() error {
	if i.v.Plan.Driver == driver.Process && !i.v.Spec.OpenPort && i.guest.ListensOnAllAddresses(i.ctx) {
		return errOpenPort
	}
	return nil
}

// serve keeps a healthy guest in the registry until it fails or has drained. It never returns nil.
func (i *instance) serve(registered func()) error {
	address, closePort, err := i.openPort()
	if err != nil {
		return err
	}
	defer closePort()
	entry, registry := i.v.Spec.description(), i.r.cfg.Registry
	entry.ID, entry.Version, entry.Address = i.ID, i.Version, address
	defer registry.Unhost(entry.Service, i.ID) // deleting facts cannot fail
	if err := registry.Host(entry, i); err != nil {
		return err
	}
	registered()
	close(i.ready)
	if err := i.watchHealth(); err != nil {
		return err
	}
	i.mark("quarantined", "it is draining")
	i.drain()
	return errRetired
}

// drain lets the open calls end. They have only the grace period if a successor waits, since new calls then wait too.
func (i *instance) drain() {
	_, due := i.handover()
	for begun := time.Now(); !due && !i.v.Spec.Volume && !i.awaited.Load(); {
		if !task.Sleep(i.ctx, reconcileEvery) || time.Since(begun) >= drainTime {
			return
		}
		if time.Since(begun) > lingerTime && !i.r.cfg.Registry.InTransaction(i.v.Spec.Name, i.ID) && i.traffic.closeIfIdle() {
			return
		}
	}
	ctx, cancel := context.WithTimeout(i.ctx, i.v.Spec.grace())
	defer cancel()
	for !i.traffic.closeIfIdle() && task.Sleep(ctx, 20*time.Millisecond) {
	}
}

func (i *instance) hasServed() bool {
	select {
	case <-i.ready:
		return true
	default:
		return false
	}
}

func (i *instance) mark(state, reason string) {
	if err := i.r.cfg.Registry.Mark(i.v.Spec.Name, i.ID, state, reason); err != nil {
		i.end(err)
	}
}

// openPort gives the instance an address for DNS. Requests to it enter the gateway, restricted to this instance.
func (i *instance) openPort() (address string, closePort func(), err error) {
	listener, err := net.Listen("tcp", net.JoinHostPort(i.r.cfg.Listen, "0"))
	if err != nil {
		return "", nil, err
	}
	at := *listener.Addr().(*net.TCPAddr)
	if at.IP.IsUnspecified() {
		at.IP = net.IPv4(127, 0, 0, 1) // the registry tells other machines the node's address
	}
	name := i.v.Spec.Name + ".service.erwik"
	server := &http.Server{ReadHeaderTimeout: 5 * time.Second, IdleTimeout: time.Minute, MaxHeaderBytes: 16 << 10}
	server.Protocols = h2c.ServerProtocols()
	server.Handler = grpcwire.Refusals(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// Under any other name, a web page could reach the service by DNS rebinding.
		host := strings.TrimSuffix((&url.URL{Host: r.Host}).Hostname(), ".")
		if net.ParseIP(host) == nil && host != "localhost" && !strings.HasSuffix(host, ".erwik") {
			http.Error(w, "call this instance by its address, or as "+name, http.StatusMisdirectedRequest)
			return
		}
		r.Host = net.JoinHostPort(name, strconv.Itoa(at.Port))
		r.Header.Set(api.InstanceHeader, i.ID)
		i.r.cfg.Entrance.ServeHTTP(w, r)
	}))
	var serving sync.WaitGroup
	serving.Go(func() { server.Serve(netutil.LimitListener(listener, maxPortConnections)) })
	return at.String(), func() { server.Close(); serving.Wait() }, nil
}
