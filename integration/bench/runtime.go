//go:build linux

package main

import (
	"debug/buildinfo"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"
)

const runtimeMethod = "Programs that say hello, under `wrk` with 32 connections. All are behind one node's gateway, unless " +
	"the row says otherwise. gunicorn has 2 workers with 4 threads each. " +
	"Idle memory is anonymous RSS, beside a build without the guests' engines."

const (
	helloJS    = `function handle() { return "Hello" }`
	helloFlask = "import flask\napp = flask.Flask('hello')\n@app.get('/')\ndef hello(): return 'Hello'\n"
	// helloWorkerd takes the address to listen on.
	helloWorkerd = `using W = import "/workerd/workerd.capnp";
const config :W.Config = (
  services = [(name = "hello", worker = (compatibilityDate = "2024-01-01",
    modules = [(name = "hello", esModule = "export default { fetch: () => new Response('Hello') }")]))],
  sockets = [(name = "http", address = %q, http = (), service = "hello")]);`
)

func testCache(name string) string {
	dir, _ := os.UserCacheDir()
	return filepath.Join(dir, "erwik-tests", name)
}

// workerdProgram is the binary itself. npm's wrapper would not pass signals on.
func workerdProgram() string {
	return testCache("node_modules/@cloudflare/workerd-linux-" + strings.TrimPrefix(runtime.GOARCH, "amd") + "/bin/workerd")
}

// runtimeBench is the part that measures deployed services.
type runtimeBench struct{ *bench }

func (b runtimeBench) host(name string, args ...string) (*process, error) {
	return b.node(name, append(args, "--runtime", "wasm,js", "--runtime-cache", testCache("runtime"))...)
}

// operate runs a command as the operator of the node e1.
func (b runtimeBench) operate(args ...string) error {
	return run(b.erwik, append(args, "--data", filepath.Join(b.dir, "e1"))...)
}

func (p *process) callURL(service string) string {
	return "http://" + p.address + "/-/call/" + service + "/"
}

func (b runtimeBench) measure() error {
	script := filepath.Join(b.dir, "hello.js")
	if err := writeFile(script, helloJS); err != nil {
		return err
	}
	sources := map[string]string{"js": script, "c": "examples/hello-c", "go": "examples/hello-go"}
	released, err := b.releasedColdStarts(sources)
	if err != nil {
		return err
	}
	node, err := b.host("e1")
	if err != nil {
		return err
	}
	defer node.stop()
	ours, err := b.coldStarts(node, sources)
	if err != nil {
		return err
	}
	b.add(guardedCost("`js` call from zero instances", median(ours["js"]), median(released["js"]), "ms"))
	b.add(guardedCost("cached Go module from zero instances", median(ours["go"]), median(released["go"]), "ms"))
	return errors.Join(b.guestRates(node, sources), b.healing(node, sources), b.idleGrowth())
}

func (b runtimeBench) releasedColdStarts(sources map[string]string) (map[string][]float64, error) {
	older, err := b.released()
	if err != nil {
		return nil, err
	}
	release := runtimeBench{older}
	release.dir = filepath.Join(b.dir, "released")
	node, err := release.host("e1")
	if err != nil {
		return nil, err
	}
	defer node.stop()
	return release.coldStarts(node, sources)
}

// coldStarts deploys sources, and returns the times of first calls in ms, by service.
func (b runtimeBench) coldStarts(node *process, sources map[string]string) (map[string][]float64, error) {
	times := map[string][]float64{}
	names := []string{"js", "go"}
	for _, name := range names {
		if err := b.operate("run", sources[name], "--name", name, "--min", "0", "--cooldown", "1s"); err != nil {
			return nil, err
		}
	}
	for range b.rounds {
		if err := node.awaitInstances("e1", 0); err != nil {
			return nil, err
		}
		for _, name := range names {
			begin := time.Now()
			if _, err := fetch(node.callURL(name), "Hello"); err != nil {
				return nil, err
			}
			times[name] = append(times[name], ms(time.Since(begin)))
		}
	}
	return times, nil
}

// awaitInstances waits until count instances run on a host.
func (p *process) awaitInstances(host string, count int) error {
	return retry(func() error {
		text, err := fetch("http://"+p.address+"/-/api/v1/deployments", "items")
		if got := strings.Count(text, fmt.Sprintf(`"node":%q,"state":"running"`, host)); err == nil && got != count {
			err = fmt.Errorf("%d instances run on %s, want %d: %s", got, host, count, text)
		}
		return err
	})
}

func retry(try func() error) error {
	for end := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		if err := try(); err == nil || time.Now().After(end) {
			return err
		}
	}
}

