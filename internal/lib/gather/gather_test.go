package gather_test

import (
	"bytes"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/erwik/erwik/internal/lib/gather"
)

type listener struct {
	net.Listener
	writes *atomic.Int64
}

func (l listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return &conn{Conn: c, writes: l.writes}, err
}

// conn counts its system calls.
type conn struct {
	net.Conn
	gather gather.Writer
	writes *atomic.Int64
}

func (c *conn) Gatherer() *gather.Writer { return &c.gather }

func (c *conn) Write(b []byte) (int, error) {
	return c.gather.Write(b, func(b []byte) (int, error) {
		c.writes.Add(1)
		return c.Conn.Write(b)
	})
}

func bodyOf(size int) []byte { return bytes.Repeat([]byte("0123456"), size)[:size] }

// serve responds with as many bytes as the path says. With a query, it flushes them and stays.
func serve(w http.ResponseWriter, r *http.Request) {
	size, _ := strconv.Atoi(r.URL.Path[1:])
	if r.URL.RawQuery == "" {
		w.Header().Set("Content-Length", strconv.Itoa(size))
	}
	_, _ = gather.Body(r.Context(), bodyOf(size), w.Write) // the client checks the result
	if r.URL.RawQuery != "" {
		_ = http.NewResponseController(w).Flush()
		<-r.Context().Done()
	}
}

// TestEveryByteArrives has sizes around the buffers of net/http and TLS. A byte that stayed behind would block it.
func TestEveryByteArrives(t *testing.T) {
	for _, secure := range []bool{false, true} {
		var writes atomic.Int64
		server := httptest.NewUnstartedServer(http.HandlerFunc(serve))
		server.Listener = listener{server.Listener, &writes}
		server.Config.ConnContext = gather.ConnContext
		if secure {
			server.StartTLS()
		} else {
			server.Start()
		}
		defer server.Close()
		for _, query := range []string{"", "?stream"} {
			for _, size := range []int{1, 4000, 4096, 4097, 4130, 6000, 8192, 16384, 18000, 65536, 65537, 300_000} {
				writes.Store(0)
				response, err := server.Client().Get(server.URL + "/" + strconv.Itoa(size) + query)
				if err != nil {
					t.Fatal(err)
				}
				got := make([]byte, size)
				_, err = io.ReadFull(response.Body, got)
				response.Body.Close()
				if err != nil || !bytes.Equal(got, bodyOf(size)) {
					t.Fatalf("TLS %v, %d bytes%s: the body differs, %v", secure, size, query, err)
				}
				if n := writes.Load(); !secure && query == "" && size > 4096 && size <= 65536 && n != 1 {
					t.Errorf("%d bytes take %d writes", size, n)
				}
			}
		}
	}
}
