package link

import (
	"errors"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/storage/format"
)

// Subjects of signals, before the dialer's token.
const (
	signalToAcceptor = "s."
	signalToDialer   = "d."
)

// SignalHandler is a Handler that also receives signals: short messages about the connections
// between two neighbors, which travel beside the frames and in no order with them.
type SignalHandler interface {
	// Signal must not block. It owns the slice.
	Signal(peer format.NodeID, message []byte)
}

// Info describes a link.
type Info struct {
	Accepted  bool          // the neighbor dialed this node
	Signals   bool          // the neighbor reads signals; older releases do not
	Handshake time.Duration // how long the NATS handshake took
}

// Info describes the link to peer, and reports whether there is one. A dialer learns one round
// trip after Up that its neighbor reads no signals.
func (h *Hub) Info(peer format.NodeID) (Info, bool) {
	l := h.link(peer)
	if l == nil {
		return Info{}, false
	}
	info := Info{Accepted: l.accepted, Signals: !l.signalsRefused.Load(), Handshake: l.took}
	if l.accepted {
		info.Signals = serverOf(h).GlobalAccount().SubscriptionInterest(signalToDialer + token(peer))
	}
	return info, true
}

// Signal queues a signal for peer without waiting. It is lost if the link fails. The caller must
// not change the message afterwards.
func (h *Hub) Signal(peer format.NodeID, message []byte) error {
	l := h.link(peer)
	if l == nil {
		return ErrClosed
	}
	select {
	case l.signals <- message:
		return nil
	default:
		return errors.New("link: too many queued signals")
	}
}

// link returns the working link to peer, or nil. A failed link stays in h.links until it is closed.
func (h *Hub) link(peer format.NodeID) *Link {
	h.mu.Lock()
	defer h.mu.Unlock()
	if l := h.links[peer]; l != nil && l.working() {
		return l
	}
	return nil
}

// signalFromDialer receives the signals of accepted links.
func (h *Hub) signalFromDialer(m *nats.Msg) {
	h.mu.Lock()
	peer, known := h.tokens[m.Subject[len(signalToAcceptor):]]
	h.mu.Unlock()
	if known {
		h.deliverSignal(peer, m.Data)
	}
}

func (h *Hub) deliverSignal(peer format.NodeID, message []byte) {
	if handler, ok := h.handler.(SignalHandler); ok {
		handler.Signal(peer, message)
	}
}
