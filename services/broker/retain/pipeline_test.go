package retain

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/internal/lib/memnet"
	"github.com/erwik/erwik/services/broker/journal"
	"github.com/erwik/erwik/storage/format"
)

// distantNeighbor lies behind a line.
type distantNeighbor struct {
	*neighbor
	line *memnet.Line
}

func (n distantNeighbor) Dial(context.Context, format.NodeID, string) (*jsonline.Conn, error) {
	near, far := n.line.Pipe()
	go n.store.ServeCopy(format.NodeID{1}, jsonline.New(far)) // until near closes
	return jsonline.New(near), nil
}

// TestCopyFillsTheLine: a backlog costs no round trip for each batch, and a batch may take as long as its line needs.
func TestCopyFillsTheLine(t *testing.T) {
	const messages, roundTrip = 20, 300 * time.Millisecond
	for _, rate := range []int{6_000_000, 64_000} {
		synctest.Test(t, func(t *testing.T) {
			mesh := distantNeighbor{&neighbor{store: open(t, 2, t.TempDir(), nil)}, memnet.NewLine(roundTrip, rate)}
			s := open(t, 1, t.TempDir(), mesh)
			for range messages {
				entry := journal.Entry{Time: time.Now(), Subject: "a", Data: make([]byte, 150_000)}
				if _, err := s.Keep(Rule{"a", journal.Limits{Age: time.Hour, Bytes: 64 << 20}}, entry); err != nil {
					t.Fatal(err)
				}
			}
			began := time.Now()
			err := s.CopyAll(t.Context())
			idle := time.Since(began) - time.Duration(mesh.line.Carried())*time.Second/time.Duration(rate)
			if copied, _ := mesh.store.Usage("a"); err != nil || copied != messages || idle > 3*roundTrip {
				t.Errorf("at %d B/s: %d copied, and the line was idle for %v: %v", rate, copied, idle, err)
			}
		})
	}
}
