// Package wasm serves a WASI module over HTTP, with wazero. A module that was built with package pipe is a
// long-lived server; any other is a CGI program. Neither has real sockets, nor other files than its source and /tmp.
// An endless loop can freeze the whole process, so the package belongs in a child that its parent watches.
package wasm

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"path"
	"runtime"
	"slices"
	"strconv"
	"testing/fstest"
	"time"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/experimental"
	"github.com/tetratelabs/wazero/experimental/sysfs"
	"github.com/tetratelabs/wazero/imports/wasi_snapshot_preview1"
	"github.com/tetratelabs/wazero/sys"

	"github.com/erwik/erwik/services/runtime/pipe"
)

const (
	pageSize = 64 << 10
	maxPages = 1 << 16
	// The ports in a server's own network.
	serverPort = 8080
	nodePort   = 7999
)

// Host is all that a module can reach.
type Host struct {
	Env     map[string]string
	Memory  int64
	Timeout time.Duration
	Log     io.Writer
	Source  fs.FS  // which the module may read; may be nil
	Temp    string // folder behind /tmp; empty: none
	Node    string // URL for the calls of a server
	// Call sends a CGI program's request for /SERVICE/PATH on behalf of the one being served.
	Call func(parent, r *http.Request) (*http.Response, error)
}

// Module is a compiled module. It lives as long as its process.
type Module struct {
	host    Host
	ctx     context.Context // carries wazero's options
	runtime wazero.Runtime
	code    wazero.CompiledModule
	config  wazero.ModuleConfig
	files   wazero.FSConfig
}

// Compile compiles a module, or loads its machine code from a cache folder.
func Compile(binary []byte, cacheDir string, host Host) (*Module, error) {
	cache, err := wazero.NewCompilationCacheWithDir(cacheDir)
	if err != nil {
		return nil, err
	}
	m := &Module{host: host, ctx: withAllocator(experimental.WithCompilationWorkers(context.Background(), runtime.GOMAXPROCS(0)))}
	m.runtime = wazero.NewRuntimeWithConfig(m.ctx, wazero.NewRuntimeConfig().
		WithCompilationCache(cache).WithMemoryLimitPages(uint32(min(host.Memory/pageSize, maxPages))))
	if _, err := wasi_snapshot_preview1.Instantiate(m.ctx, m.runtime); err != nil {
		return nil, err
	}
	if m.code, err = m.runtime.CompileModule(m.ctx, binary); err != nil {
		return nil, errors.Join(err, os.RemoveAll(cacheDir)) // the cache may be what is damaged
	}
	// By default, wazero's clock and random numbers are fake.
	m.config = wazero.NewModuleConfig().WithName("").WithArgs("guest").WithStdout(host.Log).WithStderr(host.Log).
		WithSysWalltime().WithSysNanotime().WithSysNanosleep().WithRandSource(rand.Reader).WithStartFunctions()
	m.mount()
	for name, value := range host.Env {
		m.config = m.config.WithEnv(name, value)
	}
	return m, m.check(binary)
}

// mount gives the module its files. C starts in /. Go starts in /app, because it would look for /tmpl in /tmp.
func (m *Module) mount() {
	m.files = wazero.NewFSConfig()
	if m.host.Source != nil {
		source := &sysfs.ReadFS{FS: &sysfs.AdaptFS{FS: m.host.Source}} // the adapter alone lets a file be opened for writing
		for _, dir := range []string{"/", "/app"} {
			m.files = m.files.(sysfs.FSConfig).WithSysFSMount(source, dir)
		}
		m.config = m.config.WithEnv("PWD", "/app")
	}
	if m.host.Temp != "" {
		m.files = m.files.(sysfs.FSConfig).WithSysFSMount(newTempFS(m.host.Temp, maxTemp, m.host.Log), "/tmp")
	}
}

// check refuses a module that could never respond.
func (m *Module) check(binary []byte) error {
	switch {
	case m.code.ExportedFunctions()["_start"] == nil:
		return errors.New("the module is not a WASI command: it exports no _start")
	case m.isServer():
		return nil
	case bytes.Contains(binary, []byte("net/http.(*Server).Serve")) && !bytes.Contains(binary, []byte("net/http/cgi")):
		return errors.New("a Go server can listen only if erwik builds it; deploy its source")
	}
	instance, err := m.runtime.InstantiateModule(m.ctx, m.code, m.config) // resolves the imports
	if err != nil {
		return err
	}
	return instance.Close(m.ctx)
}

