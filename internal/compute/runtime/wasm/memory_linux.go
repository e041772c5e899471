package wasm

import (
	"context"
	"syscall"

	"github.com/tetratelabs/wazero/experimental"
)

// mapped is guest memory that is reserved once, so that growing copies nothing and untouched pages cost nothing.
type mapped []byte

func (m mapped) Reallocate(size uint64) []byte { return m[:size] }
func (m mapped) Free()                         { syscall.Munmap(m) }

func withAllocator(ctx context.Context) context.Context {
	return experimental.WithMemoryAllocator(ctx, experimental.MemoryAllocatorFunc(reserve))
}

func reserve(_, limit uint64) experimental.LinearMemory {
	memory, err := syscall.Mmap(-1, 0, int(max(limit, pageSize)), syscall.PROT_READ|syscall.PROT_WRITE,
		syscall.MAP_PRIVATE|syscall.MAP_ANON|syscall.MAP_NORESERVE)
	if err != nil {
		panic(err) // an allocator cannot return errors
	}
	syscall.Madvise(memory, syscall.MADV_NOHUGEPAGE) // or each call would clear 2 MiB
	return mapped(memory)
}
