package broker

import (
	"sync"
	"sync/atomic"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/lib/budget"
)

const (
	maxMailbox      = 16 << 20         // bytes that wait for one subscriber or flow
	maxBuffered     = budget.Mailboxes // for all subscribers, for all flows, and for the disk
	messageOverhead = 160
)

// mailbox is a queue of messages with a limit of its own, and one that it shares with others.
type mailbox struct {
	limit  int64
	shared *atomic.Int64
	ready  chan struct{} // receives after a put

	mu       sync.Mutex
	messages []*nats.Msg
	size     int64
	taken    int64 // of the last batch, which its receiver still holds
}

func newMailbox(limit int64, shared *atomic.Int64) *mailbox {
	return &mailbox{limit: limit, shared: shared, ready: make(chan struct{}, 1)}
}

// put reports whether there was room. When all are full, those that hold more than their share have none.
func (b *mailbox) put(m *nats.Msg) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	size := int64(m.Size() + messageOverhead)
	if b.size+size > b.limit || b.shared.Load() > maxBuffered && b.size > maxBuffered/maxSubscriptions {
		return false
	}
	b.messages, b.size = append(b.messages, m), b.size+size
	b.shared.Add(size)
	select {
	case b.ready <- struct{}{}:
	default:
	}
	return true
}

// take empties the mailbox. The messages count towards the shared limit until done.
func (b *mailbox) take() (batch []*nats.Msg) {
	b.mu.Lock()
	defer b.mu.Unlock()
	batch, b.messages, b.taken, b.size = b.messages, nil, b.taken+b.size, 0
	return batch
}

func (b *mailbox) done() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.shared.Add(-b.taken)
	b.taken = 0
}

// close refuses further messages, and returns the remaining ones.
func (b *mailbox) close() []*nats.Msg {
	b.mu.Lock()
	b.limit = 0
	b.mu.Unlock()
	defer b.done()
	return b.take()
}
