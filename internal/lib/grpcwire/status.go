// Package grpcwire has what a proxy must know of gRPC: its status codes and its health check.
// It decodes no message of a call, and so needs no schema and no library.
package grpcwire

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

const (
	mediaType     = "application/grpc"
	statusHeader  = "Grpc-Status"
	messageHeader = "Grpc-Message"
	maxMessage    = 1 << 10 // bytes of the text of a refusal
)

// The status codes.
const (
	ok = iota
	canceled
	unknown
	invalidArgument
	deadlineExceeded
	notFound
	alreadyExists
	permissionDenied
	resourceExhausted
	failedPrecondition
	aborted
	outOfRange
	unimplemented
	internal
	unavailable
	dataLoss
	unauthenticated
)

// Is reports whether a request or response belongs to a gRPC call.
func Is(h http.Header) bool {
	rest, found := strings.CutPrefix(h.Get("Content-Type"), mediaType)
	return found && (rest == "" || rest[0] == '+' || rest[0] == ';')
}

// IsCall reports whether a client speaks gRPC, and so reads no other kind of error.
func IsCall(r *http.Request) bool { return r.ProtoMajor == 2 && Is(r.Header) }

// Outcome returns the status of a response. For a failed gRPC call, which has 200, it is 500 if the server is at
// fault, and else 400. Trailers count once the body is read.
func Outcome(response *http.Response) int {
	if response.StatusCode != http.StatusOK || !Is(response.Header) {
		return response.StatusCode
	}
	text := response.Header.Get(statusHeader)
	if text == "" {
		text = response.Trailer.Get(statusHeader)
	}
	code, _ := strconv.Atoi(text) // without one, nothing has failed so far
	switch code {
	case ok:
		return http.StatusOK
	case unknown, internal, unavailable, dataLoss:
		return http.StatusInternalServerError
	}
	return http.StatusBadRequest
}

// IsUnavailable reports whether the header of a response tells a gRPC client UNAVAILABLE.
func IsUnavailable(response *http.Response) bool {
	return response.Header.Get(statusHeader) == strconv.Itoa(unavailable) || codeOf(response.StatusCode) == unavailable
}

func codeOf(status int) int {
	switch status {
	case http.StatusUnauthorized:
		return unauthenticated
	case http.StatusForbidden:
		return permissionDenied
	case http.StatusPaymentRequired, http.StatusTooManyRequests:
		return resourceExhausted
	case http.StatusNotFound:
		return unimplemented
	case http.StatusBadGateway, http.StatusServiceUnavailable:
		return unavailable
	case http.StatusGatewayTimeout:
		return deadlineExceeded
	}
	return unknown
}

// Refusals turns an HTTP error into a gRPC status with the same text, if the client speaks gRPC.
// A stream that a proxy aborts gets a status, too: a reset would read as INTERNAL, after which clients do not call again.
func Refusals(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !IsCall(r) {
			next.ServeHTTP(w, r)
			return
		}
		held := &refusal{ResponseWriter: w, request: r, begun: time.Now()}
		defer held.endAborted()
		next.ServeHTTP(held, r)
		held.send()
	})
}

// refusal holds an error back until its text is complete, and lets other responses pass.
type refusal struct {
	http.ResponseWriter
	request *http.Request
	begun   time.Time
	status  int // 0 unless it is an error
	text    []byte
}

func (w *refusal) WriteHeader(status int) {
	if status >= http.StatusBadRequest && !Is(w.Header()) {
		w.status = status
		return
	}
	w.ResponseWriter.WriteHeader(status)
}

func (w *refusal) Write(p []byte) (int, error) {
	if w.status == 0 {
		return w.ResponseWriter.Write(p)
	}
	w.text = append(w.text, p[:min(len(p), maxMessage-len(w.text))]...)
	return len(p), nil
}

func (w *refusal) FlushError() error {
	if w.status != 0 {
		return nil
	}
	return http.NewResponseController(w.ResponseWriter).Flush()
}

func (w *refusal) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// isLate reports whether the deadline has passed. A server then resets the stream, perhaps before the client has noticed.
func (w *refusal) isLate() bool { return hasExpired(w.request.Header, time.Since(w.begun)) }

// endAborted must be deferred.
func (w *refusal) endAborted() {
	cause := recover()
	if cause == nil {
		return
	}
	if cause != http.ErrAbortHandler || !Is(w.Header()) {
		panic(cause)
	}
	code, text := unavailable, "the instance has ended, or the way to it is cut"
	if w.isLate() {
		code, text = deadlineExceeded, "the deadline has passed"
	}
	w.Header().Set(http.TrailerPrefix+statusHeader, strconv.Itoa(code))
	w.Header().Set(http.TrailerPrefix+messageHeader, text)
}

func (w *refusal) send() {
	if w.status == 0 {
		return
	}
	h := w.Header()
	h.Del("Content-Length")
	h.Set("Content-Type", mediaType)
	code := codeOf(w.status)
	if code == unavailable && w.isLate() {
		code = deadlineExceeded
	}
	h.Set(statusHeader, strconv.Itoa(code))
	h.Set(messageHeader, url.PathEscape(strings.TrimSpace(string(w.text))))
	w.ResponseWriter.WriteHeader(http.StatusOK) // the protocol has no other, and clients would drop the code and the text
}
