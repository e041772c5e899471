package storage

import (
	"fmt"
	"maps"
	"slices"

	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/internal/reach"
)

const keyBan = 0x12 // commit hash of a ban or unban → nothing

// ban is the parsed content of a stored ban, with the commit that tells who has signed it. The ban need not have an
// effect; membership.void lists those that have none.
type ban struct {
	format.Ban
	commit   *Commit
	isMarked bool // see membership_judge.go
}

func (b ban) signer() NodeID { return b.commit.Log.Node }

// banMessage returns the message of a ban's commit, which has the mark. The syntax of the content is frozen.
func banMessage(node NodeID, isMarked bool) string {
	message := "ban " + node.String() + "\n"
	if isMarked {
		message += "\nOrder: own\n"
	}
	return message
}

func filterBans(all []ban, wanted func(ban) bool) []ban {
	return slices.DeleteFunc(slices.Clone(all), func(b ban) bool { return !wanted(b) })
}

// unban is the parsed content of a stored commit that takes bans back, with that commit. Its signer need not have the
// right to do so; membership.mayLift decides that.
type unban struct {
	format.Unban
	commit *Commit
}

// parseBan decodes content, the content of the commit c. It appends the result to unbans if c is an unban, and
// otherwise to bans. It appends even if it returns an error, so the caller must then discard the lists.
func parseBan(c *Commit, content []byte, bans *[]ban, unbans *[]unban) error {
	if c.Kind == KindUnban {
		u, err := format.ParseUnban(c, content)
		*unbans = append(*unbans, unban{u, c})
		return err
	}
	b, err := format.ParseBan(c, content)
	*bans = append(*bans, ban{b, c, c.Message == banMessage(b.Node, true)})
	return err
}

// indexBan parses the content of c, a ban or unban of a node, and queues it to take effect when the batch is applied.
// It also adds an index key to the batch, so that c is found again after a restart.
func (t *tx) indexBan(c *Commit, content []byte) error {
	if err := parseBan(c, content, &t.bans, &t.unbans); err != nil {
		return err
	}
	return t.batch.Set(append([]byte{keyBan}, c.Hash[:]...), nil, nil)
}

// bansToTakeBack returns the bans of node for an unban that this node is about to sign: those in force that it may
// lift, and the fallen ones. others are the signers of the bans that stay in force.
func (m *membership) bansToTakeBack(node NodeID) (hashes []Hash, others []NodeID, err error) {
	fallen, err := m.fallenBans()
	if err != nil {
		return nil, nil, err
	}
	namesNode := func(b ban) bool { return b.Node == node }
	for _, b := range filterBans(fallen, namesNode) {
		hashes = append(hashes, b.commit.Hash)
	}
	for _, b := range filterBans(m.bansInForce(), namesNode) {
		if m.mayLift(m.self, b) {
			hashes = append(hashes, b.commit.Hash)
		} else if !slices.Contains(others, b.signer()) {
			others = append(others, b.signer())
		}
	}
	slices.SortFunc(hashes, Hash.Compare)
	return hashes, others, nil
}

// mayLift reports whether a node may take the ban b back. Its signer may. Unless b is marked, so may each node that is
// fewer invitations away from the founder of the mesh.
func (m *membership) mayLift(by NodeID, b ban) bool {
	isSenior := len(m.graph.sponsorChain(by)) < len(m.graph.sponsorChain(b.signer()))
	return by == b.signer() || isSenior && !b.isMarked
}

// lacksMark reports whether b names a direct or indirect inviter of its signer, which only a marked ban may.
func (m *membership) lacksMark(b ban) bool {
	return !b.isMarked && slices.Contains(m.graph.sponsorChain(b.signer()), b.Node)
}

func (m *membership) bansInForce() []ban {
	return filterBans(m.bans, func(b ban) bool { return m.void[b.commit.Hash] == "" })
}

// hasMarkedBan reports whether any stored ban is marked, with or without effect.
func (m *membership) hasMarkedBan() bool {
	return slices.ContainsFunc(m.bans, func(b ban) bool { return b.isMarked })
}

// allBans describes every stored ban for [Store.Bans], in the order in which bans take effect. A ban without effect is
// included, with the reason.
func (m *membership) allBans() []Ban {
	all := make([]Ban, len(m.bans))
	for i, b := range m.bans {
		all[i] = Ban{b.Node, b.Name, b.commit.Log.Node, b.commit.Committer.When(), m.void[b.commit.Hash]}
	}
	return all
}

// banned returns the nodes that a valid, stored ban names, sorted by id. It leaves out nodes that have only lost their
// admission through the ban of another node.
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

// loadBans reads all bans and unbans from the database when the store opens. It also clears the derived state that says
// which commits to hide; call recompute to rebuild it.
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

// hasLostBan reports whether the given node was banned by a commit that the database has since lost, for example to
// disk damage. Such a node must still be kept out.
//
// The result turns false once the signer's commits are recovered up to the ban. It is also false if the signer is
// banned, or if its commit log has forked, which makes the ban's recorded position ambiguous.
func (m *membership) hasLostBan(node NodeID) bool {
	at, found := m.lostBans[node]
	if !found || m.logs.forked[at.Log] || m.revocations[at.Log.Node].banned {
		return false
	}
	return m.logs.ends[at.Log].sequence < at.Sequence
}

// setLostBans works out which bans the database has lost, for example to disk damage, so that their targets stay out of
// the mesh. The argument comes from files outside the database, and maps each banned node to the position of its ban in
// the signer's commit log. The entries that satisfy hasLostBan replace the previous set. Passing nil clears the set.
func (m *membership) setLostBans(known map[NodeID]reach.Place) {
	m.lostBans = maps.Clone(known)
	for node := range known {
		if !m.hasLostBan(node) {
			delete(m.lostBans, node)
		}
	}
}
