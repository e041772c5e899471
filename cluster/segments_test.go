package cluster

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"time"
)

func socketPair(t *testing.T) (near, far net.Conn) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	if near, err = net.Dial("tcp", listener.Addr().String()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { near.Close() })
	if far, err = listener.Accept(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { far.Close() })
	return near, far
}

func TestSegmentsKeepTheBytes(t *testing.T) {
	near, far := socketPair(t)
	segments := segmentsOf(near)
	var want []byte
	for _, size := range []int{0, 1, shortSegment, shortSegment + 1, shortStart, 10} {
		b := make([]byte, size)
		rand.Read(b)
		if n, err := segments.write(near, b); n != size || err != nil {
			t.Fatalf("wrote %d of %d bytes: %v", n, size, err)
		}
		want = append(want, b...)
	}
	near.Close()
	if got, err := io.ReadAll(far); err != nil || !bytes.Equal(got, want) {
		t.Errorf("read %d bytes that differ from the %d written: %v", len(got), len(want), err)
	}
}

func TestSegmentsObeyTheSocket(t *testing.T) {
	near, _ := socketPair(t)
	segments := segmentsOf(near)
	near.SetWriteDeadline(time.Unix(1, 0))
	if _, err := segments.write(near, []byte("late")); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("after the deadline: %v", err)
	}
	near.Close()
	if _, err := segments.write(near, []byte("closed")); !errors.Is(err, net.ErrClosed) {
		t.Errorf("after Close: %v", err)
	}
}
