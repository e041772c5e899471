package server

import "context"

// Forget removes what is erased from the files of this part.
func (s *Server) Forget(ctx context.Context) error { return ctx.Err() }
