package carry

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/operate/carry/envelope"
	"github.com/erwik/erwik/internal/operate/carry/medium"
	"github.com/erwik/erwik/storage"
)

// This file has the newcomer's side of a join.

const joiningState = "carry/joining"

// joining is what a newcomer keeps until its admission has arrived.
type joining struct {
	Code        Code           `json:"code"`
	Sponsor     storage.NodeID `json:"sponsor"`
	SponsorName string         `json:"sponsor_name"`
	Expires     time.Time      `json:"expires"`
}

// Invitation is one that a code has opened.
type Invitation struct {
	joining
	sponsor *state
}

// OpenInvitation finds the invitation of a code. It needs no node, so that a wrong code leaves nothing behind.
func OpenInvitation(ctx context.Context, m medium.Medium, code Code) (*Invitation, error) {
	s, err := scan(ctx, m, code.key())
	if err != nil {
		return nil, err
	}
	for _, f := range slices.Backward(s.untaken(kindStates)) {
		at := indexOfKey(f.Invited, code.publicKey())
		sponsor, _ := s.readStates(f)
		if at < 0 || sponsor == nil {
			continue
		}
		expires := f.Invited[at].Expires
		if f.Invited[at].isExpired() {
			return nil, fmt.Errorf("the invitation expired on %s. If the clock of this machine is right, ask for a new one", expires.Format(time.DateOnly))
		}
		return &Invitation{joining{code, sponsor.Node, sponsor.name(), expires}, sponsor}, nil
	}
	return nil, explainNoInvitation(s.files)
}

func explainNoInvitation(files []*file) error {
	if len(files) == 0 {
		return errors.New("the folder has no invitation. Write one at a node of the wiki: erwik carry FOLDER --invite")
	}
	for _, f := range files {
		switch {
		case !f.writer.IsZero():
			return errors.New("the code is right, but the invitation is damaged or incomplete; ask for a new one")
		case !errors.Is(f.err, envelope.ErrNotAddressed) && !f.isDamaged():
			return f.err
		}
	}
	return fmt.Errorf("%w, or its invitation has been used, is damaged, or is on another stick", ErrWrongCode)
}

// Standing is how far a node is with joining.
type Standing int

// The standings.
const (
	Alone   Standing = iota // it knows no other node
	Waiting                 // it has taken an invitation, and its admission has not arrived
	Member
)

// Standing returns that of this node.
func (s *Service) Standing() (Standing, error) {
	pending, err := s.pendingJoin()
	switch {
	case len(s.cfg.Store.Members())+len(s.cfg.Store.FormerMembers()) == 1:
		return Alone, err
	case pending != nil:
		return Waiting, err
	}
	return Member, err
}

// Join makes the writer of an invitation the sponsor of this node. Call it before the quorum opens, and then Visit.
// A node that is waiting can take a new invitation to the same wiki.
func (s *Service) Join(ctx context.Context, i *Invitation) error {
	store := s.cfg.Store
	quorums, err := store.Quorums()
	if err != nil {
		return err
	}
	hasWiki := store.Stats().Commits > 0 || len(quorums) > 0 || len(store.Members()) > 1
	if i.Sponsor == s.self || hasWiki && !store.IsMember(i.Sponsor) {
		return errors.New("this data directory has a wiki already. Join with a new one; erwik export and erwik import bring the pages over")
	}
	if err := s.cfg.Greeter.Accept(ctx, i.Sponsor, i.sponsor.Greeting); err != nil { // from here on, pages wait for their rules
		return err
	}
	if err := putStored(store, joiningState, i.joining); err != nil {
		return err
	}
	return store.AdmitSponsor(ctx, i.Sponsor, i.SponsorName)
}

// pendingJoin returns nil unless this node waits for its admission.
func (s *Service) pendingJoin() (*joining, error) {
	if !s.cfg.Store.Sponsor(s.self).IsZero() {
		return nil, nil
	}
	return readStored[*joining](s.cfg.Store, joiningState)
}

// finishJoin forgets the code once the admission is here.
func (v *visit) finishJoin() error {
	switch {
	case v.joining == nil:
		return nil
	case v.cfg.Store.Sponsor(v.self).IsZero():
		v.warn("this node is not admitted yet; %s", v.joining.advice())
		return nil
	}
	v.joining = nil
	return v.cfg.Store.PutState(storage.State{Name: joiningState})
}

func (j *joining) advice() string {
	date := j.Expires.Format(time.DateOnly)
	if time.Now().After(j.Expires) {
		return fmt.Sprintf("if no stick from here has reached %s by %s, get a new invitation, and start this node with --join-carried and --token-file", j.SponsorName, date)
	}
	return fmt.Sprintf("take the stick to %s before %s, and run erwik carry there", j.SponsorName, date)
}

// Findings tells of a join that has not ended. The mesh reports on the carried members.
func (s *Service) Findings() []api.Finding {
	pending, err := s.pendingJoin()
	if err != nil {
		return []api.Finding{{Level: api.LevelAct, About: "carrying", Text: "the state of the join cannot be read: " + err.Error(), Do: "restart the node"}}
	}
	if pending == nil {
		return nil
	}
	f := api.Finding{Level: api.LevelNote, About: "carrying", Text: "this node has joined by a stick, and its admission has not come back yet", Do: pending.advice()}
	if time.Now().After(pending.Expires) {
		f.Level = api.LevelAct
	}
	return []api.Finding{f}
}
