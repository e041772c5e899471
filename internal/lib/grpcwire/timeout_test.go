package grpcwire

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"
)

func TestBrokenCallEndsWithAStatus(t *testing.T) {
	for name, proxy := range map[string]http.HandlerFunc{
		"before its response": func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "reset", http.StatusBadGateway) },
		"in a stream": func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", mediaType)
			io.WriteString(w, "first")
			panic(http.ErrAbortHandler)
		},
	} {
		for timeout, want := range map[string]string{"": "14", "99999999H": "14", "soon": "14", "0n": "4"} {
			w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "/", nil)
			r.ProtoMajor, r.Header = 2, http.Header{"Content-Type": {mediaType}, "Grpc-Timeout": {timeout}}
			Refusals(proxy).ServeHTTP(w, r)
			if got := w.Result().Header.Get(statusHeader) + w.Result().Trailer.Get(statusHeader); got != want {
				t.Errorf("%s, with the timeout %q: got status %q, want %s", name, timeout, got, want)
			}
		}
	}
}

func FuzzTimeout(f *testing.F) {
	f.Add("1500m", uint32(1500))
	f.Fuzz(func(t *testing.T, text string, milliseconds uint32) {
		h, elapsed := http.Header{"Grpc-Timeout": {text}}, time.Duration(milliseconds)*time.Millisecond
		if hasExpired(h, elapsed) && !hasExpired(h, elapsed+time.Hour) {
			t.Errorf("%q runs again after %s", text, elapsed)
		}
	})
}
