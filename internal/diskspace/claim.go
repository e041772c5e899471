package diskspace

import "context"

// Claim lets files come before backups. Its caller has free bytes to spare, and could give up to atMost. It returns
// the bytes of the missing files that the node would then fetch, and that its neighbors have. That may take minutes.
//
// If all missing files fit into free, it asks nobody, and returns 0.
type Claim func(ctx context.Context, free, atMost int64) int64
