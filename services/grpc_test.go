package services

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/lib/h2c"
	"github.com/erwik/erwik/internal/lib/task"
)

// grpcStatus makes a call with a timeout in gRPC's form, or "" for none.
func (n *testNode) grpcStatus(timeout string) string {
	n.t.Helper()
	w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "/shop.Stock/Get", strings.NewReader("a"))
	r.ProtoMajor, r.ContentLength, r.RemoteAddr = 2, -1, "127.0.0.1:1"
	r.Header = http.Header{"Content-Type": {"application/grpc"}, "Grpc-Timeout": {timeout}}
	n.Call(w, r, "echo", "", true)
	if w.Code != http.StatusOK {
		n.t.Errorf("the HTTP status is %d, want 200", w.Code)
	}
	return w.Header().Get("Grpc-Status")
}

func TestOnlyUnavailableCountsAgainstAGRPCInstance(t *testing.T) {
	t.Parallel()
	for status, wantBarred := range map[string]bool{"14": true, "13": false, "5": false} {
		m := newMesh()
		caller, host := m.node(t, "a"), m.node(t, "b")
		for id, status := range map[string]string{"bad": status, "good": "0"} {
			host.grpcProgram(t, id, steadyCheck, func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Grpc-Status", status) })
		}
		caller.await("bad=passing", "good=passing")
		failed := 0
		for range 40 {
			if caller.grpcStatus("") != "0" {
				failed++
			}
		}
		if barred := failed <= badCalls+1; barred != wantBarred {
			t.Errorf("with status %s, %d of 40 calls failed; want the instance barred: %v", status, failed, wantBarred)
		}
	}
}

func TestGRPCDeadlineReplacesTheMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMeshInMemory()
		caller, host := m.node(t, "a"), m.node(t, "b")
		listener, err := m.listen()
		if err != nil {
			t.Fatal(err)
		}
		watch := &http.Server{Protocols: h2c.ServerProtocols(), Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			io.Copy(io.Discard, r.Body)
			task.Sleep(r.Context(), 3*time.Minute)
			w.Header().Set("Content-Type", "application/grpc")
			w.Header().Set("Grpc-Status", "0")
		})}
		go watch.Serve(listener)
		defer watch.Close()
		host.register("one", listener.Addr().String(), steadyCheck+`,"protocol":"h2c"`)
		for _, n := range []*testNode{caller, host} {
			n.await("one=passing")
			for timeout, want := range map[string]string{"5M": "0 after 3m0s", "2M": "4 after 2m0s", "": "14 after 1m0s"} {
				begun := time.Now()
				status := n.grpcStatus(timeout)
				if got := status + " after " + time.Since(begun).Round(time.Second).String(); got != want {
					t.Errorf("at %s, with the timeout %q: got status %s, want %s", n.name, timeout, got, want)
				}
			}
		}
	})
}
