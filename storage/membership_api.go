package storage

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/storage/format"
)

// Admit makes a node a member by an entry in this node's log. It does nothing if
// this node admitted it before. It returns ErrBanned if the node has a valid ban.
func (s *Store) Admit(ctx context.Context, node NodeID, name string) error {
	return s.admit(ctx, format.Admission{Node: node, Name: name})
}

// AdmitSponsor is Admit for the node through which this one joined. This node can't
// ban it.
func (s *Store) AdmitSponsor(ctx context.Context, node NodeID, name string) error {
	return s.admit(ctx, format.Admission{Node: node, Name: name, Sponsor: true})
}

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

// IsMember reports whether node is a member: it was admitted, and no ban has
// removed it.
func (s *Store) IsMember(node NodeID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.isMember(node)
}

// Accepts reports whether all commits of node are accepted. It is true for banned nodes
// too, because other nodes still hold their commits. See also [Store.Vouched].
func (s *Store) Accepts(node NodeID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.graph.accepted[node]
}

// Members returns all members in the order of their ids, this node included.
func (s *Store) Members() []NodeID {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.current()
}

// FormerMembers returns the nodes that are no longer members, in the order of their ids.
func (s *Store) FormerMembers() []NodeID {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.former()
}

// AdmittedThrough returns the members that only a node has let in, directly or through others, in
// the order of their ids. Members that another member has admitted, too, are not among them.
func (s *Store) AdmittedThrough(node NodeID) (only []NodeID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.admittedThrough(node)
}

// Sponsor returns the member that let a node in, or zero. Of several, it is the one with the
// lowest id.
func (s *Store) Sponsor(node NodeID) (sponsor NodeID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.sponsorOf(node)
}

// Distance returns through how many nodes a member has joined. It is 0 for the founder of the mesh.
func (s *Store) Distance(node NodeID) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.members.graph.sponsorChain(node))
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

// Banned returns the nodes with a valid ban, in the order of their ids.
func (s *Store) Banned() []NodeID {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.banned()
}

// IsBanned reports whether node has a valid ban, or a lost one.
func (s *Store) IsBanned(node NodeID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.revocations[node].banned || s.members.hasLostBan(node)
}

// Vouched describes the history that was written by keys which were never admitted to this mesh.
// All lists are in the order of the ids.
type Vouched struct {
	Nodes      []NodeID // vouchers name their logs
	Incomplete []NodeID // those of Nodes of which vouched commits are missing here
	// BannedSigners are the banned nodes with whose vouchers other commits would count.
	BannedSigners []NodeID
	// Unsaved is why this node could not save its own voucher. Other nodes cannot copy all of its history then.
	Unsaved error
}

// Vouched returns the state of the vouchers.
func (s *Store) Vouched() (Vouched, error) {
	if !s.db.beginCall() {
		return Vouched{}, ErrClosed
	}
	defer s.db.endCall()
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.vouched()
}
