package storage

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/storage/format"
)

// Admit makes node a member of the mesh by saving an admission in this node's log; name is the node's name for people.
// It does nothing if node is this node, or if this node has admitted it before. It returns ErrBanned if node has a
// valid ban.
func (s *Store) Admit(ctx context.Context, node NodeID, name string) error {
	return s.admit(ctx, format.Admission{Node: node, Name: name})
}

// AdmitSponsor is like [Store.Admit], for the node through which this node has joined the mesh. The admission records
// that fact, after which this node can never ban node.
func (s *Store) AdmitSponsor(ctx context.Context, node NodeID, name string) error {
	return s.admit(ctx, format.Admission{Node: node, Name: name, Sponsor: true})
}

// admit lets a.Node into the mesh by saving a as a commit, unless a.Node is this node or was let in by it before. It
// returns ErrBanned if a.Node has a valid ban.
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

// Accepts reports whether the store takes all commits that node signs, because this node has let it into the mesh,
// directly or through others. That stays true after a ban, because other nodes still hold the commits; those signed
// after the ban are stored, but hidden. For keys known only from a restored backup, see [Store.Vouched].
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

// AdmittedThrough returns the members that only node has let in, directly or through others, sorted by id. A member is
// left out if a chain of admissions leads to it from this node without passing through node.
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

// Distance returns through how many nodes node has joined the mesh: 0 for the founder or an unknown node, 1 for a node
// that joined through the founder, and so on.
func (s *Store) Distance(node NodeID) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.members.graph.sponsorChain(node))
}

// Ban removes node from the mesh by saving a ban; name is the node's name for people. The commits of node that this
// store holds remain valid, and later ones are revoked wherever the ban takes effect. Ban does nothing if node has a
// valid ban already. It returns ErrInvalid if node is this node, or a node through which this one has joined.
func (s *Store) Ban(ctx context.Context, node NodeID, name string) error {
	s.mu.Lock()
	text := format.Ban{Node: node, Name: name, Ends: s.logs.logEnds(node)}
	s.mu.Unlock()
	return s.saveBan(ctx, text)
}

// saveBan saves a ban with the content text, which names the node and the ends up to which its logs stay valid. It
// returns ErrInvalid if this node may not ban that node. It does nothing if the node has a valid ban already, because a
// second ban could only revoke more.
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

// Unban takes back all valid bans of node, so that the commits which they have revoked count again. This node must have
// signed each ban, or be closer to the founder than the ban's signer. Otherwise, or if there is no valid ban, Unban
// saves nothing and returns ErrInvalid.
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

// Vouched reports on history that came from a backup restored under a new node key. The old keys are no members, so
// their commits count only because a member has vouched for them. The result names those keys, and what keeps their
// history from being complete. It is empty for a wiki that was never restored that way.
func (s *Store) Vouched() (Vouched, error) {
	if !s.db.beginCall() {
		return Vouched{}, ErrClosed
	}
	defer s.db.endCall()
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.members.vouched()
}
