package driver

import (
	"context"
	"os"
	"path"
	"path/filepath"

	"github.com/erwik/erwik/services/runtime/bundle"
	"github.com/erwik/erwik/services/runtime/child"
)

// maxSocketPath is the length of a Unix socket's path that all systems accept.
const maxSocketPath = 100

// wasmPort is the value of $PORT that package wasm gives to a module.
const wasmPort = "8080"

// sandbox runs a script or a WebAssembly module inside the child.
type sandbox struct{ wasm bool }

func (s sandbox) plan(_ context.Context, p *Program, g *Guest) (job child.Job, err error) {
	box, err := p.sandbox()
	if err != nil {
		return job, err
	}
	if box.Socket, err = g.pickSocket(p.Dir); err != nil {
		return job, err
	}
	if s.wasm {
		box.Env = p.variables(wasmPort, "")
		if err := p.prepareFiles(box); err != nil {
			return job, err
		}
	}
	if box.Node, err = g.serveCalls("127.0.0.1", p.Calls); s.wasm {
		return child.Job{Wasm: box}, err
	}
	box.AllowHosts, box.Trial = p.AllowHosts, p.Trial
	return child.Job{JS: box}, err
}

// pickSocket gives the guest a Unix socket, in a folder unless the path of that is too long.
func (g *Guest) pickSocket(dir string) (socket string, err error) {
	if len(filepath.Join(dir, "socket")) > maxSocketPath {
		if dir, err = os.MkdirTemp("", "erwik-"); err != nil {
			return "", err
		}
		g.cleanup = append(g.cleanup, func() { os.RemoveAll(dir) })
	}
	g.network, g.address = "unix", filepath.Join(dir, "socket")
	return g.address, nil
}

// prepareFiles makes the folders that a module sees.
func (p *Program) prepareFiles(box *child.Sandbox) error {
	box.Temp = filepath.Join(p.Dir, "tmp")
	if err := os.Mkdir(box.Temp, 0o700); err != nil || p.Source == nil {
		return err
	}
	box.Source, box.SourceDir = filepath.Join(p.Dir, "source"), path.Clean(p.SourceDir)
	return bundle.Unpack(p.Source, box.Source)
}

func (p *Program) sandbox() (*child.Sandbox, error) {
	file, err := p.saveArtifact()
	return &child.Sandbox{File: file, Cache: p.Cache, Env: p.Env, Memory: p.Memory, Timeout: p.Timeout, CPUs: p.CPUs}, err
}

// Precompile fills the cache for a WebAssembly module, on one core, without running it.
func Precompile(ctx context.Context, p *Program) error {
	box, err := p.sandbox()
	if err != nil {
		return err
	}
	box.CPUs = 1
	return child.Run(ctx, child.Job{Wasm: box}, p.Log)
}

// Loaded reports whether a sandbox has compiled its guest. It is false for the other drivers.
func (g *Guest) Loaded() bool {
	_, err := os.Stat(g.address)
	return g.network == "unix" && err == nil
}
