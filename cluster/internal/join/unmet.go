package join

import (
	"slices"
	"strings"
	"sync"

	"github.com/erwik/erwik/storage"
)

// Empty nodes that wait for a join may found a mesh with one another, although the wiki that they were
// meant to join is only down. They remember the addresses of Config.Join that they have not met since.

// unmetState, followed by an address, names the stored note that it was not met.
const unmetState = "unmet/"

// addressNotes holds what became of the addresses of Config.Join.
type addressNotes struct {
	mu    sync.Mutex
	met   []string // led to this node or to a member, in this run
	unmet []string
	// answered led only to nodes without a wiki; see surveying.
	answered []string
	// occupants holds the node that each address led to last, also in earlier runs.
	occupants map[string]storage.NodeID
}

func (j *Joiner) readUnmet() error {
	kept, err := j.cfg.Store.ReadState(unmetState)
	for _, s := range kept {
		address := strings.TrimPrefix(s.Name, unmetState)
		if slices.Contains(j.cfg.Join, address) {
			j.addresses.unmet = append(j.addresses.unmet, address)
		}
	}
	return err
}

// awaitsWiki reports whether this node is empty, and waits for its first join.
func (j *Joiner) awaitsWiki() bool { return !j.isReady() && j.cfg.Store.Stats().Commits == 0 }

// seeksWiki reports whether the wiki that this node was told to join may still be elsewhere.
func (j *Joiner) seeksWiki() bool { return j.awaitsWiki() || len(j.Unmet()) > 0 }

// noteFounding takes the message of the other side of a join, before that join makes this node ready.
func (j *Joiner) noteFounding(theirs Message) {
	if !theirs.Seeking || !j.awaitsWiki() {
		return
	}
	m := &j.addresses
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, address := range j.cfg.Join {
		if !slices.Contains(m.met, address) && !slices.Contains(m.unmet, address) {
			m.unmet = append(m.unmet, address)
			j.storeUnmet(address, []byte{1})
		}
	}
}

// meet notes that an address of Config.Join leads to this node or to a member.
func (j *Joiner) meet(address string) {
	m := &j.addresses
	m.mu.Lock()
	defer m.mu.Unlock()
	if !slices.Contains(m.met, address) {
		m.met = append(m.met, address)
	}
	if i := slices.Index(m.unmet, address); i >= 0 {
		m.unmet = slices.Delete(m.unmet, i, i+1)
		j.storeUnmet(address, nil)
	}
}

func (j *Joiner) storeUnmet(address string, value []byte) {
	if err := j.cfg.Store.PutState(storage.State{Name: unmetState + address, Value: value}); err != nil {
		j.cfg.Logger.Warn("store whether a peer has answered", "address", address, "err", err)
	}
}

// Unmet returns the addresses of Config.Join that have led to no member since this node founded a mesh with
// other empty ones. The wiki that it was meant to join may be there.
func (j *Joiner) Unmet() []string {
	j.addresses.mu.Lock()
	defer j.addresses.mu.Unlock()
	return slices.Clone(j.addresses.unmet)
}
