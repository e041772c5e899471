package carry

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// This file has the sponsor's side of a join.

const (
	invitationTTL = 30 * 24 * time.Hour
	// maxInvitations bounds those that have not expired.
	maxInvitations   = 100
	invitationsState = "carry/invitations"
)

type invitation struct {
	Key     storage.NodeID `json:"key"` // of the code
	Expires time.Time      `json:"expires"`
	UsedBy  storage.NodeID `json:"used_by,omitzero"`
}

func (i invitation) isExpired() bool { return time.Now().After(i.Expires) }

func indexOfKey(all []invitation, key storage.NodeID) int {
	return slices.IndexFunc(all, func(i invitation) bool { return i.Key == key })
}

// readStored returns the zero value if nothing is stored.
func readStored[T any](store *storage.Store, name string) (value T, err error) {
	stored, err := store.ReadState(name)
	if err == nil && len(stored) > 0 {
		err = json.Unmarshal(stored[0].Value, &value)
	}
	return value, err
}

func putStored[T any](store *storage.Store, name string, value T) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return store.PutState(storage.State{Name: name, Value: text})
}

// invitations returns those that the stick is to carry: a new one, if it is asked for, and the open ones that it has.
func (v *visit) invitations() (carried []invitation, err error) {
	all, err := readStored[[]invitation](v.cfg.Store, invitationsState)
	if err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, invitation.isExpired)
	for _, i := range all {
		isHere := slices.ContainsFunc(v.stick.files, func(f *file) bool { return f.writer == v.self && indexOfKey(f.Invited, i.Key) >= 0 })
		if isHere && i.UsedBy.IsZero() {
			carried = append(carried, i)
		}
	}
	if !v.request.Invite {
		return carried, nil
	}
	if v.cfg.Store.Losses().Now().Rules {
		return nil, errors.New("this node has lost access rules, so it invites nobody; first do what erwik doctor says")
	}
	if len(all) >= maxInvitations {
		return nil, fmt.Errorf("this node has made %d invitations that have not expired, which is the limit", maxInvitations)
	}
	code := newCode()
	fresh := invitation{Key: code.publicKey(), Expires: time.Now().Add(invitationTTL).UTC().Truncate(time.Second)}
	v.report.Invitation = &api.CarryInvitation{Code: code.String(), Expires: fresh.Expires}
	return append(carried, fresh), putStored(v.cfg.Store, invitationsState, append(all, fresh))
}

// admit makes the node of a state with a proof a member, or refuses it.
func (v *visit) admit(s *state) error {
	all, err := readStored[[]invitation](v.cfg.Store, invitationsState)
	if err != nil {
		return err
	}
	used, err := findInvitation(all, s)
	if err != nil {
		v.refuse(s.Node, s.name(), err.Error()+". If you know that node, invite it again: erwik carry FOLDER --invite")
		return nil
	}
	if err := v.cfg.Mesh.CheckCapabilities(s.Members[0].Capabilities); err != nil {
		v.refuse(s.Node, s.name(), err.Error()+". Then run erwik carry there again")
		return nil
	}
	if v.wouldStopServing(s) {
		v.refuse(s.Node, s.name(), needsWholeWiki+". Run erwik carry there again, with enough room")
		return nil
	}
	if err := v.cfg.Greeter.Accept(v.ctx, s.Node, s.Brings); err != nil {
		v.refuse(s.Node, s.name(), err.Error())
		return nil
	}
	used.UsedBy = s.Node
	if err := putStored(v.cfg.Store, invitationsState, all); err != nil {
		return err
	}
	if err := v.cfg.Store.Admit(v.ctx, s.Node, s.name()); err != nil {
		return err
	}
	v.report.Admitted = append(v.report.Admitted, s.name())
	return nil
}

func findInvitation(all []invitation, s *state) (*invitation, error) {
	at := indexOfKey(all, s.Proof.Key)
	switch {
	case at < 0 || !s.Proof.isOf(s.Node):
		return nil, errors.New("its code has expired, or is not known here")
	case all[at].isExpired():
		return nil, errors.New("its code has expired")
	case !all[at].UsedBy.IsZero() && all[at].UsedBy != s.Node:
		return nil, errors.New("another node has already used its code")
	}
	return &all[at], nil
}
