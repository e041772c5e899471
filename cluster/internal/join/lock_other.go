//go:build !unix && !windows

package join

import "os"

// lockFile does nothing. Of two tokens that are created at the same time, one may be
// lost.
func lockFile(*os.File) error { return nil }
