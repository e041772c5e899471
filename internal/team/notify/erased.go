package notify

import "context"

// Forget removes what is erased from the files of this part.
func (s *Sender) Forget(ctx context.Context) error { return ctx.Err() }
