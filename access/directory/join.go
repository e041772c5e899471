package directory

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// Pages can be older than their rules, so a node that joins a restricted wiki must get the rules first. Each
// side's greeting names the last record about access in each log. Before it admits the other side, a node
// writes these as a barrier, and the nodes of its own side serve nothing until they hold them all.

// mark is a commit that stands for its log up to there.
type mark struct {
	Commit storage.Hash `json:"commit"`
	// Member wrote it, and a ban may still cut it off. It is zero if the commit has outlived a ban.
	Member storage.NodeID `json:"member,omitzero"`

	joinedHere bool // this side has admitted Member
}

// barrier is stored under the ID of the node that took part in the join.
type barrier struct {
	For   []storage.NodeID `json:"for"`
	Marks []mark           `json:"marks"`
}

type greeting struct {
	Marks      []mark         `json:"marks,omitempty"`
	Origins    []storage.Hash `json:"origins,omitempty"` // the first such record of each log
	Accounts   bool           `json:"accounts,omitempty"`
	Restricted bool           `json:"restricted,omitempty"`
	Merge      bool           `json:"merge,omitempty"`
	Guarded    bool           `json:"guarded,omitempty"`
	LostRules  bool           `json:"lost_rules,omitempty"`

	// The minimum release needs these two. It refuses a join of external users with a side that does not confine them.
	ExternalUsers bool `json:"external_users,omitempty"`
	Confines      bool `json:"confines,omitempty"`
}

// related reports whether both sides have the same accounts, as a restored backup and its mesh do.
func (g greeting) related(other greeting) bool {
	return slices.ContainsFunc(g.Origins, func(h storage.Hash) bool { return slices.Contains(other.Origins, h) })
}

// mustPrecede reports whether a node may serve only with all records of this side: a page must not come
// without its rule, nor a password without its second factor.
func (g greeting) mustPrecede() bool { return g.Restricted || g.Guarded }

// Greeting returns what this node tells the far end of a join.
func (d *Directory) Greeting() (json.RawMessage, error) {
	g, err := Read(d, d.greeting)
	if err != nil {
		return nil, err
	}
	return json.Marshal(g)
}

func (d *Directory) greeting(s *State) (greeting, error) {
	g := greeting{
		Marks: slices.Clone(s.awaited), Accounts: len(s.rules)+len(s.users) > 0, Restricted: s.Restricted,
		Merge: d.cfg.MergeAccounts, Guarded: s.Guarded, LostRules: d.cfg.Store.Losses().Now().Rules,
		ExternalUsers: s.HasExternalUsers(), Confines: true,
	}
	logs, seen := map[storage.LogID][]*storage.Commit{}, map[record.ID]bool{}
	err := d.cfg.Store.RecordCommits(RecordPrefix, func(r storage.Revision, content []byte) error {
		if id := sha256.Sum256(content); !r.Revoked && !seen[id] { // one copy is enough
			seen[id], logs[r.Log] = true, append(logs[r.Log], r.Commit)
		}
		return nil
	})
	bySequence := func(a, b *storage.Commit) int { return cmp.Compare(a.Sequence, b.Sequence) }
	for log, commits := range logs {
		last := mark{Commit: slices.MaxFunc(commits, bySequence).Hash}
		if slices.Contains(s.Members, log.Node) {
			last.Member = log.Node
		}
		g.Marks = append(g.Marks, last)
		g.Origins = append(g.Origins, slices.MinFunc(commits, bySequence).Hash)
	}
	return g, err
}

// Accept takes the greeting of the far end of a join. Its error refuses the join.
func (d *Directory) Accept(ctx context.Context, peer storage.NodeID, message json.RawMessage) error {
	theirs, err := parseGreeting(message)
	if err != nil {
		return fmt.Errorf("read greeting: %w", err)
	}
	return d.Change(func(s *State) error {
		if slices.Contains(s.Members, peer) {
			return d.renewBarrier(ctx, s, theirs)
		}
		ours, err := d.greeting(s)
		switch {
		case err != nil:
			return err
		case ours.LostRules && !theirs.Restricted || theirs.LostRules && !ours.Restricted: // the other would serve closed pages
			return errors.New("one node has lost access rules; first do there what erwik doctor says")
		case ours.Accounts && theirs.Accounts && !ours.Merge && !theirs.Merge && !ours.related(theirs):
			return errors.New("both wikis have accounts, so the admins of each would be admins of both; to confirm, join with --merge-accounts")
		case !theirs.mustPrecede() || len(d.missing(theirs.Marks)) == 0:
			return nil
		}
		if err := d.cfg.Store.MarkRestricted(); err != nil {
			return err
		}
		return tablesOf(d).barriers.Put(ctx, d.cfg.Store.Node().String(), barrier{s.Members, slices.Concat(s.awaited, theirs.Marks)})
	})
}

