package pipe

import (
	"bytes"
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"time"
)

// TestSlowReader: a stream that nobody reads delays no other one, and later delivers everything.
func TestSlowReader(t *testing.T) {
	content := bytes.Repeat([]byte("0123456789"), 1<<20)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	near, far := net.Pipe()
	defer near.Close()
	host := NewSession(near, false)
	go host.Serve(near, nil)
	go host.Forward(listener, 80)
	go NewSession(far, true).Serve(far, func(uint16) (net.Conn, error) {
		client, server := net.Pipe()
		go func() { server.Write(content); server.Close() }()
		return client, nil
	})
	var conns [2]net.Conn
	for i := range conns {
		if conns[i], err = net.Dial("tcp", listener.Addr().String()); err != nil {
			t.Fatal(err)
		}
		defer conns[i].Close()
		conns[i].SetDeadline(time.Now().Add(time.Minute))
	}
	for _, conn := range slices.Backward(conns[:]) {
		if got, err := io.ReadAll(conn); !bytes.Equal(got, content) || err != nil {
			t.Errorf("got %d of %d bytes, %v", len(got), len(content), err)
		}
	}
}

func FuzzServe(f *testing.F) {
	open, data, end := "\x00\x00\x00\x00\x01\x00\x50", "\x01\x00\x00\x00\x01\x00\x01x", "\x03\x00\x00\x00\x01\x00\x00"
	for _, seed := range []string{open + data + end + end + data, open + open, open + strings.Repeat(data, 2*window)} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, frames string) {
		s := NewSession(io.Discard, false)
		err := s.Serve(strings.NewReader(frames), func(uint16) (net.Conn, error) { return nil, errors.ErrUnsupported })
		if err == nil || len(s.streams) > 0 {
			t.Errorf("ended with %v and %d streams", err, len(s.streams))
		}
	})
}
