package guest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/erwik/erwik/internal/compute/runtime/child"
)

const (
	termTime    = 3 * time.Second // between SIGTERM and SIGKILL
	cleanupTime = 10 * time.Second
)

// supervise runs commands until they end, or ctx does.
func supervise(ctx context.Context, c *child.Commands) error {
	if err := enter(c); err != nil {
		return err
	}
	defer func() {
		cleanUp(c)
		if self, err := os.FindProcess(os.Getpid()); err == nil && ctx.Err() != nil {
			child.KillGroup(self) // a dead node cannot do this
		}
	}()
	output := os.Stderr
	if c.Output != "" {
		var err error
		if output, err = os.Create(c.Output); err != nil {
			return err
		}
		defer output.Close()
	}
	for _, args := range c.Steps {
		if err := run(ctx, args, output); err != nil {
			return err
		}
	}
	daemons, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var running sync.WaitGroup
	for _, args := range c.Daemons {
		running.Go(func() { stop(cmp.Or(run(daemons, args, os.Stderr), errors.New("the program has exited"))) })
	}
	running.Wait()
	return context.Cause(daemons)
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
	if c.Confine != nil {
		err = errors.Join(err, c.Confine.Apply())
	}
	return err
}

func run(ctx context.Context, args []string, output *os.File) error {
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = output, os.Stderr, termTime
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s: %w", filepath.Base(args[0]), err)
	}
	return nil
}

func cleanUp(c *child.Commands) {
	ctx, cancel := context.WithTimeout(context.Background(), cleanupTime)
	defer cancel()
	for _, args := range c.Cleanup {
		exec.CommandContext(ctx, args[0], args[1:]...).Run() // it fails for what a step never created
	}
}
