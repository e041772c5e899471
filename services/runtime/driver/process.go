package driver

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/erwik/erwik/services/runtime/bundle"
	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/volume"
)

const (
	// SearchPath is where a process finds the programs of its host.
	SearchPath = "/usr/local/bin:/usr/bin:/bin"
	// PythonPackages is the folder of an artifact in which Python finds what a build has installed.
	PythonPackages = ".python"
)

// process runs commands in a copy of the built source, with the rights of the node's user.
type process struct{}

func (process) plan(ctx context.Context, p *Program, g *Guest) (job child.Job, err error) {
	home := filepath.Join(p.Dir, "app")
	if p.OnVolume {
		if home, err = volume.Dir(p.Volume).MakeWorkDir(); err != nil {
			return job, err
		}
	}
	if err := bundle.UnpackWhole(p.Artifact, home); err != nil {
		return job, err
	}
	files, err := openWorkDir(ctx, home, p)
	if err != nil {
		return job, err
	}
	if p.Trial {
		warnOfLineEnds(p.Log, p.Command, files.snapshot)
	}
	node, err := g.serveCalls("127.0.0.1", p.Calls)
	if err != nil {
		return job, err
	}
	port, err := g.pickPort()
	if err != nil {
		return job, err
	}
	env, err := p.processDefaults(home)
	env = append(env, p.environment(port, p.Volume, node)...)
	c := &child.Commands{Dir: home, Env: env, Grace: p.Grace, Lock: p.Lock}
	c.Links, c.LinksLock = files.links, filepath.Join(p.Dir, "links.lock")
	g.files, g.commands = files, c
	g.exec = func(ctx context.Context, command Command) (int, error) { return execIn(ctx, *c, command) }
	if p.OneOff {
		c.Steps = [][]string{p.Command}
		return child.Job{Commands: c}, err
	}
	c.Daemons = [][]string{p.Command}
	for _, sidecar := range p.Sidecars {
		c.Daemons = append(c.Daemons, sidecar.Command)
	}
	return child.Job{Commands: c}, err
}

// processDefaults returns the variables that those of the service override.
func (p *Program) processDefaults(home string) (env []string, err error) {
	modules := filepath.Join(home, "node_modules", ".bin")
	search := []string{SearchPath, modules} // a service without a build may count on getting the host's programs
	if p.Built {
		python := filepath.Join(home, PythonPackages)
		search = []string{modules, filepath.Join(python, "bin"), SearchPath}
		env = append(env, "PYTHONPATH="+python, "PYTHONUNBUFFERED=1")
	}
	if p.Defaults {
		shims := filepath.Join(p.Dir, "bin")
		search = append(search, shims)
		env = append(env, "NODE_ENV=production", "HOST=127.0.0.1", "PYTHONUNBUFFERED=1")
		err = ProvidePython(shims)
	}
	if p.CPUs > 0 {
		env = append(env, "GOMAXPROCS="+strconv.Itoa(p.CPUs))
	}
	return append(env, "PATH="+strings.Join(search, ":"), "HOME="+home), err
}

// Installed returns the path of one of the host's programs, or "".
func Installed(program string) string {
	for _, dir := range filepath.SplitList(SearchPath) {
		if file, err := exec.LookPath(filepath.Join(dir, program)); err == nil {
			return file
		}
	}
	return ""
}

// ProvidePython makes a folder, with the command python if the host has only python3, as Debian does.
func ProvidePython(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	python := Installed("python3")
	if python == "" || Installed("python") != "" {
		return nil
	}
	return os.Symlink(python, filepath.Join(dir, "python"))
}
