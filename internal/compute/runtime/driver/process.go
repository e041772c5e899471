package driver

import (
	"context"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/compute/runtime/bundle"
	"github.com/erwik/erwik/internal/compute/runtime/child"
)

const (
	// SearchPath is where a process finds the programs of its host.
	SearchPath = "/usr/local/bin:/usr/bin:/bin"
	// PythonPackages is the folder of an artifact in which Python finds what a build has installed.
	PythonPackages = ".python"
)

// process runs commands in a copy of the built source, with the rights of the node's user.
type process struct{}

func (process) plan(_ context.Context, p *Program, g *Guest) (job child.Job, err error) {
	home := filepath.Join(p.Dir, "app")
	if err := bundle.Unpack(p.Artifact, home); err != nil {
		return job, err
	}
	node, err := g.serveCalls("127.0.0.1", p.Calls)
	if err != nil {
		return job, err
	}
	port, err := g.pickPort()
	env := []string{"PATH=" + SearchPath, "HOME=" + home}
	if p.Built {
		python := filepath.Join(home, PythonPackages)
		search := []string{filepath.Join(home, "node_modules", ".bin"), filepath.Join(python, "bin"), SearchPath}
		env = append(env, "PATH="+strings.Join(search, ":"), "PYTHONPATH="+python, "PYTHONUNBUFFERED=1")
	}
	if p.Volume != "" {
		env = append(env, DataVariable+"="+p.Volume)
	}
	if p.CPUs > 0 {
		env = append(env, "GOMAXPROCS="+strconv.Itoa(p.CPUs))
	}
	c := &child.Commands{Dir: home, Env: append(env, p.environment(port, node)...), Daemons: [][]string{p.Command}, Grace: p.Grace, Lock: p.Lock}
	for _, sidecar := range p.Sidecars {
		c.Daemons = append(c.Daemons, sidecar.Command)
	}
	return child.Job{Commands: c}, err
}
