package guest

import (
	"cmp"
	"context"
	"errors"
	"os"
	"strings"

	"github.com/erwik/erwik/services/runtime/child"
)

// supervise runs commands until they end, or ctx does. No process that they have started outlives it.
func supervise(ctx context.Context, c *child.Commands) error {
	if err := child.Adopt(); err != nil {
		return err
	}
	if c.Confine != nil {
		defer newFamily().end(0)
		return child.Run(ctx, child.Job{Confined: c}, os.Stderr)
	}
	if err := enter(c); err != nil {
		return err
	}
	f := newFamily()
	if c.Lock != "" {
		lock, err := child.Lock(ctx, c.Lock)
		if err != nil {
			return err
		}
		defer lock.Close()
		f.inherited = []*os.File{lock} // so that it outlasts this process, if that is killed
	}
	if len(c.Containers) > 0 {
		return superviseContainers(ctx, c, f)
	}
	defer keepLinks(c)()
	defer f.reapOrphans()()
	if err := runSteps(ctx, c, f); err != nil || len(c.Daemons) == 0 {
		f.end(c.Grace)
		return err
	}
	defer f.end(c.Grace)
	ended := make(chan error, len(c.Daemons))
	var pids []int
	for _, args := range c.Daemons {
		pids = append(pids, f.start(args, os.Stderr, ended))
	}
	if len(pids) > 1 {
		defer f.endProgram(pids[0], pids[1:], c.Grace)
	}
	select {
	case err := <-ended:
		return cmp.Or(err, errors.New("the program has exited"))
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// runConfined runs steps. Its parent ends it, and all that it leaves behind.
func runConfined(c *child.Commands) error {
	if err := cmp.Or(enter(c), c.Confine.Apply()); err != nil {
		return err
	}
	return runSteps(context.Background(), c, newFamily())
}

func runSteps(ctx context.Context, c *child.Commands, f *family) error {
	output := os.Stderr
	if c.IsAttached {
		output = os.Stdout
	}
	if c.Output != "" {
		var err error
		if output, err = os.Create(c.Output); err != nil {
			return err
		}
		defer output.Close()
	}
	for _, args := range c.Steps {
		ended := make(chan error, 1)
		f.start(args, output, ended)
		select {
		case err := <-ended:
			if err != nil {
				return err
			}
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}

// enter gives this process the folder, environment and limits that the commands inherit.
func enter(c *child.Commands) error {
	os.Clearenv()
	err := os.Chdir(c.Dir)
	for _, variable := range c.Env {
		name, value, _ := strings.Cut(variable, "=")
		err = errors.Join(err, os.Setenv(name, value))
	}
	if c.FileSize > 0 {
		err = errors.Join(err, child.LimitFiles(c.FileSize))
	}
	return err
}
