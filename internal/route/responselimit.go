package route

import "context"

type responseLimitKey struct{}

// WithResponseLimit marks a call whose caller gets nothing of a response body that is larger than limit bytes.
func WithResponseLimit(ctx context.Context, limit int64) context.Context {
	return context.WithValue(ctx, responseLimitKey{}, limit)
}

// ExceedsResponseLimit reports whether a body of size bytes is beyond the limit of [WithResponseLimit], if there is one.
func ExceedsResponseLimit(ctx context.Context, size int64) bool {
	limit, limited := ctx.Value(responseLimitKey{}).(int64)
	return limited && size > limit
}
