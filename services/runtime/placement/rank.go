package placement

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
)

// Rank orders hosts for a service, the best first, and alike on all nodes, whatever the load:
// by preferred labels, host cost, reputation, and last by rendezvous hash.
func Rank(s Service, hosts []Host) []Host {
	return slices.SortedFunc(slices.Values(hosts), func(a, b Host) int {
		return cmp.Or(
			cmp.Compare(len(s.preferred(b)), len(s.preferred(a))),
			cmp.Compare(a.Cost, b.Cost),
			cmp.Compare(b.Reputation, a.Reputation),
			bytes.Compare(s.hash(a), s.hash(b)),
		)
	})
}

func (s Service) hash(h Host) []byte {
	sum := sha256.Sum256([]byte(s.Name + "/" + h.ID))
	return sum[:]
}

// Prefers reports whether a host has all labels that the service prefers.
func (s Service) Prefers(h Host) bool { return len(s.preferred(h)) == len(s.Prefer) }

// preferred returns the labels of a host that the service prefers.
func (s Service) preferred(h Host) (labels []string) {
	for key, value := range s.Prefer {
		if got, found := h.Labels[key]; found && got == value {
			labels = append(labels, key+"="+value)
		}
	}
	slices.Sort(labels)
	return labels
}

// Explain says where a host stands in a ranking.
func Explain(s Service, ranked []Host, id string) string {
	at := indexOf(ranked, id)
	if at < 0 {
		return "not ranked"
	}
	text := fmt.Sprintf("host ranks %d of %d", at+1, len(ranked))
	if labels := s.preferred(ranked[at]); len(labels) > 0 {
		text += ", preferred for " + strings.Join(labels, " ")
	}
	if cost := ranked[at].Cost; cost != 0 {
		text += fmt.Sprintf(", costs %d", cost)
	}
	return text
}

func indexOf(hosts []Host, id string) int {
	return slices.IndexFunc(hosts, func(h Host) bool { return h.ID == id })
}
