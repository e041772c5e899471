package retain

import (
	"slices"

	"github.com/erwik/erwik/services/broker/journal"
	"github.com/erwik/erwik/storage/format"
)

// Own is a journal of messages that this node has received, or that it answers for because their node is gone.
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

// Orphans returns this node's copies of the origins of nodes that are no members, the oldest first.
func (s *Store) Orphans(members []format.NodeID) (all []Own) {
	for _, h := range s.all() {
		if h.Node != s.cfg.Self && !slices.Contains(members, h.Node) {
			all = append(all, Own{h.ID, h.Pattern, h.Journal})
		}
	}
	return all
}

// Changed returns a channel that is closed when further messages have been kept.
func (s *Store) Changed() <-chan struct{} { return *s.changed.Load() }
