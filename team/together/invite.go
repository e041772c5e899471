package together

import (
	"slices"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/fact"
)

// This file has the invitations, which only editors of release 0.5.0 make and show.

type invitation struct {
	ID      string `json:"id"`
	Name    string `json:"name"`
	Refused bool   `json:"refused"`

	user string // the ID of who invites, if logged in
}

func (s *Service) invitationsTo(page string) (all []invitation) {
	refusals := s.board.about(page, refusalKey)
	for _, f := range s.board.about(page, invitationKey) {
		isRefused := slices.ContainsFunc(refusals, func(r fact.Fact[notice]) bool { return r.Key == f.Key })
		all = append(all, invitation{ID: f.Key, Name: s.shownName(f.Value.By), Refused: isRefused, user: f.Value.By.User})
	}
	return all
}

func (s *Service) invite(c route.Call, q asking) (invitation, error) {
	d, by, err := s.open(c, q)
	if err != nil {
		return invitation{}, err
	}
	s.withdraw(q)
	id := newID(tabIDSize)
	return invitation{ID: id}, s.board.post(invitationKey+id, notice{Page: refOf(d), By: by})
}

// invitationOf returns the invitation that a request names, if it is one for that page.
func (s *Service) invitationOf(q asking) (notice, bool) {
	for _, f := range s.board.about(q.Page, invitationKey) {
		if f.Key == q.Invitation {
			return f.Value, true
		}
	}
	return notice{}, false
}

func (s *Service) withdraw(q asking) {
	if _, found := s.invitationOf(q); found {
		s.board.withdraw(invitationKey + q.Invitation)
	}
}

func (s *Service) refuse(c route.Call, q asking) (struct{}, error) {
	invited, found := s.invitationOf(q)
	if err := checkPage(c.Principal(), q.Page); err != nil || !found {
		return struct{}{}, err
	}
	return struct{}{}, s.board.post(refusalKey+q.Invitation, notice{Page: invited.Page})
}
