package operator

import (
	"context"
	"errors"

	"github.com/erwik/erwik/storage"
)

// reissue lets other nodes get the commits behind a gap, and returns their number.
func (n *Node) reissue(ctx context.Context) (int, error) {
	count, err := storage.ReissueDetached(context.WithoutCancel(ctx), n.Store)
	if errors.Is(err, storage.ErrNeedsRepair) {
		return 0, refuse("repeat the command after the restart",
			"later saves build on lost ones, so the node first restarts and rebuilds its database")
	}
	return count, err
}
