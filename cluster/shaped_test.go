package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// shaped counts the bytes between nodes, and limits the speed of each connection.
type shaped struct {
	mu    sync.Mutex
	rate  int
	bytes map[string]int // by the dialled address and the dialer
	conns map[string][]net.Conn
}

func newShaped(rate int) *shaped {
	return &shaped{rate: rate, bytes: map[string]int{}, conns: map[string][]net.Conn{}}
}

func (s *shaped) dial(name string) func(ctx context.Context, address string) (net.Conn, error) {
	return func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := dialLoopback(ctx, address)
		if err != nil {
			return nil, err
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		key := name + " " + address
		s.conns[key] = append(s.conns[key], conn)
		return &shapedConn{Conn: conn, of: s, key: key}, nil
	}
}

type shapedConn struct {
	net.Conn
	of  *shaped
	key string
}

func (c *shapedConn) passed(n int) {
	c.of.mu.Lock()
	c.of.bytes[c.key] += n
	rate := c.of.rate
	c.of.mu.Unlock()
	if rate > 0 {
		timing.Pause(time.Duration(n) * time.Second / time.Duration(rate))
	}
}

func (c *shapedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b[:min(len(b), 16<<10)])
	c.passed(n)
	return n, err
}

func (c *shapedConn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	c.passed(n)
	return n, err
}

// bigLog saves enough pages for a pull with several sources.
func bigLog(t *testing.T, s *storage.Store, commits int) {
	t.Helper()
	words := rand.New(rand.NewPCG(1, 2))
	for at := 0; at < commits; {
		var drafts []storage.Draft
		for range min(256, commits-at) {
			text := fmt.Sprintf("page %d\n", at)
			for range 20 {
				text += fmt.Sprintf("word%d ", words.IntN(1<<20))
			}
			drafts = append(drafts, storage.Draft{Kind: storage.KindPage, Path: fmt.Sprintf("Page%d.md", at),
				Content: []byte(text), Author: storage.Ident{Name: "Ann"}})
			at++
		}
		if _, err := s.Save(t.Context(), drafts...); err != nil {
			t.Fatal(err)
		}
	}
}
