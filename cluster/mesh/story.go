package mesh

import (
	"time"

	"github.com/erwik/erwik/storage/format"
)

// Story is the way of one commit to this node.
type Story struct {
	HeardFrom  string         // name; "" if it was saved here or found by comparing
	PulledFrom string         // name; "" if it was saved here
	At         Time           // when it became visible here
	Discarded  map[string]int // notices that came too late, by the name of their sender
}

type story struct {
	hash          format.Hash
	heard, pulled *node
	own, byPull   bool
	announcer     format.Hash // of a later commit of its log, if only the notice of that one has told of it
	at, whole     Time        // whole: when all nodes were known to have it
	late          map[*node]int
}

// stories remembers the last MaxStories commits.
type stories struct {
	ring   []*story
	next   int
	newest *story // the last save of this node, until all nodes are known to have it
	byHash map[format.Hash]*story
}

func (s *stories) init() { s.byHash = map[format.Hash]*story{} }

func (s *stories) add(t story) {
	if s.byHash[t.hash] != nil {
		return
	}
	if len(s.ring) < MaxStories {
		s.ring = append(s.ring, &t)
	} else {
		delete(s.byHash, s.ring[s.next].hash)
		s.ring[s.next] = &t
		s.next = (s.next + 1) % MaxStories
	}
	s.byHash[t.hash] = &t
	if t.own {
		s.newest = &t
	}
}

// noteSpread notes when all nodes are known to have the last save of this node.
func (c *Core) noteSpread() {
	s, own := c.stories.newest, c.vector.own
	if s == nil || own == nil {
		return
	}
	if have, of := c.Spread(own.id, own.held); have == of {
		s.whole, c.stories.newest = c.now, nil
	}
}

func (s *stories) discarded(hash format.Hash, from *node) {
	if t := s.byHash[hash]; t != nil {
		if t.late == nil {
			t.late = map[*node]int{}
		}
		t.late[from]++
	}
}

// Story returns the way of a commit, if it is among the last MaxStories.
func (c *Core) Story(hash format.Hash) (Story, bool) {
	t := c.stories.byHash[hash]
	if t == nil {
		return Story{}, false
	}
	s := Story{At: t.at, Discarded: map[string]int{}}
	if t.heard != nil {
		s.HeardFrom = c.nameOf(t.heard)
	}
	if t.pulled != nil {
		s.PulledFrom = c.nameOf(t.pulled)
	}
	for n, count := range t.late {
		s.Discarded[c.nameOf(n)] += count
	}
	return s, true
}

// SpreadTime returns how long it took until all nodes were known to have a save of this node,
// or 0 if that is unknown.
func (c *Core) SpreadTime(hash format.Hash) time.Duration {
	if t := c.stories.byHash[hash]; t != nil && t.whole != 0 {
		return t.whole.Sub(t.at)
	}
	return 0
}
