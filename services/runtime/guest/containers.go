package guest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/engine"
)

const (
	// cleanupTime is what the end of containers may take beyond their grace periods.
	cleanupTime = 12 * time.Second
	// settleTime bounds the time between the end of a container and that of its log, in either order.
	settleTime = 3 * time.Second
)

// superviseContainers runs those of c until one ends, or ctx does, and then stops them, even if the node has died.
// The node removes them, once it has saved their files. The members of f only copy their logs.
func superviseContainers(ctx context.Context, c *child.Commands, f *family) error {
	var names []string
	defer func() { endContainers(names, c.TotalGrace(), f) }()
	logEnded := make(chan error, len(c.Containers))
	for started, container := range c.Containers {
		names = append(names, container.Name)
		// The engine would go on with a start that is interrupted, and so the stop could come too early.
		if _, err := engine.Do(context.WithoutCancel(ctx), container.Run...); err != nil {
			exit, _ := firstExit(ctx, names[:started]) // a sidecar cannot join a program that has ended
			return cmp.Or(exit, err)
		}
		f.start([]string{"docker", "logs", "--follow", container.Name}, os.Stderr, logEnded)
		if ctx.Err() != nil {
			break
		}
	}
	select {
	case <-logEnded:
		return explainEnd(ctx, names)
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// explainEnd asks the engine why the log of one of the containers with names has ended.
func explainEnd(ctx context.Context, names []string) error {
	for begun := time.Now(); time.Since(begun) < settleTime && task.Sleep(ctx, lookEvery); {
		exit, err := firstExit(ctx, names)
		if err != nil {
			return fmt.Errorf("the Docker engine has lost the container, or has stopped: %w", err)
		}
		if exit != nil {
			return exit
		}
	}
	return errors.New("the connection to the Docker engine has ended")
}

// firstExit returns why the first of the containers with names that has ended has done so, or nil if all run.
// The program comes first in names, and then its sidecars.
func firstExit(ctx context.Context, names []string) (exit, err error) {
	all, err := engine.Inspect(ctx, names...)
	for n, c := range all {
		if !c.HasExited() {
			continue
		}
		exit = fmt.Errorf("the program has exited with status %d", c.State.ExitCode)
		if limit := c.HostConfig.Memory; c.State.OOMKilled {
			exit = child.OutOfMemory(words.Size(uint64(limit)), limit)
		}
		if n > 0 {
			exit = fmt.Errorf("sidecar %d: %w", n, exit)
		}
		return child.Blame(exit), nil
	}
	return nil, err
}

// endContainers stops those with names within grace, and lets f copy their last lines. It ignores
// failures, because the node asks the engine what is left.
func endContainers(names []string, grace time.Duration, f *family) {
	ctx, cancel := context.WithTimeout(context.Background(), grace+cleanupTime)
	defer cancel()
	engine.Stop(ctx, names[:1], names[1:])
	f.await(settleTime)
	f.end(0)
}
