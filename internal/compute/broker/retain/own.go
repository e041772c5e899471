package retain

import "github.com/erwik/erwik/internal/compute/broker/journal"

// Own is a journal of messages that this node has received.
type Own struct {
	ID, Pattern string
	*journal.Journal
}

// Own returns this node's origins, the oldest first.
func (s *Store) Own() (all []Own) {
	for _, h := range s.all() {
		if h.Node == s.cfg.Self {
			all = append(all, Own{h.ID, h.Pattern, h.Journal})
		}
	}
	return all
}

// Changed returns a channel that is closed when further messages have been kept.
func (s *Store) Changed() <-chan struct{} { return *s.changed.Load() }
