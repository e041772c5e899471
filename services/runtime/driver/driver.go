// Package driver starts the guests of the runtime. Whatever its driver, a guest serves HTTP at a local address. All but
// static sites are child processes, which reach their node only through a private URL.
package driver

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/net/netutil"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/engine"
	"github.com/erwik/erwik/services/runtime/volume"
)

// The names of the drivers.
const (
	Wasm      = "wasm"
	JS        = "js"
	Process   = "process"
	Container = "container"
	Static    = "static" // every host has it
)

// maxConnections bounds the connections of a guest to its node.
const maxConnections = 4096

// Program is what a driver runs.
type Program struct {
	Artifact   io.Reader // nil for an image from a registry
	Source     io.Reader // a bundle, of which a wasm guest may read SourceDir; may be nil
	SourceDir  string
	Image      string
	Command    []string
	Built      bool // a build command has made the artifact
	Sidecars   []api.Sidecar
	AllowHosts []string // that a script may fetch from
	Trial      bool     // the version is not deployed yet
	Env        map[string]string
	Expand     bool // Env may refer to $PORT and $DATA_DIR
	Defaults   bool // a process gets what hosting platforms give to apps
	OneOff     bool // the command of a process is to end, and has no sidecars
	Isolated   bool // no other container may reach that of the program
	Memory     int64
	Timeout    time.Duration
	CPUs       int
	Grace      time.Duration // between SIGTERM and SIGKILL

	Volume string   // the lasting directory; may be empty
	Mounts []string // the paths that lie on it
	Lock   string   // a file to keep locked while any process may use Volume; may be empty
	// SparesImage makes a trial fail if Volume would hide files of an image.
	SparesImage bool
	// OnVolume puts the working directory of a process on its volume. The caller removes it in the end.
	OnVolume bool
	// LiveVolume is that of the service, for which Volume stands in during a trial. It need not exist.
	LiveVolume volume.Dir
	// Layout is stored with the version. If it is nil, each start guesses one.
	Layout Layout
	// Leftovers are what new mounts begin with.
	Leftovers volume.Leftovers

	Service    string        // its name
	Containers *engine.Owner // of the node

	Dir   string // an empty folder, which the caller removes in the end
	Cache string // a folder that all guests with this artifact share
	Log   io.Writer
	Calls http.Handler // serves the guest's requests to its node
}

// Driver starts a program, and sets the address and the runner of its guest.
type Driver interface {
	start(ctx context.Context, p *Program, g *Guest) error
}

// inChild is a driver that turns a program into the job of a child process.
type inChild func(ctx context.Context, p *Program, g *Guest) (child.Job, error)

func (plan inChild) start(ctx context.Context, p *Program, g *Guest) error {
	job, err := plan(ctx, p, g)
	if err != nil {
		return err
	}
	process, err := child.Start(job, p.Log)
	if err == nil {
		g.runner = process
	}
	return err
}

// Named returns a driver.
func Named(name string) (Driver, error) {
	switch name {
	case Wasm, JS:
		return inChild(sandbox{wasm: name == Wasm}.plan), nil
	case Process:
		return inChild(process{}.plan), nil
	case Container:
		return inChild(container{}.plan), nil
	case Static:
		return static{}, nil
	}
	return nil, fmt.Errorf("there is no driver %.50q; use wasm, js, static, process or container", name)
}

// Sandboxed reports whether a driver is fit for untrusted code.
func Sandboxed(name string) bool { return name == Wasm || name == JS || name == Static }

// Offered reports whether a node that lists some drivers has one.
func Offered(listed []string, name string) bool {
	return slices.Contains(listed, name) || name == Static && len(listed) > 0
}

// runner is what serves a guest; [child.Process] documents the methods.
type runner interface {
	Done() <-chan struct{}
	Wait() error
	Memory() int64
	Stop()
}

// Guest is a started program, which may not listen yet.
type Guest struct {
	runner
	network, address string
	cleanup          []func()
	containers       []string
	files            workspace                                              // nil in a sandbox
	commands         *child.Commands                                        // of a process
	exec             func(context.Context, Command) (status int, err error) // nil in a sandbox
	releaseLinks     func() error                                           // during its pause; may be nil

	// Only containers have these.
	published       []Port
	used            atomic.Pointer[Port]
	promisesPort    bool
	caveat          string
	hasUnsavedFiles bool // its handover has failed
}

// Start starts a guest, which the caller must Stop. ctx bounds only the start.
func Start(ctx context.Context, d Driver, p *Program) (*Guest, error) {
	g := &Guest{}
	if err := d.start(ctx, p, g); err != nil {
		g.Stop()
		return nil, err
	}
	return g, nil
}

// Dial connects to the guest's HTTP server.
func (g *Guest) Dial(ctx context.Context) (net.Conn, error) {
	if port := g.used.Load(); port != nil {
		return port.Dial(ctx)
	}
	return new(net.Dialer).DialContext(ctx, g.network, g.address)
}

// HasPort reports whether a port is the guest's $PORT.
func (g *Guest) HasPort(port int) bool { return strings.HasSuffix(g.address, fmt.Sprint(":", port)) }

// ListensOnAllAddresses reports whether a process is known to take connections that do not come from its node.
func (g *Guest) ListensOnAllAddresses(ctx context.Context) bool {
	_, port, err := net.SplitHostPort(g.address)
	if err != nil {
		return false
	}
	dialer := net.Dialer{Timeout: 100 * time.Millisecond}
	conn, err := dialer.DialContext(ctx, "tcp", net.JoinHostPort("127.0.0.2", port))
	return err == nil && conn.Close() == nil
}

// Stop ends the guest, and waits for that.
func (g *Guest) Stop() {
	if g.runner != nil {
		g.runner.Stop()
	}
	g.cleanUp()
}

func (g *Guest) cleanUp() {
	for _, f := range g.cleanup {
		f()
	}
}

// serveCalls returns the URL at which only this guest reaches calls. Its path is a secret, which is also the user
// name for using the server as an HTTP proxy.
func (g *Guest) serveCalls(host string, calls http.Handler) (string, error) {
	listener, err := net.Listen("tcp", net.JoinHostPort(host, "0"))
	if err != nil {
		return "", err
	}
	secret := rand.Text()
	server := &http.Server{Handler: guard(secret, calls), ReadHeaderTimeout: time.Minute, MaxHeaderBytes: 64 << 10}
	var serving sync.WaitGroup
	serving.Go(func() { server.Serve(netutil.LimitListener(listener, maxConnections)) })
	g.cleanup = append(g.cleanup, func() { server.Close() }, serving.Wait)
	return "http://" + listener.Addr().String() + "/" + secret, nil
}

func guard(secret string, next http.Handler) http.Handler {
	login, below := "Basic "+base64.StdEncoding.EncodeToString([]byte(secret+":")), http.StripPrefix("/"+secret, next)
	equal := func(a, b string) bool { return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1 }
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch first, _, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/"); {
		case equal(first, secret):
			below.ServeHTTP(w, r)
		case equal(r.Header.Get("Proxy-Authorization"), login):
			next.ServeHTTP(w, r)
		default:
			http.Error(w, "use the whole URL in ERWIK_NODE", http.StatusForbidden)
		}
	})
}

// saveArtifact returns the path of a copy of the artifact.
func (p *Program) saveArtifact() (string, error) {
	file, err := os.Create(filepath.Join(p.Dir, "artifact"))
	if err != nil {
		return "", err
	}
	_, err = io.Copy(file, p.Artifact)
	return file.Name(), errors.Join(err, file.Close())
}
