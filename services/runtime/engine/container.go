package engine

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/erwik/erwik/services/runtime/child"
)

// Container is what the engine knows about one.
type Container struct {
	ID     string
	Config struct {
		Labels     map[string]string
		WorkingDir string
	}
	HostConfig struct {
		NetworkMode string
		Memory      int64
	}
	Mounts []struct{ Type, Name, Source, Destination string }
	State  struct {
		Status    string
		ExitCode  int
		OOMKilled bool
	}
}

// HasExited reports whether the container has run, and has ended.
func (c Container) HasExited() bool { return c.State.Status == "exited" }

func (c Container) isSidecar() bool { return strings.HasPrefix(c.HostConfig.NetworkMode, "container:") }

// Inspect describes the containers with names, in that order. It fails if one does not exist.
func Inspect(ctx context.Context, names ...string) ([]Container, error) {
	return inspect[Container](ctx, "container", names...)
}

// Await waits up to limit for the end of the container with name, and describes it as it is then.
func Await(ctx context.Context, name string, limit time.Duration) (Container, error) {
	within(ctx, limit, "wait", name) // the description tells what has come of it
	found, err := Inspect(ctx, name)
	if err != nil {
		return Container{}, err
	}
	return found[0], nil
}

// listAttempts allows for containers that vanish between the list and their description.
const listAttempts = 5

// list describes all containers that any node has made in this engine, running or not.
func list(ctx context.Context) ([]Container, error) {
	for attempt := 1; ; attempt++ {
		ids, err := within(ctx, questionTime, "ps", "--all", "--quiet", "--filter=label="+Label)
		if err != nil {
			return nil, err
		}
		all, err := Inspect(ctx, strings.Fields(ids)...)
		if err == nil || attempt == listAttempts {
			return all, err
		}
	}
}

// Stop ends the containers programs, and then their sidecars. Each gets the STOPSIGNAL of its image, and the grace
// period with which it was created.
func Stop(ctx context.Context, programs, sidecars []string) (err error) {
	for _, names := range [][]string{programs, sidecars} {
		if len(names) > 0 {
			_, failure := within(ctx, child.MaxGrace+questionTime, append([]string{"stop"}, names...)...)
			err = errors.Join(err, failure)
		}
	}
	return err
}

// Remove kills the containers with names, and deletes them with their anonymous volumes.
func Remove(ctx context.Context, names ...string) error {
	_, err := Do(ctx, append([]string{"rm", "--force", "--volumes"}, names...)...)
	return err
}
