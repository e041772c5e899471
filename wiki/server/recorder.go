package server

import (
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/lib/gather"
	"github.com/erwik/erwik/wiki/limit"
)

// recorder notes the status of an answer. When the answer begins, it frees the slot and
// the memory of the request.
type recorder struct {
	http.ResponseWriter
	request *http.Request
	code    int
	leave   func()        // releases the slot; nil without one
	memory  *limit.Memory // memory for large answers
	client  string
	counted []countedBytes
}

// countedBytes are bytes that a request added to a counter.
type countedBytes struct {
	of *atomic.Int64
	n  int64
}

// keep counts n bytes until the answer begins. It returns false if the total would
// exceed limit; a single request may exceed it alone. Small numbers are not counted.
func keep(w http.ResponseWriter, of *atomic.Int64, n, limit int) bool {
	rec, ok := w.(*recorder)
	if !ok || n <= smallBody {
		return true
	}
	if sum := of.Add(int64(n)); sum > int64(limit) && sum > int64(n) {
		of.Add(int64(-n))
		return false
	}
	rec.counted = append(rec.counted, countedBytes{of, int64(n)})
	return true
}

// releaseMemory frees the memory that the request held for its answer.
func (w *recorder) releaseMemory() {
	for _, m := range w.counted {
		m.of.Add(-m.n)
	}
	w.counted = nil
}

// releaseSlot frees the slot of the limiter, once.
func (w *recorder) releaseSlot() {
	if w.leave != nil {
		w.leave()
		w.leave = nil
	}
}

// WriteHeader implements http.ResponseWriter.
func (w *recorder) WriteHeader(code int) {
	if w.code == 0 && code >= 200 {
		w.code = code
	}
	w.releaseSlot()
	w.ResponseWriter.WriteHeader(code)
}

// Write implements http.ResponseWriter.
func (w *recorder) Write(b []byte) (int, error) {
	if w.code == 0 {
		w.code = http.StatusOK
	}
	w.releaseSlot()
	w.releaseMemory() // release the memory before a slow client reads
	if len(b) <= largeAnswer {
		return w.writeSmall(b)
	}
	held := w.memory.Hold(w.client, func() { _ = http.NewResponseController(w.ResponseWriter).SetWriteDeadline(time.Now()) })
	defer held.Release()
	if err := held.Grow(int64(len(b))); err != nil {
		return 0, err
	}
	return w.ResponseWriter.Write(b)
}

func (w *recorder) writeSmall(b []byte) (int, error) {
	if r := w.request; r.ProtoMajor == 1 && r.Method == http.MethodGet && w.code == http.StatusOK {
		return gather.Body(r.Context(), b, w.ResponseWriter.Write)
	}
	return w.ResponseWriter.Write(b)
}

// ReadFrom lets the kernel copy files to the connection.
func (w *recorder) ReadFrom(from io.Reader) (int64, error) {
	if w.code == 0 {
		w.code = http.StatusOK
	}
	w.releaseSlot()
	return io.Copy(w.ResponseWriter, from)
}

// Unwrap lets http.ResponseController reach the connection.
func (w *recorder) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// HoldAnswer returns the account of memory that the response w keeps until the client of r has read it. If the node
// runs short, it may end that response. The caller releases the result.
//
// The request gives up its slot among the views, so that waiting for a file never holds up pages.
func (s *Shared) HoldAnswer(w http.ResponseWriter, r *http.Request) *limit.Holder {
	if rec, ok := w.(*recorder); ok {
		rec.releaseSlot()
	}
	return s.answers.Hold(s.ClientOf(r), func() { _ = http.NewResponseController(w).SetWriteDeadline(time.Now()) })
}
