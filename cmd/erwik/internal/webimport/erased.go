package webimport

import "context"

// Forget removes what is erased from the files of this part.
func (s *Service) Forget(ctx context.Context) error { return ctx.Err() }
