package storage

import (
	"fmt"
	"maps"
	"slices"

	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/internal/reach"
)

const keyBan = 0x12 // commit hash of a ban or unban → nothing

// ban is a ban that this node holds, valid or not.
type ban struct {
	format.Ban
	commit *Commit
}

// unban is an unban that this node holds, valid or not.
type unban struct {
	format.Unban
	commit *Commit
}

// parseBan adds the ban or unban in c to a list.
func parseBan(c *Commit, content []byte, bans *[]ban, unbans *[]unban) error {
	if c.Kind == KindUnban {
		u, err := format.ParseUnban(c, content)
		*unbans = append(*unbans, unban{u, c})
		return err
	}
	b, err := format.ParseBan(c, content)
	*bans = append(*bans, ban{b, c})
	return err
}

// indexBan adds what only a ban or an unban writes to the batch.
func (t *tx) indexBan(c *Commit, content []byte) error {
	if err := parseBan(c, content, &t.bans, &t.unbans); err != nil {
		return err
	}
	return t.batch.Set(append([]byte{keyBan}, c.Hash[:]...), nil, nil)
}

func (m *membership) bansToTakeBack(node NodeID) (bans []Hash, obstacle string) {
	for _, b := range m.bans {
		if b.Node != node || m.void[b.commit.Hash] != "" {
			continue
		}
		if !m.mayUnban(m.self, b.commit.Log.Node) {
			return nil, "node " + b.commit.Log.Node.String() + " banned it; run this there, or on a node that is closer to the founder of the mesh"
		}
		bans = append(bans, b.commit.Hash)
	}
	if len(bans) == 0 {
		return nil, "it is not banned"
	}
	return bans, ""
}

// mayUnban reports whether a node may take back the bans of an author.
func (m *membership) mayUnban(by, author NodeID) bool {
	return by == author || len(m.graph.sponsorChain(by)) < len(m.graph.sponsorChain(author))
}

// banObstacle returns why a ban of node by another can never be valid, or "".
func (m *membership) banObstacle(by, node NodeID) string {
	switch {
	case by == node:
		return "a node can't ban itself"
	case slices.Contains(m.graph.sponsorChain(by), node):
		return "node " + by.String() + " joined through node " + node.String() + " and can't ban it; ban it on a node that did not"
	}
	return ""
}

func (m *membership) allBans() []Ban {
	all := make([]Ban, len(m.bans))
	for i, b := range m.bans {
		all[i] = Ban{b.Node, b.Name, b.commit.Log.Node, b.commit.Committer.When(), m.void[b.commit.Hash]}
	}
	return all
}

func (m *membership) banned() []NodeID {
	var all []NodeID
	for id, v := range m.revocations {
		if v.banned {
			all = append(all, id)
		}
	}
	slices.SortFunc(all, NodeID.Compare)
	return all
}

// loadBans reads the bans, and computes what they and the vouchers leave valid.
func (m *membership) loadBans() error {
	m.bans, m.unbans, m.revocations, m.void = nil, nil, nil, nil
	return m.db.scan([]byte{keyBan}, func(key, _ []byte) error {
		if len(key) != len(Hash{}) {
			return fmt.Errorf("%w: ban key of %d bytes", ErrCorrupt, len(key))
		}
		p, err := m.db.readLocation(Hash(key))
		if err != nil {
			return fmt.Errorf("read ban %x: %w", key, err)
		}
		r, err := m.db.readRecord(p)
		if err != nil {
			return fmt.Errorf("read ban %x: %w", key, err)
		}
		r.Hash = Hash(key)
		if err := parseBan(r.Commit, r.Content, &m.bans, &m.unbans); err != nil {
			return fmt.Errorf("%w: ban %x", ErrCorrupt, key)
		}
		return nil
	})
}

// hasLostBan reports whether a node is kept out by a ban that the database lacks. The caller holds mu.
func (m *membership) hasLostBan(node NodeID) bool {
	at, found := m.lostBans[node]
	if !found || m.logs.forked[at.Log] || m.revocations[at.Log.Node].banned {
		return false
	}
	return m.logs.ends[at.Log].sequence < at.Sequence
}

func (m *membership) setLostBans(known map[NodeID]reach.Place) {
	m.lostBans = maps.Clone(known)
	for node := range known {
		if !m.hasLostBan(node) {
			delete(m.lostBans, node)
		}
	}
}
