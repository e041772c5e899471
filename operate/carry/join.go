package carry

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/operate/carry/envelope"
	"github.com/erwik/erwik/operate/carry/medium"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// This file has the newcomer's side of a join.

const joiningState = "carry/joining"

// joining is what a newcomer keeps until its admission has arrived.
type joining struct {
	Code        Code           `json:"code"`
	Sponsor     storage.NodeID `json:"sponsor"`
	SponsorName string         `json:"sponsor_name"`
	Expires     time.Time      `json:"expires"`
	// Greeting is that of a node with a history, from before it took anything in.
	Greeting json.RawMessage `json:"greeting,omitempty"`
	// WasAdmitted says that the node had an admission already, to the mesh that it brings along.
	WasAdmitted bool `json:"was_admitted,omitempty"`
}

// Invitation is one that a code has opened.
type Invitation struct {
	joining
	sponsor *state
	members []storage.NodeID // that the sponsor counts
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
		return &Invitation{joining{Code: code, Sponsor: sponsor.Node, SponsorName: sponsor.name(), Expires: expires}, sponsor, f.To}, nil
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

// IsOfOtherMesh reports whether this node and the writer of an invitation do not know each other.
func (s *Service) IsOfOtherMesh(i *Invitation) bool {
	return !s.cfg.Store.Accepts(i.Sponsor) && !slices.Contains(i.members, s.self)
}

// Join makes the writer of an invitation the sponsor of this node. Call it before the quorum opens, and then Visit.
// As in a join over the network, the node brings its pages and members along, and the greetings can refuse that.
func (s *Service) Join(ctx context.Context, i *Invitation) (err error) {
	store := s.cfg.Store
	if i.Sponsor == s.self {
		return errors.New("this node has written the invitation itself. Join with another data directory")
	}
	if store.IsBanned(i.Sponsor) {
		return fmt.Errorf("the invitation is from %s: %w", i.SponsorName, storage.ErrBanned)
	}
	join := i.joining
	join.WasAdmitted = !store.Sponsor(s.self).IsZero()
	if join.Greeting, err = s.greetingFor(ctx, i.Sponsor); err != nil {
		return err
	}
	if err := s.cfg.Greeter.Accept(ctx, i.Sponsor, i.sponsor.Greeting); err != nil { // from here on, pages wait for their rules
		return err
	}
	if err := putStored(store, joiningState, join); err != nil {
		return err
	}
	return store.AdmitSponsor(ctx, i.Sponsor, i.SponsorName)
}

// greetingFor describes what this node brings along. A second invitation to the same wiki does not change that.
func (s *Service) greetingFor(ctx context.Context, sponsor storage.NodeID) (json.RawMessage, error) {
	earlier, err := s.pendingJoin()
	switch {
	case err != nil || s.cfg.Store.Stats().Commits == 0:
		return nil, err
	case earlier != nil && s.cfg.Store.IsMember(sponsor):
		return earlier.Greeting, nil
	}
	return s.cfg.Greeter.Greeting(ctx)
}

// pendingJoin returns nil unless this node waits for its admission.
func (s *Service) pendingJoin() (*joining, error) {
	join, err := readStored[*joining](s.cfg.Store, joiningState)
	if err != nil || join == nil || s.isAdmitted(join) {
		return nil, err
	}
	return join, nil
}

func (s *Service) isAdmitted(join *joining) bool {
	if !join.WasAdmitted {
		return !s.cfg.Store.Sponsor(s.self).IsZero()
	}
	admissions, err := s.cfg.Store.Revisions(format.AdmissionPath(s.self))
	return err == nil && slices.ContainsFunc(admissions, func(r storage.Revision) bool { return r.Log.Node == join.Sponsor })
}

// finishJoin forgets the code once the admission is here.
func (v *visit) finishJoin() error {
	switch {
	case v.joining == nil:
		return nil
	case !v.isAdmitted(v.joining) && !slices.ContainsFunc(v.stick.files, v.showsAdmission):
		v.warn("this node is not admitted yet; %s", v.joining.advice())
		return nil
	}
	v.joining = nil
	return v.cfg.Store.PutState(storage.State{Name: joiningState})
}

// showsAdmission is for a node that has come in through another one meanwhile, so that its sponsor writes no admission.
func (v *visit) showsAdmission(f *file) bool {
	return v.joining.WasAdmitted && f.writer == v.joining.Sponsor && slices.Contains(f.To, v.self)
}

func (j *joining) advice() string {
	date := j.Expires.Format(time.DateOnly)
	if time.Now().After(j.Expires) {
		return fmt.Sprintf("if no stick from here has reached %s by %s, get a new invitation, and start this node with --join-carried and --token-file", j.SponsorName, date)
	}
	return fmt.Sprintf("take the stick to %s before %s, and run erwik carry there", j.SponsorName, date)
}

func (s *Service) joinFindings() []api.Finding {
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
