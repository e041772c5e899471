package upstream

import "context"

type abortKey struct{}

// WithAbort returns the context for a proxied request whose body abort can interrupt.
func WithAbort(ctx context.Context, abort func()) context.Context {
	return context.WithValue(ctx, abortKey{}, abort)
}

// AbortUpload ends the wait for more of a request's body. Cancelling the request is not enough: net/http's transport
// returns only when its Read does, which a silent client can put off for ever. The handler must still be running.
func AbortUpload(ctx context.Context) {
	if abort, found := ctx.Value(abortKey{}).(func()); found {
		abort()
	}
}
