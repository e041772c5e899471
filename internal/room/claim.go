package room

import "context"

// Claim lets files come before backups. Its caller has free bytes to spare, and could give up to atMost. It returns
// the bytes of the missing files that the node would then fetch, and that its neighbors have. That may take minutes.
//
// If all missing files fit into free, it asks nobody, and returns 0.
type Claim func(ctx context.Context, free, atMost int64) int64

// Yielder has backups that can give their room to files. The cluster looks for it in its Greeter.
type Yielder interface {
	// YieldTo is called once, at the start. It may wait for the backups until ctx ends.
	YieldTo(ctx context.Context, claim Claim)
}