// renewBarrier lets a node whose first sponsor is lost wait for what another member has instead.
func (d *Directory) renewBarrier(ctx context.Context, s *State, theirs greeting) error {
	own, err := tablesOf(d).barriers.Get(d.cfg.Store.Node().String())
	if err != nil || own.Deleted || len(s.awaited) == 0 || !theirs.mustPrecede() {
		return err
	}
	return tablesOf(d).barriers.Put(ctx, own.Key, barrier{own.Value.For, theirs.Marks})
}

// awaited returns the marks that this node still lacks.
func (d *Directory) awaited() (marks []mark, err error) {
	all, err := tablesOf(d).barriers.All()
	for _, r := range all {
		if !slices.Contains(r.Value.For, d.cfg.Store.Node()) {
			continue
		}
		for _, m := range d.missing(r.Value.Marks) {
			m.joinedHere = slices.Contains(r.Value.For, d.cfg.Store.Sponsor(m.Member))
			marks = append(marks, m)
		}
	}
	return marks, err
}

// missing leaves out the marks that are synced here, and those of nodes that were banned since.
func (d *Directory) missing(marks []mark) []mark {
	store := d.cfg.Store
	former := store.FormerMembers()
	return slices.DeleteFunc(slices.Clone(marks), func(m mark) bool {
		at, err := store.Locate(store.Reissued(m.Commit))
		return err == nil && store.Position(at.Log).Sequence >= at.UpTo || slices.Contains(former, m.Member)
	})
}

// Holds reports whether this node has all records about access that another node names in its greeting.
func (d *Directory) Holds(message json.RawMessage) bool {
	var theirs greeting
	return json.Unmarshal(message, &theirs) == nil && len(d.missing(theirs.Marks)) == 0
}

// MustPrecede reports whether a node that accepts a greeting serves nothing until it holds the records named there.
func MustPrecede(message json.RawMessage) bool {
	g, err := parseGreeting(message)
	return err == nil && g.mustPrecede()
}

// banAdvice says how to give up on the records of a node that has joined this one.
func (s *State) banAdvice() string {
	at := slices.IndexFunc(s.awaited, func(m mark) bool { return m.joinedHere })
	if at < 0 {
		return ""
	}
	return ". If the node that has joined with rules of its own is lost, give them up, " +
		"which can open the pages that it has brought:  erwik network ban " + s.awaited[at].Member.String() + " --data DIR"
}

// HasAccounts reports whether the node of a greeting has users or rules. One that cannot be read counts as such.
func HasAccounts(message json.RawMessage) bool {
	g, err := parseGreeting(message)
	return err != nil || g.Accounts
}

// BringsAccounts reports whether a stranger has accounts that are not those of a member's wiki, and that no operator
// has confirmed. Its admins would be admins of that wiki. The arguments are the greetings of both.
func BringsAccounts(stranger, member json.RawMessage) bool {
	theirs, theirErr := parseGreeting(stranger)
	ours, ourErr := parseGreeting(member)
	if theirErr != nil || ourErr != nil {
		return true
	}
	return theirs.Accounts && !ours.Merge && !theirs.Merge && !ours.related(theirs)
}

// parseGreeting also takes an empty greeting, as in the state on a stick that invites nobody.
func parseGreeting(message json.RawMessage) (g greeting, err error) {
	if len(message) > 0 {
		err = json.Unmarshal(message, &g)
	}
	return g, err
}

// Waiting reports whether this node serves nothing because it lacks rules.
func (d *Directory) Waiting() bool {
	s, err := d.Current()
	return err != nil || s.Awaiting()
}

// Awaiting reports whether this node lacks records that a join has named, or that it has lost. It must serve nothing
// until it has them.
func (s *State) Awaiting() bool { return len(s.awaited) > 0 || s.lost }

// WhyAwaiting returns the refusal of a node that is [State.Awaiting].
func (s *State) WhyAwaiting() error {
	if s.lost {
		return errLost
	}
	return ErrAwaiting
}

// HasLost reports whether damage is a reason for [State.Awaiting].
func (s *State) HasLost() bool { return s.lost }
