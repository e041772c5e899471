package carried

import (
	"cmp"
	"strings"
	"time"
	"unicode"

	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/clip"
	"github.com/erwik/erwik/storage"
)

// Limits of what is kept about a member. With them, a summary fits into an entry of the replicated map.
const (
	maxCapabilities = 64
	maxCapability   = 32 // bytes
)

// Summary is what the best state says about one member. It is the value of an entry in the replicated map.
type Summary struct {
	Name         string         `json:"name,omitempty"`
	Version      string         `json:"version,omitempty"`
	Capabilities []string       `json:"capabilities,omitempty"`
	Writer       storage.NodeID `json:"writer"`  // of the state
	Written      time.Time      `json:"written"` // by the writer's clock
	// Counter, Arrived and Incarnation are zero if they have passed through release 0.5.0.
	Counter     uint64    `json:"counter,omitempty"`     // of the state
	Arrived     time.Time `json:"arrived,omitzero"`      // by the clock of the stick's reader
	Incarnation uint64    `json:"incarnation,omitempty"` // of the member
	// Order is Written in milliseconds, corrected so that it grows with each state of the writer.
	Order int64 `json:"order"`
	// Near says that the member is the writer, or gets whatever the writer has. Only then its commits are known.
	Near bool `json:"near,omitempty"`
	// Holds is how many of the commits of the stick's reader the writer had.
	Holds        uint64 `json:"holds,omitempty"`
	MissingBytes int64  `json:"missing_bytes,omitempty"`
	// Linked says that the network has led to the member since. If it is silent now, it is down.
	Linked    bool `json:"linked,omitempty"`
	Forgotten bool `json:"forgotten,omitempty"`
}

func (s Summary) sameState(other Summary) bool {
	return s.Writer == other.Writer && s.Written.Equal(other.Written)
}

// replaces reports whether s is better than the summary of another state.
func (s Summary) replaces(old Summary) bool {
	if s.Near != old.Near && s.Writer != old.Writer {
		return s.Near
	}
	return cmp.Or(cmp.Compare(s.Order, old.Order), s.Written.Compare(old.Written), s.Writer.Compare(old.Writer)) > 0
}

// isCoveredBy reports whether s has no later sign of life than a removal names.
func (s Summary) isCoveredBy(r api.Removal) bool {
	hasIncarnations := s.Incarnation != 0 && r.Incarnation != 0
	switch {
	case hasIncarnations && s.Incarnation > r.Incarnation:
		return false
	case hasIncarnations && !s.Near:
		return true
	case s.Writer == r.Writer && s.Counter != 0 && r.Counter != 0:
		return s.Counter <= r.Counter
	}
	return !s.Written.After(r.Written) // both times are of the member's site
}

// cleaned bounds the texts, and makes them safe for a terminal.
func (s Summary) cleaned() Summary {
	s.Name = cleanText(s.Name, events.MaxName)
	s.Version = cleanText(s.Version, events.MaxVersion)
	s.MissingBytes = max(0, s.MissingBytes)
	var words []string
	for _, word := range s.Capabilities {
		valid := word != "" && word == cleanText(word, maxCapability) && !strings.Contains(word, " ")
		if valid && len(words) < maxCapabilities {
			words = append(words, word)
		}
	}
	s.Capabilities = words
	return s
}

func cleanText(text string, limit int) string {
	text = clip.To(text, limit)
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return -1
		}
		return r
	}, text)
}

// Vector has the last sequence of each log.
type Vector = map[storage.LogID]uint64

// Member is a member that a stick has told of.
type Member struct {
	Summary
	vector Vector // nil unless this node has read the state itself
}

// Has reports whether the member is known to hold a commit. id is its own.
func (m Member) Has(id storage.NodeID, log storage.LogID, sequence uint64) bool {
	return log.Node == id || m.Near && (log.Node == m.Writer || m.vector[log] >= sequence)
}

// Describe compares the member with the vector of this node.
func (m Member) Describe(own Vector) *api.Carried {
	c := &api.Carried{Written: m.Written, Arrived: m.Arrived, Known: m.Near}
	if !m.Near {
		return c
	}
	holds, all := m.Holds, common(own, own)
	if m.vector != nil {
		holds = common(own, m.vector)
	}
	c.Lacks, c.MissingBytes = all-min(all, holds), m.MissingBytes
	return c
}

// common counts the commits that both vectors cover.
func common(a, b Vector) (commits uint64) {
	for log, sequence := range a {
		commits += min(sequence, b[log])
	}
	return commits
}
