package cluster

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster/internal/batch"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// TestDeltasDoNotFillTheMemory: the texts of a chunk are stored in several steps.
func TestDeltasDoNotFillTheMemory(t *testing.T) {
	s := openStore(t, "source")
	body := bytes.Repeat([]byte("x"), storage.MaxContent-10)
	first := save(t, s, "Large.md", string(body))
	save(t, s, "Large.md", string(body)+"y", first.Hash)
	chunk := []byte{batch.CodecRaw}
	base := func(storage.Hash) ([]byte, bool) { return body, true }
	err := s.Range([]storage.Span{{Log: first.Log, After: 1}}, func(r storage.Record) bool {
		for range 200 {
			chunk = batch.AppendRecord(chunk, r, base)
		}
		return true
	})
	if err != nil {
		t.Fatal(err)
	}
	n := start(t, "n")
	if err := n.cfg.Store.Admit(t.Context(), s.Node(), "source"); err != nil {
		t.Fatal(err)
	}
	err = s.Range([]storage.Span{{Log: first.Log, UpTo: 1}}, func(r storage.Record) bool {
		_, err := n.cfg.Store.Receive(t.Context(), []storage.Record{r})
		return err == nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := n.pulls.StoreFrame(t.Context(), s.Node(), chunk); err != nil {
		t.Errorf("200 copies of one edit, %d bytes: %v", len(chunk), err)
	}
	if got := n.cfg.Store.Stats().Commits; got != 2 {
		t.Errorf("%d commits", got)
	}
}

// TestEndedPullsAreForgotten: the node's context keeps no reference to a finished
// pull.
func TestEndedPullsAreForgotten(t *testing.T) {
	n := start(t, "n")
	ctx := n.pulls.begin(7)
	n.pulls.Cancel(7)
	if ctx.Err() == nil {
		t.Error("the context of a pull that has ended lives on")
	}
}

// TestJoinsUnderWayAreBounded: unknown nodes cannot start more than maxJoins joins.
func TestJoinsUnderWayAreBounded(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		a, b := start(t, "a"), start(t, "b")
		for range maxJoins + 1 {
			conn, err := b.dialTLS(t.Context(), a.address(), protoJoin, a.self)
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			conn.Write([]byte{0, 15, 0, 0})
		}
		timing.Eventually(t, "one too many is closed", func() error {
			if a.Dropped()["join_flood"] == 0 {
				return fmt.Errorf("counted: %v", a.Dropped())
			}
			return nil
		})
	})
}

// TestTokensMadeAtOnceAreAllKept: concurrent calls lose no token.
func TestTokensMadeAtOnceAreAllKept(t *testing.T) {
	dir, now := t.TempDir(), time.Now()
	var wg sync.WaitGroup
	for range 20 {
		wg.Go(func() {
			if _, err := IssueToken(dir, storage.NodeID{1}, time.Hour, 1, now); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	if all, err := readTokens(dir); err != nil || len(all) != 20 {
		t.Errorf("%d tokens, %v", len(all), err)
	}
}

// TestSlowDialLeavesANewLinkAlone: a late dial does not replace a link that the other
// end has opened. Otherwise two slow nodes would replace each other's links forever.
func TestSlowDialLeavesANewLinkAlone(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		var slow atomic.Bool
		dialing := make(chan struct{}, 64)
		held := func(goOn <-chan struct{}) func(*Config) {
			return func(c *Config) {
				c.Dial = func(ctx context.Context, address string) (net.Conn, error) {
					if !slow.Load() {
						return dialLoopback(ctx, address)
					}
					dialing <- struct{}{}
					select {
					case <-goOn:
						return dialLoopback(ctx, address)
					case <-ctx.Done():
						return nil, ctx.Err()
					}
				}
			}
		}
		aGoesOn, bGoesOn := make(chan struct{}), make(chan struct{})
		a := startWith(t, "a", held(aGoesOn))
		b := startWith(t, "b", func(c *Config) {
			held(bGoesOn)(c)
			c.Join = []string{a.address()}
		})
		id := b.cfg.Store.Node()
		is := func(up bool) func() error {
			return func() error {
				if _, is := a.hub.UpSince(id); is != up {
					return fmt.Errorf("the link is up: %t", is)
				}
				return nil
			}
		}
		timing.Eventually(t, "a link", is(true))
		slow.Store(true)
		timing.Eventually(t, "no link", func() error { // an earlier dial may have opened another link; then both dials wait
			b.hub.Drop(a.cfg.Store.Node(), "the test drops it")
			return is(false)()
		})
		done := make(chan struct{})
		go func() {
			defer close(done)
			a.dialLink(t.Context(), mesh.Dial{Node: id, Addresses: []string{b.address()}}, func(input) {})
		}()
		<-dialing
		close(bGoesOn)
		timing.Eventually(t, "a link, made by b", is(true))
		made, _ := a.hub.UpSince(id)
		close(aGoesOn)
		<-done
		if at, up := a.hub.UpSince(id); !up || at != made {
			t.Errorf("the link was made at %s, now at %s (%t)", made, at, up)
		}
	})
}
