package engine

import (
	"cmp"
	"context"
	"fmt"
)

// IsolatedNetwork is a bridge whose containers can reach the outside, but which no container can reach, not even another
// one on it. All nodes of a machine share it, and it stays.
const IsolatedNetwork = "erwik-apps"

// betweenContainers is the option of a bridge that lets its containers connect to each other.
const betweenContainers = "com.docker.network.bridge.enable_icc"

// ProvideIsolatedNetwork creates [IsolatedNetwork] if the engine lacks it.
func ProvideIsolatedNetwork(ctx context.Context) error {
	inspect := []string{"network", "inspect", IsolatedNetwork, "--format", fmt.Sprintf("{{index .Options %q}}", betweenContainers)}
	setting, err := Do(ctx, inspect...)
	if err != nil {
		_, createErr := Do(ctx, "network", "create", "--opt", betweenContainers+"=false", IsolatedNetwork)
		if setting, err = Do(ctx, inspect...); err != nil { // otherwise another instance may have been faster
			return fmt.Errorf("create the network %s, which keeps other containers from an app: %w", IsolatedNetwork, cmp.Or(createErr, err))
		}
	}
	if setting != "false" {
		return fmt.Errorf("the network %s lets containers reach each other; remove it with: docker network rm %[1]s", IsolatedNetwork)
	}
	return nil
}
