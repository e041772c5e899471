package services

import (
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/lib/h2c"
	"github.com/erwik/erwik/internal/lib/upstream"
)

// fullDuplex lets a handler read the request body after its response has begun. By default,
// net/http discards the unread bytes at that moment, which cuts them out of a proxied upload.
func fullDuplex(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ProtoMajor == 2 { // it is always full duplex, and other calls share its connection
			r = h2c.Forwardable(r)
		} else if r.ContentLength != 0 {
			// Only a writer without a connection lacks this, and it discards nothing.
			control := http.NewResponseController(w)
			_ = control.EnableFullDuplex()
			body := &upload{body: r.Body, control: control}
			w, r = duplexWriter{w, body}, r.WithContext(upstream.WithAbort(r.Context(), body.abort))
			r.Body = body
		}
		next.ServeHTTP(w, r)
	})
}

// upload is a request body that knows whether it was read to its end.
type upload struct {
	body     io.Reader
	control  *http.ResponseController
	complete atomic.Bool
	closed   atomic.Bool
}

// abort makes a Read that waits for the client fail. The response can still be sent.
func (u *upload) abort() {
	if !u.complete.Load() {
		_ = u.control.SetReadDeadline(time.Now())
	}
}

// Read implements io.Reader.
func (u *upload) Read(p []byte) (int, error) {
	if u.closed.Load() {
		return 0, http.ErrBodyReadAfterClose
	}
	n, err := u.body.Read(p)
	if err == io.EOF {
		u.complete.Store(true)
	}
	return n, err
}

// Close ends further reads, and leaves the body for the server to close. ReverseProxy calls it before a short response
// is flushed, and the body's own Close would keep that response back until a silent client sends more.
func (u *upload) Close() error {
	u.closed.Store(true)
	return nil
}

// duplexWriter ends the connection after a response that began during the upload. The
// instance may never read the rest, and the server must not take it for the next request.
type duplexWriter struct {
	http.ResponseWriter
	body *upload
}

// WriteHeader implements http.ResponseWriter.
func (w duplexWriter) WriteHeader(code int) {
	if code >= 200 && !w.body.complete.Load() {
		w.Header().Set("Connection", "close")
	}
	w.ResponseWriter.WriteHeader(code)
}

// Unwrap lets http.ResponseController reach the connection.
func (w duplexWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
