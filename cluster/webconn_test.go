package cluster

import (
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

func pacedPipe(t *testing.T) (server *webConn, client net.Conn) {
	near, client := net.Pipe()
	t.Cleanup(func() { client.Close() })
	server = &webConn{Conn: near}
	server.paced()
	return server, client
}

func wantCutOff(t *testing.T, server *webConn, after time.Duration) {
	t.Helper()
	begin := time.Now()
	_, err := server.Write([]byte("response"))
	if took := time.Since(begin); !errors.Is(err, os.ErrDeadlineExceeded) || took != after {
		t.Errorf("the write ended after %v with %v, want a timeout after %v", took, err, after)
	}
}

func TestWebClientThatReadsNothingIsCutOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server, _ := pacedPipe(t)
		wantCutOff(t, server, writeProgress)
	})
}

func TestWebClientIsCutOffInItsSecondResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server, client := pacedPipe(t)
		go io.CopyN(io.Discard, client, 5)
		if _, err := server.Write([]byte("first")); err != nil {
			t.Fatal(err)
		}
		server.SetWriteDeadline(time.Time{}) // as net/http does after each response
		wantCutOff(t, server, writeProgress)
	})
}

func TestWebClientThatReadsSlowlyGetsAll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const response = "response"
		server, client := pacedPipe(t)
		go func() {
			server.Write([]byte(response))
			server.Conn.Close()
		}()
		for i := range response {
			time.Sleep(writeProgress - time.Second)
			var got [1]byte
			if _, err := client.Read(got[:]); err != nil || got[0] != response[i] {
				t.Fatalf("byte %d is %q, %v", i, got, err)
			}
		}
	})
}

func TestWebClientIsCutOffByTheHandlersDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server, client := pacedPipe(t)
		go io.CopyN(io.Discard, client, 1)
		time.AfterFunc(time.Second, func() { server.SetWriteDeadline(time.Now()) })
		wantCutOff(t, server, time.Second)
	})
}
