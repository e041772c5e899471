package storage

import (
	"context"
	"fmt"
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
// because each side must accept the other's commits. The saved commit also identifies the node as the inviter, whose
// bans the newcomer then believes before those of other nodes.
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

// Sponsors returns the node through which this one has joined, then the node through which that has joined, and so on
// up to the founder. Banned nodes are included.
func (s *Store) Sponsors() []NodeID {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.graph.sponsorChain(s.self)
}

// BroughtAlong returns, for each node that this one has admitted since the given time, the members that it has brought
// along from an earlier mesh. Nodes that have brought none are left out.
func BroughtAlong(s *Store, since time.Time) (map[NodeID][]NodeID, error) {
	if !s.db.beginCall() {
		return nil, ErrClosed
	}
	defer s.db.endCall()
	s.mu.Lock()
	defer s.mu.Unlock()
	all := make(map[NodeID][]NodeID)
	for _, newcomer := range s.members.graph.admissions[s.self] {
		brought, err := s.members.broughtAlong(newcomer, since)
		if err != nil {
			return nil, err
		}
		if len(brought) > 0 {
			all[newcomer] = brought
		}
	}
	return all, nil
}

// Unban lifts the bans in force against the given node, so that the commits they hid are shown again. The local node
// may lift a ban if it signed the ban, or if the ban is unmarked and its signer has a greater [Store.Distance]. Unban
// also settles bans that have fallen with their signers.
//
// It returns ErrInvalid if there are none, or if some stay in force. It has then lifted those that it may, because
// each of several signers may be the only one that can lift its own.
func (s *Store) Unban(ctx context.Context, node NodeID) error {
	hashes, others, err := s.bansToTakeBack(node)
	if err == nil && len(hashes) > 0 {
		_, err = s.Save(ctx, Draft{
			Kind: KindUnban, Path: format.BanPath(node), Content: format.Unban{Node: node, Bans: hashes}.Encode(),
			Author: Ident{Name: s.cfg.Name}, Message: "unban " + node.String() + "\n",
		})
	}
	switch {
	case err != nil:
		return fmt.Errorf("unban node %s: %w", node, err)
	case len(others) > 0 && len(hashes) > 0:
		return fmt.Errorf("unban node %s: %w: this node has lifted its ban, but node %s banned it too; run this there as well", node, ErrInvalid, others[0])
	case len(others) > 0:
		return fmt.Errorf("unban node %s: %w: node %s banned it; run this there", node, ErrInvalid, others[0])
	case len(hashes) == 0:
		return fmt.Errorf("unban node %s: %w: it is not banned", node, ErrInvalid)
	}
	return nil
}

func (s *Store) bansToTakeBack(node NodeID) (hashes []Hash, others []NodeID, err error) {
	if !s.db.beginCall() {
		return nil, nil, ErrClosed
	}
	defer s.db.endCall()
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.bansToTakeBack(node)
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
// begins with the marked ones, and goes on with those whose signers are closest to the founder.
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
