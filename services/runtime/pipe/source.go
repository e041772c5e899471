// Package pipe carries TCP connections between a Go program in WebAssembly and its host. Under wasip1, Go's network
// exists only in memory; the build adds this package to the program, where it connects that network to the host.
// Stored modules contain the guest's end, so the frame format can never change.
package pipe

import (
	_ "embed"
)

// Mux is the source of the multiplexer, which may import only the standard library.
//
//go:embed mux.go
var Mux string

// Shim is the source that starts the multiplexer in a guest.
//
//go:embed shim.go.txt
var Shim string
