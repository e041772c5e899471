package memnet

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func want(t *testing.T, what string, got, wanted error) {
	t.Helper()
	if !errors.Is(got, wanted) {
		t.Fatalf("%s: got %v, want %v", what, got, wanted)
	}
}

func pair(t *testing.T) (near, far net.Conn) {
	t.Helper()
	var network Network
	l, err := network.Listen("127.0.0.1:0")
	want(t, "listen", err, nil)
	near, err = network.Dial(t.Context(), l.Addr().String())
	want(t, "dial", err, nil)
	far, err = l.Accept()
	want(t, "accept", err, nil)
	return near, far
}

func TestAddresses(t *testing.T) {
	near, far := pair(t)
	local, remote := near.LocalAddr().(*net.TCPAddr), near.RemoteAddr().(*net.TCPAddr)
	if local.Port == remote.Port || local.String() != far.RemoteAddr().String() || remote.String() != far.LocalAddr().String() {
		t.Errorf("%v to %v is seen as %v to %v", local, remote, far.RemoteAddr(), far.LocalAddr())
	}
}

func TestListener(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const address = "127.0.0.1:80"
		var network Network
		l, err := network.Listen(address)
		want(t, "listen", err, nil)
		_, err = network.Listen(address)
		want(t, "listen twice", err, syscall.EADDRINUSE)

		ended, cancel := context.WithCancel(t.Context())
		cancel()
		_, err = network.Dial(ended, address)
		want(t, "a cancelled dial", err, context.Canceled)

		unaccepted, err := network.Dial(t.Context(), address)
		want(t, "dial", err, nil)
		l.Close()
		_, err = unaccepted.Read(make([]byte, 1))
		want(t, "read from a closed listener", err, io.EOF)
		_, err = network.Dial(t.Context(), address)
		want(t, "dial a closed listener", err, syscall.ECONNREFUSED)

		l, err = network.Listen(address)
		want(t, "listen again", err, nil)
		time.AfterFunc(time.Hour, func() { l.Close() })
		_, err = l.Accept()
		want(t, "accept", err, net.ErrClosed)
	})
}

func TestClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := pair(t)
		io.WriteString(near, "last words")
		time.AfterFunc(time.Hour, func() { near.Close() })
		_, err := near.Read(make([]byte, 1))
		want(t, "a read that waits", err, net.ErrClosed)
		if text, err := io.ReadAll(far); string(text) != "last words" || err != nil {
			t.Errorf("got %q, %v", text, err)
		}
		_, err = io.WriteString(near, "a")
		want(t, "write at the closed end", err, net.ErrClosed)
		_, err = io.WriteString(far, "a")
		want(t, "first write to it", err, nil)
		_, err = io.WriteString(far, "a")
		want(t, "second write to it", err, syscall.EPIPE)
	})
}

func TestDeadlineMovesDuringARead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, _ := pair(t)
		began := time.Now()
		near.SetDeadline(began.Add(time.Minute))
		time.AfterFunc(time.Second, func() { near.SetDeadline(began.Add(time.Hour)) })
		_, err := near.Read(make([]byte, 1))
		if !os.IsTimeout(err) || time.Since(began) != time.Hour {
			t.Errorf("%v after %v", err, time.Since(began))
		}
	})
}

func TestFullWindowBlocksTheWriter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := pair(t)
		near.SetDeadline(time.Now().Add(time.Minute))
		_, err := near.Write(make([]byte, window))
		want(t, "fill the window", err, nil)
		_, err = io.WriteString(near, "a")
		want(t, "write more", err, os.ErrDeadlineExceeded)

		near.SetDeadline(time.Time{})
		time.AfterFunc(time.Hour, func() { far.Read(make([]byte, 1)) })
		_, err = io.WriteString(near, "a")
		want(t, "write after a read", err, nil)
	})
}

func TestNothingPooledCrossesABubble(t *testing.T) {
	var pool sync.Pool
	pool.Put(new(int))
	Bubble(t, func(t *testing.T) {
		if pool.Get() != nil {
			t.Error("a value has entered the bubble")
		}
		pool.Put(new(int))
	})
	if pool.Get() != nil {
		t.Error("a value has left the bubble")
	}
}
