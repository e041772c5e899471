package storage

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/storage/format"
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

// Ban bans a node. Commits of the node that this store holds remain valid; later
// ones are revoked on every node. It returns ErrInvalid if the ban would never be
// valid.
func (s *Store) Ban(ctx context.Context, node NodeID, name string) error {
	s.mu.Lock()
	text := format.Ban{Node: node, Name: name, Ends: s.logs.logEnds(node)}
	s.mu.Unlock()
	return s.saveBan(ctx, text)
}

func (s *Store) saveBan(ctx context.Context, text format.Ban) error {
	node := text.Node
	s.mu.Lock()
	obstacle, banned := s.members.banObstacle(s.self, node), s.members.revocations[node].banned
	s.mu.Unlock()
	if obstacle != "" {
		return fmt.Errorf("ban node %s: %w: %s", node, ErrInvalid, obstacle)
	}
	if banned {
		return nil // a second ban can only revoke more
	}
	_, err := s.Save(ctx, Draft{
		Kind: KindBan, Path: format.BanPath(node), Content: text.Encode(),
		Author: Ident{Name: s.cfg.Name}, Message: "ban " + node.String() + "\n",
	})
	if err != nil {
		return fmt.Errorf("ban node %s: %w", node, err)
	}
	return nil
}

// Unban takes back all valid bans of a node. The author of a ban may do so, and each node that
// is closer to the founder. It returns ErrInvalid for other nodes, or if there is no ban.
func (s *Store) Unban(ctx context.Context, node NodeID) error {
	s.mu.Lock()
	bans, obstacle := s.members.bansToTakeBack(node)
	s.mu.Unlock()
	if len(bans) == 0 {
		return fmt.Errorf("unban node %s: %w: %s", node, ErrInvalid, obstacle)
	}
	slices.SortFunc(bans, Hash.Compare)
	text := format.Unban{Node: node, Bans: bans}
	_, err := s.Save(ctx, Draft{
		Kind: KindUnban, Path: format.BanPath(node), Content: text.Encode(),
		Author: Ident{Name: s.cfg.Name}, Message: "unban " + node.String() + "\n",
	})
	if err != nil {
		return fmt.Errorf("unban node %s: %w", node, err)
	}
	return nil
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

// logEnds returns the ends of all logs and branches of a node.
func (lt *logTable) logEnds(node NodeID) (ends []format.LogEnd) {
	for id, l := range lt.ends {
		if id.Node != node || l.sequence == 0 {
			continue
		}
		b := lt.branches[id]
		log := id
		if !b.of.IsZero() {
			log = b.of
		}
		ends = append(ends, format.LogEnd{Nonce: log.Nonce, Sequence: b.start + l.sequence, Tip: l.tip})
	}
	slices.SortFunc(ends, format.LogEnd.Compare)
	return ends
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

// Ban is a ban that this store holds.
type Ban struct {
	Node NodeID
	Name string // name of the node when it was banned
	By   NodeID
	At   time.Time // by the clock of the banning node
	Void string    // why the ban is not valid; "" if it is
}

// Bans returns all bans, valid or not, in the order in which they take effect.
func (s *Store) Bans() []Ban {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.allBans()
}

func (m *membership) allBans() []Ban {
	all := make([]Ban, len(m.bans))
	for i, b := range m.bans {
		all[i] = Ban{b.Node, b.Name, b.commit.Log.Node, b.commit.Committer.When(), m.void[b.commit.Hash]}
	}
	return all
}

// Banned returns the nodes with a valid ban, in the order of their ids.
func (s *Store) Banned() []NodeID {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.banned()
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

// IsBanned reports whether node has a valid ban, or a lost one.
func (s *Store) IsBanned(node NodeID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.revocations[node].banned || s.members.hasLostBan(node)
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

func (s *Store) loadRevocations() error {
	if len(s.members.bans) == 0 && len(s.members.vouchers.bySigner) == 0 && !s.recovery.reissues.exist() {
		return nil
	}
	_, err := s.db.get([]byte{keyMeta, metaRecheck})
	if err == ErrNotFound {
		_, err = s.members.recompute()
		return err
	}
	if err != nil {
		return err
	}
	if s.dir.readOnly {
		return s.dir.needsSpace("a ban that a crash has interrupted")
	}
	return s.recheckAllCommits() // a crash interrupted this after the ban was stored
}

// recheckAllCommits stores for every commit whether it is revoked.
func (s *Store) recheckAllCommits() error {
	t, err := s.applyRevocations(true, nil)
	if err != nil {
		return err
	}
	return errors.Join(t.batch.SyncWait(), t.batch.Close())
}
