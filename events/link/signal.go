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

// Info describes a link.
type Info struct {
	Accepted  bool          // the neighbor dialed this node
	Handshake time.Duration // how long the NATS handshake took
}

// Info describes the link to peer, and reports whether there is one.
func (h *Hub) Info(peer format.NodeID) (Info, bool) {
	l := h.link(peer)
	if l == nil {
		return Info{}, false
	}
	return Info{Accepted: l.accepted, Handshake: l.took}, true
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
		h.handler.Signal(peer, m.Data)
	}
}
