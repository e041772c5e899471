package blob

import (
	"context"
	"math/rand/v2"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/lib/memnet"
)

// behindLines reaches each store across a line of its own.
type behindLines struct {
	member
	lines map[byte]*memnet.Line
}

func (m behindLines) OpenStream(_ context.Context, node Node, _ string) (net.Conn, error) {
	near, far := m.lines[node[1]].Pipe()
	go m.stores[node[1]].Serve(Node{1, byte(m.self)}, far)
	return near, nil
}

func TestFetchLeavesAThinHolder(t *testing.T) {
	const size, thin, fast = 1_000_000, 50_000, 5_000_000
	for name, c := range map[string]struct {
		first, second int
		secondIsFar   bool
		most          time.Duration
		triesSecond   bool
	}{
		"for a fast one":          {first: thin, second: fast, most: 3 * time.Second, triesSecond: true},
		"not for a thinner one":   {first: thin, second: thin / 2, most: 21 * time.Second, triesSecond: true},
		"not across a line":       {first: thin, second: fast, secondIsFar: true, most: 21 * time.Second},
		"a fast one has no rival": {first: fast, second: fast, most: time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				m := newMesh(t, 3)
				m.far[2] = c.secondIsFar
				for _, s := range m.stores {
					s.cfg.Limit, s.cfg.Free = 2*size, func() int64 { return 2 * size }
				}
				content := make([]byte, size)
				rand.NewChaCha8([32]byte{}).Read(content)
				id := put(t, m.stores[1], string(content))
				put(t, m.stores[2], string(content))
				lines := map[byte]*memnet.Line{1: memnet.NewLine(30*time.Millisecond, c.first), 2: memnet.NewLine(150*time.Millisecond, c.second)}
				m.stores[0].cfg.Mesh = behindLines{member{m, 0}, lines}

				began := time.Now()
				file, err := m.stores[0].Get(t.Context(), id)
				must(t, err)
				defer file.Close()
				if took, tried := time.Since(began), lines[2].Carried() > 0; took > c.most || tried != c.triesSecond {
					t.Errorf("it took %v, and has tried the second holder: %v", took, tried)
				}
			})
		})
	}
}
