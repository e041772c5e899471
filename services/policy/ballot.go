package policy

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/erwik/erwik/storage"
)

// proposal is named by the hash of its JSON, so its fields can never change.
type proposal struct {
	Page        string           `json:"page"`
	Revision    string           `json:"revision"`
	Script      string           `json:"script"`
	Predecessor string           `json:"predecessor,omitempty"`
	Founders    []storage.NodeID `json:"founders,omitempty"` // without a predecessor: all members at the time
	Electorate  []storage.NodeID `json:"electorate"`
}

func (p proposal) hash() string {
	text, _ := json.Marshal(p) // cannot fail for these fields
	return fmt.Sprintf("%x", sha256.Sum256(text))
}

// ballot is the record of a proposal. Approvals are signatures, so it does not matter who has written it.
type ballot struct {
	proposal
	Approvals map[storage.NodeID][]byte `json:"approvals"`

	id string
}

func approvalOf(id string) []byte { return []byte("erwik policy approval 1\x00" + id) }

// approvers returns those of the nodes that have approved.
func (b *ballot) approvers(nodes []storage.NodeID) []storage.NodeID {
	return slices.DeleteFunc(slices.Clone(nodes), func(node storage.NodeID) bool { return b.Approvals[node] == nil })
}

// ballots are keyed by ID.
type ballots map[string]*ballot

// add merges the valid approvals of a ballot.
func (all ballots) add(b ballot) {
	id := b.hash()
	if all[id] == nil {
		all[id] = &ballot{b.proposal, map[storage.NodeID][]byte{}, id}
	}
	for node, signature := range b.Approvals {
		if all[id].Approvals[node] == nil && ed25519.Verify(node[:], approvalOf(id), signature) {
			all[id].Approvals[node] = signature
		}
	}
}

// voters returns who decides on a ballot whose predecessor is known, and how many of them must approve.
func (all ballots) voters(b *ballot) (nodes []storage.NodeID, needed int) {
	if b.Predecessor == "" {
		return b.Founders, max(1, len(b.Founders))
	}
	nodes = all[b.Predecessor].Electorate
	return nodes, len(nodes)/2 + 1
}

// successors returns the proposals to follow one, the lowest hash first.
func (all ballots) successors(id string) (found []*ballot) {
	for _, key := range slices.Sorted(maps.Keys(all)) {
		if all[key].Predecessor == id {
			found = append(found, all[key])
		}
	}
	return found
}

func (all ballots) passed(predecessor string) []*ballot {
	return slices.DeleteFunc(all.successors(predecessor), func(b *ballot) bool {
		nodes, needed := all.voters(b)
		return len(b.approvers(nodes)) < needed
	})
}

// roots returns the first policies that a node accepts. A proposal could leave members out of its founders, so a
// node stays with founders that it has approved itself. One that joined later follows at least half of all members.
func (all ballots) roots(self storage.NodeID, members []storage.NodeID) []*ballot {
	passed := all.passed("")
	if at := slices.IndexFunc(passed, func(b *ballot) bool { return b.Approvals[self] != nil }); at >= 0 {
		founders := passed[at].Founders
		return slices.DeleteFunc(passed, func(b *ballot) bool { return !slices.Equal(b.Founders, founders) })
	}
	return slices.DeleteFunc(passed, func(b *ballot) bool { return 2*len(b.approvers(members)) < len(members) })
}

// chain returns the adopted policies, the first one first.
func (all ballots) chain(self storage.NodeID, members []storage.NodeID) (chain []*ballot) {
	for next := all.roots(self, members); len(next) > 0; next = all.passed(next[0].id) {
		chain = append(chain, next[0])
	}
	return chain
}
