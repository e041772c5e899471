// Package pdf reads PDFs with PDFium, which runs as WebAssembly without any file
// system. Each document gets a fresh instance, so that it cannot reach the text
// of another. Nothing here limits time: the caller must be able to kill the process.
// A 32-bit machine reads only two or three pages a second, so a book may run out of time there.
package pdf

import (
	"context"
	"fmt"
	"io"
	"math"
	"path/filepath"

	"github.com/klippa-app/go-pdfium"
	"github.com/klippa-app/go-pdfium/webassembly"
	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/experimental"

	"github.com/erwik/erwik/internal/lib/doctext"
	"github.com/erwik/erwik/internal/lib/wasmheap"
)

// maxHeap bounds PDFium's own memory for one document.
const maxHeap = 256 << 20

// Engine is the compiled PDFium. It lives as long as its process, and reads one
// document at a time.
type Engine struct {
	pool pdfium.Pool
	heap *heap // of the latest instance
}

// Start loads PDFium's machine code from below codeDir. If it is not there, Start
// compiles it, and stores it if hasRoom. It also works if codeDir is empty or
// cannot be written.
func Start(codeDir string, hasRoom bool) (*Engine, error) {
	features := api.CoreFeaturesV2 | experimental.CoreFeaturesExceptionHandling
	config := wazero.NewRuntimeConfig().WithCoreFeatures(features).WithDebugInfoEnabled(false)
	e := &Engine{}
	if codeDir != "" {
		dir := filepath.Join(codeDir, "pdfium")
		if useCodeDir(dir, hasRoom, func() error { return e.compileInto(dir, config) }) {
			return e, nil
		}
	}
	if err := e.compile(config); err != nil {
		return nil, fmt.Errorf("compile PDFium: %w", err)
	}
	return e, nil
}

func (e *Engine) compileInto(dir string, config wazero.RuntimeConfig) error {
	cache, err := wazero.NewCompilationCacheWithDir(dir)
	if err != nil {
		return err
	}
	return e.compile(config.WithCompilationCache(cache))
}

func (e *Engine) compile(config wazero.RuntimeConfig) (err error) {
	e.pool, err = webassembly.Init(webassembly.Config{
		Context:       experimental.WithMemoryAllocator(context.Background(), experimental.MemoryAllocatorFunc(e.allocate)),
		MaxTotal:      1,
		RuntimeConfig: config,
		FSConfig:      wazero.NewFSConfig(), // the default mounts the whole disk
		Stdout:        io.Discard,
		Stderr:        io.Discard,
	})
	return err
}

func (e *Engine) allocate(_, _ uint64) experimental.LinearMemory {
	e.heap = &heap{Heap: wasmheap.Reserve(maxHeap)}
	return e.heap
}

// heap remembers whether PDFium lacked memory, which it reports like damage or
// not at all.
type heap struct {
	*wasmheap.Heap
	size      uint64
	exhausted bool
}

// Reallocate grows the heap to size bytes, or returns nil beyond maxHeap.
func (h *heap) Reallocate(size uint64) []byte {
	if size > maxHeap {
		h.exhausted = true
		return nil
	}
	h.size = size
	return h.Heap.Reallocate(size)
}

// Read returns the text of file, which has size bytes, by page.
func (e *Engine) Read(file io.ReaderAt, size int64) (doctext.Text, error) {
	if size > math.MaxUint32 { // offsets in WebAssembly have 32 bits
		return doctext.Text{}, doctext.TooLong
	}
	var out doctext.Collector
	for next, done := 0, false; !done; {
		instance, err := e.pool.GetInstanceWithContext(context.Background())
		if err != nil {
			return doctext.Text{}, fmt.Errorf("start PDFium: %w", err)
		}
		d := document{pdfium: instance, heap: e.heap, out: &out}
		next, done = d.readFrom(next, io.NewSectionReader(file, 0, size))
		_ = instance.Close() // it frees the heap even if PDFium has crashed
		if e.heap.exhausted {
			return doctext.Text{}, doctext.Memory
		}
	}
	return out.Result()
}
