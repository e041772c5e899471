// Package guest is the main function of the processes that package child starts. It serves a script or a
// WebAssembly module, or supervises other programs, until its standard input ends.
package guest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"runtime/debug"
	"syscall"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/js"
	"github.com/erwik/erwik/services/runtime/wasm"
)

// Main does the job on standard input, and returns the exit status. The process must then exit.
func Main() int {
	var job child.Job
	err := json.NewDecoder(os.Stdin).Decode(&job)
	if err == nil {
		err = do(job)
	}
	if err == nil {
		return 0
	}
	if job.Commands != nil && job.Commands.IsAttached {
		return shellStatus(err)
	}
	fmt.Print(err)
	if child.IsFault(err) {
		return child.FaultStatus
	}
	return 1
}

// shellStatus returns the status with which a shell ends after this failure of a step, and prints what a shell would.
func shellStatus(err error) int {
	const notStarted, signalled = 127, 128
	if status, hasExited := child.StatusOf(err); hasExited {
		return status
	}
	if errors.Is(err, context.Canceled) { // the node knows why it has stopped the step
		return signalled + int(syscall.SIGTERM)
	}
	fmt.Fprintln(os.Stderr, "erwik:", err)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return signalled + int(exit.Sys().(syscall.WaitStatus).Signal())
	}
	return notStarted
}

func do(job child.Job) error {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // the cleanup must outlive the node's pipes
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	go func() {
		io.Copy(io.Discard, os.Stdin)
		stop()
	}()
	if job.Function != nil {
		return evaluate(ctx, job.Function)
	}
	if job.Commands != nil {
		return supervise(ctx, job.Commands)
	}
	if job.Confined != nil {
		return runConfined(job.Confined)
	}
	box, serve := job.JS, serveJS
	if box == nil {
		box, serve = job.Wasm, serveWasm
	}
	if box == nil {
		return errors.New("the job is empty")
	}
	context.AfterFunc(ctx, func() { os.Exit(0) })
	runtime.GOMAXPROCS(box.CPUs)
	code, err := os.ReadFile(box.File)
	if err != nil {
		return err
	}
	return serve(box, code)
}

// logged writes an error that may quote the guest to the log, and returns one that anybody may read.
func logged(summary string, err error) error {
	fmt.Fprintln(os.Stderr, err)
	return errors.New(summary)
}

// exit ends the process as Main does after a failure.
func exit(err error) {
	fmt.Print(err)
	os.Exit(1)
}

func serveJS(box *child.Sandbox, code []byte) error {
	// The node watches the exact limit. This one stops an allocation that is too fast for it.
	if err := child.LimitData(2*box.Memory + dataSlack); err != nil {
		return err
	}
	debug.SetMemoryLimit(box.Memory)
	handler, err := js.NewHandler(string(code), js.Host{
		Env: box.Env, Timeout: box.Timeout, Log: os.Stderr, Call: newNode(box.Node).call, Stuck: exit,
		AllowHosts: box.AllowHosts, Trial: box.Trial,
	})
	if err != nil {
		return logged("the script does not load", err)
	}
	listener, err := net.Listen("unix", box.Socket)
	if err != nil {
		return err
	}
	return http.Serve(listener, handler)
}

// garbage is how far the heap around a module may grow between collections. The node allows for more.
const garbage = 24 << 20

func serveWasm(box *child.Sandbox, code []byte) error {
	source, err := openSource(box)
	if err != nil {
		return err
	}
	percent := debug.SetGCPercent(100) // the compiler has a large heap
	module, err := wasm.Compile(code, box.Cache, wasm.Host{
		Env: box.Env, Memory: box.Memory, Timeout: box.Timeout, Log: os.Stderr, Node: box.Node, Call: newNode(box.Node).call,
		Source: source, Temp: box.Temp,
	})
	if err != nil {
		return logged("the module does not load", err)
	}
	if box.Socket == "" {
		return nil
	}
	debug.FreeOSMemory()
	var used runtime.MemStats
	runtime.ReadMemStats(&used)
	debug.SetMemoryLimit(int64(used.Sys-used.HeapReleased) + garbage)
	debug.SetGCPercent(percent)
	listener, err := net.Listen("unix", box.Socket)
	if err != nil {
		return err
	}
	return module.Serve(listener)
}

// openSource returns the files of a module, or nil. No link leads out of them.
func openSource(box *child.Sandbox) (fs.FS, error) {
	if box.Source == "" {
		return nil, nil
	}
	root, err := os.OpenRoot(box.Source)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	dir, err := root.OpenRoot(box.SourceDir)
	if err != nil {
		return nil, err
	}
	return dir.FS(), nil
}

// node sends a guest's calls to its node.
type node struct {
	url       string
	transport http.RoundTripper
}

func newNode(url string) node {
	return node{url, &http.Transport{
		MaxIdleConnsPerHost: 64, DisableCompression: true, ReadBufferSize: 1 << 10, WriteBufferSize: 1 << 10,
	}}
}

// call sends a request, whose URL is /SERVICE/PATH, on behalf of the request that the guest is serving.
func (n node) call(parent, r *http.Request) (response *http.Response, err error) {
	if r.URL, err = url.Parse(n.url + "/-/call" + r.URL.RequestURI()); err != nil {
		return nil, errors.Unwrap(err) // without the secret URL
	}
	r.Header.Set(api.DepthHeader, parent.Header.Get(api.DepthHeader))
	if hops := parent.Header[api.HopsHeader]; hops != nil {
		r.Header[api.HopsHeader] = hops
	}
	return n.transport.RoundTrip(r.WithContext(parent.Context()))
}