func (m *Module) isServer() bool {
	return slices.ContainsFunc(m.code.ImportedFunctions(), func(f api.FunctionDefinition) bool {
		module, _, _ := f.Import()
		return module == "erwik"
	})
}

var errMemory = errors.New("the program has failed, probably out of memory")

// run runs a new instance to its end.
func (m *Module) run(config wazero.ModuleConfig) error {
	instance, err := m.runtime.InstantiateModule(m.ctx, m.code, config)
	if err != nil {
		return err
	}
	defer instance.Close(m.ctx)
	_, err = instance.ExportedFunction("_start").Call(m.ctx)
	if exit, ok := errors.AsType[*sys.ExitError](err); err == nil || ok && exit.ExitCode() == 0 {
		return nil
	}
	// A module is only told that its memory cannot grow, and then fails in its own way.
	if memory := instance.ExportedMemory("memory"); memory != nil && int64(memory.Size()) > m.host.Memory*3/4 {
		return fmt.Errorf("%w: %w", errMemory, err)
	}
	return err
}

// summary logs why an instance has ended, and returns a cause that quotes nothing of the module.
func (m *Module) summary(err error) error {
	if err == nil {
		return errors.New("the program has exited")
	}
	if errors.Is(err, errMemory) {
		return fmt.Errorf("%w: the limit is %d MiB", errMemory, m.host.Memory>>20)
	}
	if exit, ok := errors.AsType[*sys.ExitError](err); ok {
		return fmt.Errorf("the program has exited with status %d", exit.ExitCode())
	}
	fmt.Fprintln(m.host.Log, err)
	return errors.New("the program has crashed")
}

// Serve serves the connections of a listener. When it returns, the process must exit.
func (m *Module) Serve(listener net.Listener) error {
	ended := make(chan error, 3)
	if !m.isServer() {
		go func() { ended <- http.Serve(listener, cgi{m, ended}) }()
	} else if err := m.startServer(listener, ended); err != nil {
		return err
	}
	return <-ended
}

func (m *Module) startServer(listener net.Listener, ended chan<- error) error {
	node, err := url.Parse(m.host.Node)
	if err != nil {
		return err
	}
	stdin, toGuest, err := os.Pipe()
	if err != nil {
		return err
	}
	fromGuest, err := m.exportSend()
	if err != nil {
		return err
	}
	etc := fstest.MapFS{"hosts": {Data: []byte("127.0.0.1 localhost\n")}} // for servers that listen on that name
	config := m.config.WithFSConfig(m.files.WithFSMount(etc, "/etc")).WithStdin(stdin).
		WithEnv("PORT", strconv.Itoa(serverPort)).
		WithEnv("ERWIK_PORTS", strconv.Itoa(nodePort)).
		WithEnv("ERWIK_NODE", fmt.Sprintf("http://127.0.0.1:%d%s", nodePort, node.Path)).
		WithEnv("HTTP_PROXY", fmt.Sprintf("http://%s:@127.0.0.1:%d", path.Base(node.Path), nodePort))
	session := pipe.NewSession(toGuest, false)
	go func() { ended <- m.summary(m.run(config)) }()
	go func() { ended <- session.Forward(listener, serverPort) }()
	go func() {
		ended <- session.Serve(fromGuest, func(port uint16) (net.Conn, error) {
			if port != nodePort {
				return nil, errors.ErrUnsupported
			}
			return net.Dial("tcp", node.Host)
		})
	}()
	return nil
}

// exportSend defines the function erwik.send, and returns what the guest passes to it.
func (m *Module) exportSend() (io.Reader, error) {
	r, w := io.Pipe()
	send := api.GoModuleFunc(func(_ context.Context, guest api.Module, args []uint64) {
		if data, ok := guest.Memory().Read(uint32(args[0]), uint32(args[1])); ok {
			w.Write(data)
		}
	})
	_, err := m.runtime.NewHostModuleBuilder("erwik").NewFunctionBuilder().
		WithGoModuleFunction(send, []api.ValueType{api.ValueTypeI32, api.ValueTypeI32}, nil).Export("send").Instantiate(m.ctx)
	return r, err
}