// registerPeers starts gunicorn and workerd as services of a node, and returns the address of workerd. stop is
// valid even after an error.
func (b runtimeBench) registerPeers(node *process) (worker string, stop func(), err error) {
	var started []*process
	stop = func() {
		for _, p := range started {
			p.stop()
		}
	}
	flask, err1 := unusedAddress()
	worker, err2 := unusedAddress()
	config := filepath.Join(b.dir, "hello.capnp")
	err = errors.Join(err1, err2, writeFile(filepath.Join(b.dir, "hello.py"), helloFlask), writeFile(config, fmt.Sprintf(helloWorkerd, worker)))
	if err != nil {
		return worker, stop, err
	}
	for name, p := range map[string]*process{
		"flask":   {address: flask, cmd: exec.Command("gunicorn", "--chdir", b.dir, "-b", flask, "-w2", "--threads=4", "hello:app")},
		"workerd": {address: worker, cmd: exec.Command(workerdProgram(), "serve", config)},
	} {
		if err := p.cmd.Start(); err != nil {
			return worker, stop, err
		}
		started = append(started, p)
		err = errors.Join(err, run(b.erwik, "service", "register", name, "--address", p.address, "--node", "http://"+node.address))
	}
	return worker, stop, err
}

func (b runtimeBench) guestRates(node *process, sources map[string]string) error {
	worker, stop, err := b.registerPeers(node)
	defer stop()
	for name, source := range sources {
		err = errors.Join(err, b.operate("run", source, "--name", name))
	}
	if err != nil {
		return err
	}
	rates := map[string][]float64{}
	for _, name := range slices.Repeat([]string{"js", "flask", "c", "workerd", "workerd alone", "go"}, 3*b.rounds) {
		address := node.callURL(name)
		if name == "workerd alone" {
			address = "http://" + worker + "/"
		}
		if err := retry(func() error { _, err := fetch(address, "Hello"); return err }); err != nil {
			return err
		}
		rate, err := b.wrk(address)
		if rates[name] = append(rates[name], rate); err != nil {
			return err
		}
	}
	compare := func(work, ours, peer, theirs string, t target) {
		b.add(row{work: work, figure: median(rates[ours]), unit: "calls/s", peer: peer, peerFigure: median(rates[theirs]), target: t})
	}
	compare("`js` function", "js", "gunicorn with Flask", "flask", atLeast(1))
	compare("`js` function", "js", "workerd", "workerd", target{})
	compare("`js` function", "js", "workerd without the gateway", "workerd alone", target{})
	compare("C function in `wasm`", "c", "gunicorn with Flask", "flask", atLeast(1))
	compare("Go server in `wasm`", "go", "gunicorn with Flask", "flask", target{})
	return nil
}

// healing kills the host of all services. No call hurries their return.
func (b runtimeBench) healing(node *process, sources map[string]string) error {
	victim, err := b.host("e2", "--join", node.address)
	if err != nil {
		return err
	}
	defer victim.stop()
	for name := range sources {
		err = errors.Join(err, b.operate("stop", name))
	}
	err = errors.Join(err, node.awaitInstances("e1", 0))
	for name, source := range sources {
		err = errors.Join(err, b.operate("run", source, "--name", name, "--prefer", "node=e2"))
	}
	if err := errors.Join(err, node.awaitInstances("e2", len(sources)), node.awaitInstances("e1", 0), victim.cmd.Process.Kill()); err != nil {
		return err
	}
	begin := time.Now()
	err = node.awaitInstances("e1", len(sources))
	b.add(row{work: "a killed host's three instances are back", figure: time.Since(begin).Seconds(), unit: "s", target: atMost(10)})
	return err
}

// idleGrowth compares with -base, if that is given.
func (b runtimeBench) idleGrowth() (err error) {
	without := &bench{erwik: b.base, dir: b.dir}
	if b.base == "" {
		if without.erwik, err = b.buildWithoutEngines(); err != nil {
			return err
		}
	}
	var sizes [2]float64
	var measuring sync.WaitGroup
	for i, side := range []*bench{b.bench, without} {
		node, err := side.node(fmt.Sprint("idle", i))
		if err != nil {
			return err
		}
		defer node.stop()
		measuring.Go(func() { sizes[i] = node.idleMemory() })
	}
	measuring.Wait()
	b.add(row{work: "growth of an idle node without `--runtime`", figure: sizes[0] - sizes[1], unit: "MiB", target: atMost(3)})
	return nil
}

func (b runtimeBench) buildWithoutEngines() (string, error) {
	stub, overlay, binary := filepath.Join(b.dir, "stub.go"), filepath.Join(b.dir, "overlay.json"), filepath.Join(b.dir, "erwik")
	info, err := buildinfo.ReadFile(b.erwik)
	if err := errors.Join(err, writeFile(stub, "package guest\nfunc Main() int { return 1 }"),
		writeFile(overlay, fmt.Sprintf(`{"Replace": {"services/runtime/guest/guest.go": %q}}`, stub))); err != nil {
		return "", err
	}
	trimmed := slices.Contains(info.Settings, debug.BuildSetting{Key: "-trimpath", Value: "true"}) // to reuse its compiled packages
	return binary, run("go", "build", fmt.Sprint("-trimpath=", trimmed), "-ldflags=-s", "-overlay", overlay, "-o", binary, "./cmd/erwik")
}
