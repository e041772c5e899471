package storage

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/storage/format"
)

// Admit makes the given node a member of the mesh by saving a commit that says so; name is its display name. Admit does
// nothing for the local node, or for one that the local node has admitted before. It returns ErrBanned if a stored ban
// of the node is in force.
func (s *Store) Admit(ctx context.Context, node NodeID, name string) error {
	return s.admit(ctx, format.Admission{Node: node, Name: name})
}

// AdmitSponsor is like [Store.Admit], but is called by a newcomer for the node that invited it. Admission is mutual,
// because each side must accept the other's commits. The saved commit also identifies the node as the inviter, which
// the newcomer can then never ban.
func (s *Store) AdmitSponsor(ctx context.Context, node NodeID, name string) error {
	return s.admit(ctx, format.Admission{Node: node, Name: name, Sponsor: true})
}

// admit admits a.Node to the mesh by saving the admission as a commit. It does nothing for the local node, or for one
// that the local node has admitted before. It returns ErrBanned if a stored ban of a.Node is in force.
func (s *Store) admit(ctx context.Context, a format.Admission) error {
	s.mu.Lock()
	known := a.Node == s.self || s.members.graph.hasAdmission(s.self, a.Node)
	banned := s.members.revocations[a.Node].banned
	s.mu.Unlock()
	if banned {
		return fmt.Errorf("admit node %s: %w", a.Node, ErrBanned)
	}
	if known {
		return nil
	}
	_, err := s.Save(ctx, Draft{
		Kind: KindAdmit, Path: format.AdmissionPath(a.Node), Content: a.Encode(),
		Author: Ident{Name: s.cfg.Name}, Message: "admit " + a.Node.String() + "\n",
	})
	if err != nil {
		return fmt.Errorf("admit node %s: %w", a.Node, err)
	}
	return nil
}

// IsMember reports whether node may take part in the mesh: it was admitted, and no ban has removed it or revoked its
// admission. A ban that the database has lost still counts; see [Losses.Bans].
func (s *Store) IsMember(node NodeID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.isMember(node)
}

// Accepts reports whether the store accepts all commits signed by the given node. It does once the local node has
// admitted that node to the mesh, directly or indirectly. A ban does not change this: commits signed after it are still
// stored and replicated, but hidden. For keys known only from a restored backup, see [Store.Vouched].
func (s *Store) Accepts(node NodeID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.graph.accepted[node]
}

// Members returns the nodes that are admitted and that no ban keeps out, sorted by id. This node is among them.
func (s *Store) Members() []NodeID {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.current()
}

// FormerMembers returns the nodes that a ban keeps out, sorted by id: banned nodes, also if the database has lost the
// ban, and nodes whose admission a ban has revoked.
func (s *Store) FormerMembers() []NodeID {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.former()
}

// AdmittedThrough returns the nodes that owe their membership solely to the given node, sorted by id. It has admitted
// them, directly or indirectly, and no other chain of admissions leads to them from the local node.
func (s *Store) AdmittedThrough(node NodeID) (only []NodeID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.admittedThrough(node)
}

// Sponsor returns the node that has let node into the mesh, or zero if there is none, as for the founder. Of several,
// it returns the one with the lowest id.
func (s *Store) Sponsor(node NodeID) (sponsor NodeID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.sponsorOf(node)
}

// Distance returns the length of the chain of invitations from the founder of the mesh to the given node: 0 for the
// founder or an unknown node, 1 for a node that the founder invited, and so on.
func (s *Store) Distance(node NodeID) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.members.graph.sponsorChain(node))
}

// Ban removes the given node from the mesh by saving a ban; name is its display name. The node's commits that are in
// this store now stay valid. Any later ones are hidden on every node that applies the ban.
//
// Ban does nothing if a stored ban of the node is in force. It returns ErrInvalid for the local node, and for its
// direct or indirect inviters.
func (s *Store) Ban(ctx context.Context, node NodeID, name string) error {
	s.mu.Lock()
	text := format.Ban{Node: node, Name: name, Ends: s.logs.logEnds(node)}
	s.mu.Unlock()
	return s.saveBan(ctx, text)
}

// saveBan saves the given ban as a commit. The ban names a node and the last of its commits that stay valid. saveBan
// returns ErrInvalid if the local node may not ban that node. It does nothing if a stored ban of the node is in force,
// because a second one could only hide more commits.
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

// Unban lifts all bans in force against the given node, so that the commits they hid are shown again. The local node
// may lift a ban if it signed the ban, or if it has a smaller [Store.Distance] from the mesh's founder than the signer.
// If it may not lift them all, or there are none, Unban saves nothing and returns ErrInvalid.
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

// Ban describes a stored ban for people: who has banned which node and when, and why the ban has no effect if it has
// none.
type Ban struct {
	Node NodeID
	Name string // name of the node when it was banned
	By   NodeID
	At   time.Time // by the clock of the banning node
	Void string    // why the ban is not valid; "" if it is
}

// Bans returns all stored bans, also those without effect. They are in the order in which they take effect, which
// begins with the bans whose signers are closest to the founder.
func (s *Store) Bans() []Ban {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.allBans()
}

// Banned returns the nodes that a valid, stored ban names, sorted by id. [Losses.Bans] lists the nodes whose bans the
// database has lost.
func (s *Store) Banned() []NodeID {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.banned()
}

// IsBanned reports whether a valid ban names node. A ban that the database has lost counts too, so that damage to the
// disk does not let node back in.
func (s *Store) IsBanned(node NodeID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.revocations[node].banned || s.members.hasLostBan(node)
}

// Vouched describes the history written by keys that were never admitted to this mesh. Such history comes from a backup
// that was restored under a new key, and counts because the restored node has signed a voucher for it. All lists are
// sorted by id.
type Vouched struct {
	Nodes      []NodeID // vouchers name their logs
	Incomplete []NodeID // those of Nodes of which vouched commits are missing here
	// BannedSigners are the banned nodes with whose vouchers other commits would count.
	BannedSigners []NodeID
	// Unsaved is why this node could not save its own voucher. Other nodes cannot copy all of its history then.
	Unsaved error
}

// Vouched returns the status of history restored from a backup under a new node key. The keys that signed this history
// are not members of the new mesh, so it is accepted only because a member has vouched for it in a signed statement.
// The result lists the old keys, and any problems that leave their history incomplete. It is empty if there was no such
// restore.
func (s *Store) Vouched() (Vouched, error) {
	if !s.db.beginCall() {
		return Vouched{}, ErrClosed
	}
	defer s.db.endCall()
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.vouched()
}
