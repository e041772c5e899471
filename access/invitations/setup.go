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

// foundWiki adds the first admin. If that has closed the wiki, it opens it again at their wish.
func (svc *Service) foundWiki(ctx context.Context, s *directory.State, id string, form SignUp, p directory.Password) error {
	by := authz.Identity{Name: form.Name}
	opens := form.Open && s.ClosesAtNextUser()
	if err := svc.cfg.Accounts.Create(ctx, s, by, id, form.firstAdmin(), p); err != nil || !opens {
		return err
	}
	return svc.cfg.Rules.AdmitEveryone(ctx, s, by)
}
