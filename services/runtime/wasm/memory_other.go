//go:build !linux

package wasm

import (
	"context"
)

func withAllocator(ctx context.Context) context.Context { return ctx }
