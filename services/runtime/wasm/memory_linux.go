package wasm

import (
	"context"

	"github.com/tetratelabs/wazero/experimental"

	"github.com/erwik/erwik/internal/lib/wasmheap"
)

func withAllocator(ctx context.Context) context.Context {
	return experimental.WithMemoryAllocator(ctx, experimental.MemoryAllocatorFunc(reserve))
}

func reserve(_, limit uint64) experimental.LinearMemory {
	return wasmheap.Reserve(limit)
}
