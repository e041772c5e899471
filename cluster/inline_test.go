package cluster

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/erwik/erwik/cluster/internal/batch"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// TestInlineCommit: an inline commit becomes what a pull would bring. Damaged ones
// are refused.
func TestInlineCommit(t *testing.T) {
	s := openStore(t, "a")
	var p batch.Packer
	for _, size := range []int{10, 400, 900} {
		c := save(t, s, fmt.Sprintf("P%d.md", size), strings.Repeat("long text ", size/10))
		r, err := s.Record(c.Hash)
		if err != nil {
			t.Fatal(err)
		}
		n := Node{cfg: Config{Store: s}}
		one := storage.Committed{Commit: r.Commit, Content: r.Content, At: storage.LogPlace{Log: c.Log, Sequence: c.Sequence}}
		other := storage.Committed{Commit: r.Commit, Content: r.Content, At: storage.LogPlace{Log: storage.LogID{Nonce: 1}, Sequence: 9}}
		if got := n.inlineContent([]storage.Committed{one, other, one}); got[0] != nil || got[1] == nil || got[2] != nil {
			t.Errorf("%d, %d and %d bytes are inline, though two commits are of one log", len(got[0]), len(got[1]), len(got[2]))
		}
		body := n.inlineContent([]storage.Committed{one})[0]
		if len(body) == 0 || len(body) > mesh.MaxContent {
			t.Fatalf("%d bytes: %d bytes inline", size, len(body))
		}
		whole, err := restoreInline(&p, body, c.Log, c.Hash)
		if err != nil {
			t.Fatal(err)
		}
		if want := append([]byte{batch.CodecRaw}, batch.AppendRecord(nil, r, nil)...); !bytes.Equal(whole, want) {
			t.Errorf("%d bytes: restored %x, want %x", size, whole, want)
		}
	}
	for _, bad := range [][]byte{nil, {200}, {5, batch.CodecRaw, 1, 2}, {0}, {0, 9, 1}, {255, 255, 255, 255, 255, 255, 255, 255, 255, 1, batch.CodecRaw, 1}} {
		if _, err := restoreInline(&p, bad, storage.LogID{}, storage.Hash{}); err == nil {
			t.Errorf("%x is restored", bad)
		}
	}
}

// TestShortSavesTravelInline: a short save needs no request on a fast link.
func TestShortSavesTravelInline(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		a := start(t, "a")
		b := start(t, "b", a.address())
		awaitEqual(t, a, b)
		var last []storage.Hash
		for i := range 20 {
			c := save(t, a.cfg.Store, "Page.md", fmt.Sprintf("%d %s", i, strings.Repeat("the mill ", 300)), last...)
			last = []storage.Hash{c.Hash}
			timing.Eventually(t, "the save on b", func() error {
				_, err := b.cfg.Store.Commit(c.Hash)
				return err
			})
		}
		awaitEqual(t, a, b)
		if pulls := b.Counters().Pulls; pulls > 10 {
			t.Errorf("%d pulls for 20 saves", pulls)
		}
	})
}
