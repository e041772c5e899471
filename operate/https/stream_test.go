package https

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

// pipeListener accepts connections in memory, on which a simulated clock works.
type pipeListener chan net.Conn

func (l pipeListener) Accept() (net.Conn, error) {
	if conn, open := <-l; open {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (l pipeListener) Close() error   { close(l); return nil }
func (l pipeListener) Addr() net.Addr { return &net.TCPAddr{} }

// post sends one request to handler over HTTP/2.
func post(t *testing.T, body io.Reader, handler http.HandlerFunc) *http.Response {
	var protocols http.Protocols
	protocols.SetUnencryptedHTTP2(true)
	listener, server := make(pipeListener), &http.Server{Handler: PaceStreams(handler), Protocols: &protocols}
	go server.Serve(listener)
	t.Cleanup(func() { server.Close() })
	dial := func(context.Context, string, string) (net.Conn, error) {
		near, far := net.Pipe()
		listener <- far
		return near, nil
	}
	client := http.Client{Transport: &http.Transport{Protocols: &protocols, DialContext: dial}}
	response, err := client.Post("http://wiki.test", "text/plain", body)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { response.Body.Close() })
	return response
}

func TestIdleStreamOutlivesItsDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var control *http.ResponseController
		response := post(t, nil, func(w http.ResponseWriter, _ *http.Request) {
			control = http.NewResponseController(w)
			for range 2 {
				control.SetWriteDeadline(time.Now().Add(time.Second))
				io.WriteString(w, "event ")
				control.Flush()
				<-time.After(time.Hour)
			}
		})
		if got, err := io.ReadAll(response.Body); string(got) != "event event " || err != nil {
			t.Errorf("got %q, %v", got, err)
		}
		synctest.Wait()
		if err := control.SetWriteDeadline(time.Now()); err != nil {
			t.Errorf("a deadline after the response: %v", err)
		}
	})
}

func TestStalledStreamEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		silent, _ := io.Pipe()
		began, failures := time.Now(), make(chan error, 2)
		post(t, silent, func(w http.ResponseWriter, r *http.Request) {
			http.NewResponseController(w).SetReadDeadline(time.Now().Add(time.Second))
			_, err := io.ReadAll(r.Body)
			failures <- err
			_, err = w.Write(make([]byte, 8<<20)) // more than the client's window
			failures <- err
		})
		if err := <-failures; !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("read: %v", err)
		}
		if err := <-failures; err == nil || time.Since(began) != time.Second+stallTime {
			t.Errorf("write: %v after %s", err, time.Since(began))
		}
	})
}
