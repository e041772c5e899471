package guest

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/services/runtime/child"
)

// writeBackEvery bounds what a power cut loses of a file that has replaced its link.
const writeBackEvery = 200 * time.Millisecond

// keepLinks writes the links of commands back, for the last time in stop.
func keepLinks(c *child.Commands) (stop func()) {
	var failed bool
	writeBack := func() {
		release, err := c.WriteBack(context.Background())
		if release != nil {
			release()
		}
		if err != nil && !failed {
			fmt.Fprintln(os.Stderr, "erwik: a mounted file is not saved to the volume:", err)
		}
		failed = err != nil
	}
	group := task.NewGroup(context.Background())
	group.Go(func(ctx context.Context) {
		for len(c.Links) > 0 && task.Sleep(ctx, writeBackEvery) {
			writeBack()
		}
	})
	return func() {
		group.Close()
		writeBack()
	}
}
