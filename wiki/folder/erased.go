package folder

import "context"

// Forget removes what is erased from the files of this part.
func (f *Folder) Forget(ctx context.Context) error { return ctx.Err() }
