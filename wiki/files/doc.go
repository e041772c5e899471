// Package files serves uploaded files, their forms and their lists, below /-/files/.
//
// A file is never held in memory as a whole. Missing chunks are fetched from other nodes
// while a reader waits. This package starts no goroutine.
package files

import "github.com/erwik/erwik/wiki/ui"

// Handler has an action for each address of files.
type Handler struct{ *ui.Handler }
