// Package purpose tells a released function, which cannot get another parameter, why it is called. A purpose travels
// in a context, so it never comes from a request or from another node, and a call without one behaves as it always has.
package purpose

import "context"

// Purpose is the reason for a call.
type Purpose int

const (
	// Rescue marks an upload of what an erasure would otherwise destroy. Like the erasure, it may use half of the
	// disk's reserve.
	Rescue Purpose = iota
	// Tidying marks an erasure that only makes room. Its content is no secret, so every copy of it is to stay.
	Tidying
	// LargeFile marks an upload that may exceed 64 MiB. Its caller makes sure that all nodes can read such a file.
	LargeFile
)

// Mark returns a context that has the purpose p, beside those of ctx.
func (p Purpose) Mark(ctx context.Context) context.Context { return context.WithValue(ctx, p, true) }

// In reports whether ctx has the purpose p.
func (p Purpose) In(ctx context.Context) bool { return ctx.Value(p) != nil }
