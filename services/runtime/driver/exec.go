package driver

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/engine"
	"github.com/erwik/erwik/services/runtime/stray"
)

// This file runs a further command beside a guest.

// Command runs once, without input.
type Command struct {
	Args           []string
	Memory         int64 // its own limit, in bytes
	Stdout, Stderr *os.File
}

// Exec runs a command with the variables, mounts and network of a process or container, and returns its exit status.
// It ends the command when ctx ends, and must have returned before the guest is stopped.
func (g *Guest) Exec(ctx context.Context, c Command) (status int, err error) {
	if g.exec == nil {
		return 0, errors.New("a sandbox runs no commands")
	}
	return g.exec(ctx, c)
}

// execIn runs c in the folder and with the variables of a process or of the docker command.
func execIn(ctx context.Context, place child.Commands, c Command) (status int, err error) {
	step := &child.Commands{Dir: place.Dir, Env: place.Env, Grace: place.Grace, Steps: [][]string{c.Args}}
	process, err := child.Attach(step, c.Stdout, c.Stderr)
	if err != nil {
		return 0, err
	}
	defer process.Stop()
	err = child.WaitWithin(ctx, process, c.Memory)
	if status, hasExited := child.StatusOf(err); hasExited {
		return status, nil
	}
	return 0, err
}

// exec runs c in a container of its own. Unlike one of docker exec, that can be ended, and leaves the program its memory.
func (l layer) exec(ctx context.Context, p Program, c Command) (status int, err error) {
	program := l.containers[0]
	if l.claim, err = p.Containers.Claim(p.Service, false); err != nil {
		return 0, err
	}
	defer l.claim.Release()
	own := &Guest{containers: []string{l.claim.Name}}
	defer own.removeContainers()
	p.Memory, c.Memory = c.Memory, 0 // the engine enforces it
	c.Args = slices.Concat([]string{"docker"}, l.runFlags(&p, l.claim.Name), p.userFlags(), []string{
		"--detach=false", engine.TrialFlag, "--network=container:" + program, "--volumes-from=" + program,
		"--entrypoint=" + c.Args[0], "--", l.images[0].Name,
	}, c.Args[1:])
	if status, err = execIn(ctx, child.Commands{Dir: p.Dir, Env: child.DockerEnv(), Grace: p.Grace}, c); err != nil {
		return 0, err
	}
	if lost := lostFiles(ctx, l.claim.Name); lost.Count > 0 {
		fmt.Fprintf(c.Stderr, "erwik: warning: the service does not get what the command has written outside the mounts: %s\n", lost)
	}
	return status, nil
}

// lostFiles returns those that end with a container whose volumes all go on. One that has never started has none.
func lostFiles(ctx context.Context, name string) stray.Report {
	found, err := engine.Inspect(ctx, name)
	if err != nil {
		return stray.Report{}
	}
	c := stray.Container{WorkDir: found[0].Config.WorkingDir}
	for _, m := range found[0].Mounts {
		c.Bound = append(c.Bound, m.Destination)
	}
	if c.Diff, err = engine.Do(ctx, "diff", name); err != nil {
		return stray.Report{}
	}
	return stray.Summarize(c.Files())
}
