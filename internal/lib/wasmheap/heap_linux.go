package wasmheap

import (
	"syscall"
)

// Heap is the memory of one instance.
type Heap struct{ bytes []byte }

// Reserve returns a heap that can grow to limit bytes. It panics if the system
// refuses, because an allocator cannot return errors.
func Reserve(limit uint64) *Heap {
	memory, err := syscall.Mmap(-1, 0, int(max(limit, 1)), syscall.PROT_READ|syscall.PROT_WRITE,
		syscall.MAP_PRIVATE|syscall.MAP_ANON|syscall.MAP_NORESERVE)
	if err != nil {
		panic(err)
	}
	syscall.Madvise(memory, syscall.MADV_NOHUGEPAGE) // or each call would clear 2 MiB
	return &Heap{memory}
}

// Reallocate grows the heap to size bytes, within its limit, and returns them.
func (h *Heap) Reallocate(size uint64) []byte { return h.bytes[:size] }

// Free gives the memory back.
func (h *Heap) Free() { syscall.Munmap(h.bytes) }
