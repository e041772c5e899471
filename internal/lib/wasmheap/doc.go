// Package wasmheap provides the linear memory of a WebAssembly module, in the
// shape that wazero asks of an allocator. On Linux it lies outside Go's heap:
// growing copies nothing, and untouched pages cost nothing.
package wasmheap
