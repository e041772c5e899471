package invitations

import (
	"context"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/authz"
)

// This file leads a new wiki to its first admin.

// OfferSetup returns the code of a link that creates the first admin, and ends the earlier one. It is empty if the
// wiki has or had accounts, or has other nodes, which may know of some.
func (svc *Service) OfferSetup() (code string, err error) {
	return directory.Read(svc.dir, func(s *directory.State) (string, error) {
		if !svc.dir.AwaitsAdmin(s) || len(s.Members) > 1 {
			return "", nil
		}
		t := svc.cfg.Signer.Issue(s, directory.NewID(), setupTTL)
		t.First = true
		return svc.cfg.Links.Offer(t), nil
	})
}

// foundWiki adds the first admin, and closes the wiki if they want. What can be refused is checked before any write.
func (svc *Service) foundWiki(ctx context.Context, s *directory.State, id string, form SignUp, p directory.Password) error {
	by, request := authz.Identity{Name: form.Name}, form.firstAdmin()
	closes := form.Close && s.Rule("").Removed()
	if err := svc.cfg.Accounts.CheckNew(s, id, request); err != nil {
		return err
	}
	if err := svc.cfg.Accounts.Create(ctx, s, by, id, request, p); err != nil || !closes {
		return err
	}
	return svc.cfg.Rules.AdmitOnlyUsers(ctx, s, by)
}
