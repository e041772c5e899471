//go:build !linux

package wasmheap

// Heap is the memory of one instance.
type Heap struct{ bytes []byte }

// Reserve returns an empty heap. Only Linux needs the limit in advance.
func Reserve(uint64) *Heap { return &Heap{[]byte{}} }

// Reallocate grows the heap to size bytes, and returns them.
func (h *Heap) Reallocate(size uint64) []byte {
	h.bytes = append(h.bytes, make([]byte, int(size)-len(h.bytes))...)
	return h.bytes
}

// Free gives the memory back.
func (h *Heap) Free() { h.bytes = nil }
