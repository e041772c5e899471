package accounts

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/state/record"
)

// Users lists all users by name.
func (svc *Service) Users() ([]api.User, error) {
	return directory.Read(svc.dir, func(s *directory.State) ([]api.User, error) {
		all := make([]api.User, 0, s.UserCount())
		for id := range s.UserIDs() {
			all = append(all, describeUser(s, id))
		}
		slices.SortFunc(all, func(a, b api.User) int { return strings.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)) })
		return all, nil
	})
}

// User finds a user by name.
func (svc *Service) User(name string) (api.User, error) {
	return directory.Read(svc.dir, func(s *directory.State) (api.User, error) {
		id, err := s.FindUser(name)
		return describeUser(s, id), err
	})
}

// UserByID finds a user who is not removed.
func (svc *Service) UserByID(id string) (api.User, error) {
	return directory.Read(svc.dir, func(s *directory.State) (api.User, error) {
		if !s.HasUser(id) {
			return api.User{}, directory.ErrRemoved
		}
		return describeUser(s, id), nil
	})
}

func describeUser(s *directory.State, id string) api.User {
	u := s.User(id)
	shown := api.User{ID: id, Name: s.UserName(id), Role: u.Role, Email: u.Email, Login: "none", IsExternal: u.IsExternal}
	shown.DisplayName, shown.Language = s.DisplayName(id), s.Language(id).Tag
	shown.Subject = u.External.Subject
	shown.SecondFactor, shown.Suspended = s.Factor(id).Enrolled(), s.Standing(id).Suspended
	shown.Groups = api.Map(s.GroupsOf(id, nil), s.GroupName)
	slices.Sort(shown.Groups)
	switch {
	case u.External.Issuer == directory.ProxyIssuer:
		shown.Login = "proxy"
	case u.External.Issuer != "":
		shown.Login = "oidc"
	case s.Password(id).Hash != "":
		shown.Login = "password"
	}
	return shown
}

// AddUser creates a user with a new ID, and so without the rights of earlier users of that name. The first user
// closes the wiki; see [directory.Directory.CloseBeforeFirstUser].
func (svc *Service) AddUser(ctx context.Context, by authz.Identity, request api.UserRequest) (api.User, error) {
	id := directory.NewID()
	p, warning, err := svc.requestedPassword(ctx, request.Name, request)
	if err == nil {
		err = svc.dir.Change(func(s *directory.State) error { return svc.Create(ctx, s, by, id, request, p) })
	}
	if err != nil {
		return api.User{}, err
	}
	shown, err := svc.UserByID(id)
	shown.Warning = warning
	return shown, err
}

// CheckNew returns the refusal that [Service.Create] would give for the fields of a request. It writes nothing.
func (svc *Service) CheckNew(s *directory.State, id string, request api.UserRequest) error {
	_, _, err := svc.edited(s, id, request)
	if err != nil {
		return err
	}
	_, err = editedProfile(s, id, request.Name, request)
	return err
}

// Create is [Service.AddUser] inside a change of the directory, with an ID and a password that may be zero.
func (svc *Service) Create(
	ctx context.Context, s *directory.State, by authz.Identity, id string, request api.UserRequest, p directory.Password,
) error {
	u, _, err := svc.edited(s, id, request)
	profile, profileErr := editedProfile(s, id, u.Name, request)
	if err := cmp.Or(err, profileErr, checkAddress(s, by, id, u), directory.CheckRoom(directory.FullOfUsers, s.UserCount(), directory.MaxUsers)); err != nil {
		return err
	}
	if err := svc.dir.CloseBeforeFirstUser(ctx, s, by); err != nil {
		return err
	}
	if p.Hash != "" { // before the user, so that a failure leaves no half user
		if err := svc.dir.PutPassword(ctx, id, p, record.Note{}); err != nil {
			return err
		}
	}
	why := audit.Note(by, "added the %s %s", audit.Role(u.Role), u.Name)
	if u.IsExternal {
		u.InvitedBy = by.User
		why = audit.Note(by, "added %s as an external %s", u.Name, audit.Role(u.Role))
	}
	if err := s.UpdateUser(ctx, id, u, why); err != nil {
		return err
	}
	return svc.saveProfile(ctx, by, id, u.Name, profile)
}

// SetUser changes the fields that are set. A new password ends all logins of the user, and if it replaces one, all tokens.
func (svc *Service) SetUser(ctx context.Context, by authz.Identity, name string, request api.UserRequest) (api.User, error) {
	p, warning, err := svc.requestedPassword(ctx, name, request)
	if err != nil {
		return api.User{}, err
	}
	var id string
	err = svc.dir.Change(func(s *directory.State) (err error) {
		if id, err = s.FindUser(name); err != nil {
			return err
		}
		u, changes, err := svc.edited(s, id, request)
		if request.Email != nil {
			u, changes = withAuthorOfEmail(s, by, id, u, changes)
		}
		profile, profileErr := editedProfile(s, id, u.Name, request)
		if err = cmp.Or(err, profileErr, checkAddress(s, by, id, u)); err == nil {
			err = svc.cfg.Links.EndForRole(ctx, s, id, u.Role)
		}
		if err == nil && len(changes) > 0 {
			err = s.UpdateUser(ctx, id, u, audit.Note(by, "changed %s: %s", s.UserName(id), changes))
		}
		if err == nil {
			err = svc.saveProfile(ctx, by, id, u.Name, profile)
		}
		if err == nil && p.Hash != "" && s.Password(id).Hash != "" {
			err = svc.dir.RevokeTokens(ctx, s, by, id)
		}
		if err == nil && p.Hash != "" {
			err = svc.dir.PutPassword(ctx, id, p, audit.Note(by, "set the password of %s", u.Name))
		}
		return err
	})
	if err != nil {
		return api.User{}, err
	}
	shown, err := svc.UserByID(id)
	shown.Warning = warning
	return shown, err
}

func (svc *Service) requestedPassword(ctx context.Context, name string, request api.UserRequest) (p directory.Password, warning string, err error) {
	if request.Password == "" {
		return directory.Password{}, "", nil
	}
	return svc.cfg.Hasher.Assigned(ctx, name, request.Password)
}

// edited returns a user, who may be new, after a request, and what has changed.
func (svc *Service) edited(s *directory.State, id string, request api.UserRequest) (u directory.User, changes i18n.List, err error) {
	u, exists := s.User(id), s.HasUser(id)
	change := func(what i18n.Message, invalid error) { changes, err = append(changes, what), cmp.Or(err, invalid) }
	if !exists || request.Name != "" && request.Name != s.UserName(id) {
		u.Name = request.Name
		change(audit.Change("name %s", u.Name), s.CheckUserName(u.Name, id))
	}
	if !exists || request.Role != "" && request.Role != u.Role {
		u.Role = request.Role
		change(audit.Change("role %s", audit.Role(u.Role)), directory.CheckRole(u.Role))
	}
	if request.Email != nil && directory.CleanEmail(*request.Email) != u.Email {
		u.Email = directory.CleanEmail(*request.Email)
		change(audit.Change("e-mail address"), directory.CheckEmail(u.Email))
	}
	if request.OIDCSubject+request.ProxyName != "" {
		identity, invalid := svc.requestedIdentity(s, id, request)
		u.External, u.Claimed = identity, nil
		change(audit.Change("identity %q", identity.Subject), invalid)
	}
	if request.IsExternal != nil && *request.IsExternal != u.IsExternal {
		u.IsExternal = *request.IsExternal
		change(describeMark(u.IsExternal), nil)
	}
	if u.IsExternal && u.Role == api.RoleAdmin {
		err = cmp.Or[error](err, api.Refuse(http.StatusBadRequest, "bad_request", "choose the role reader or editor",
			"an external user cannot be an admin, since admins read everything"))
	}
	return u, changes, err
}

// withAuthorOfEmail notes whether the address of a request is the user's own choice. An admin confirms one by setting it again.
func withAuthorOfEmail(s *directory.State, by authz.Identity, id string, u directory.User, changes i18n.List) (directory.User, i18n.List) {
	isChanged := u.Email != s.User(id).Email
	switch isOwn := by.User == id && u.Role != api.RoleAdmin; {
	case isOwn && isChanged:
		u.ChosenEmail = u.Email
	case !isOwn && u.ChosenEmail != "":
		u.ChosenEmail = ""
		if !isChanged {
			changes = append(changes, audit.Change("e-mail address"))
		}
	}
	return u, changes
}

// checkAddress refuses to give the user with an ID the address of another. Readers and editors who change their
// own are not refused, or they could find out who has an account.
func checkAddress(s *directory.State, by authz.Identity, id string, u directory.User) error {
	if by.User == id && u.Role != api.RoleAdmin || strings.EqualFold(u.Email, s.User(id).Email) && u.ChosenEmail == s.User(id).ChosenEmail {
		return nil
	}
	return s.CheckAddressIsFree(u.Email, id)
}

func describeMark(isExternal bool) i18n.Message {
	if isExternal {
		return audit.Change("now external")
	}
	return audit.Change("no longer external")
}

func (svc *Service) requestedIdentity(s *directory.State, id string, request api.UserRequest) (identity directory.ExternalID, err error) {
	identity = directory.ExternalID{Issuer: directory.ProxyIssuer, Subject: request.ProxyName}
	if request.OIDCSubject != "" {
		identity = directory.ExternalID{Issuer: svc.cfg.Issuer, Subject: request.OIDCSubject}
	}
	switch owner := s.UserOf(identity); {
	case request.OIDCSubject != "" && request.ProxyName != "", len(identity.Subject) > directory.MaxSubject:
		err = api.BadRequest("identity", "give either an OIDC subject or a proxy's name, of at most %d bytes", directory.MaxSubject)
	case identity.Issuer == "":
		err = api.BadRequest("identity", "this node runs without --oidc-issuer")
	case owner != "" && owner != id:
		err = api.Refuse(http.StatusConflict, "exists", "remove that user first", "the user %s has this identity", s.UserName(owner))
	}
	return identity, err
}

// RemoveUser ends a user with all logins and tokens, for ever. Edits stay in the history.
func (svc *Service) RemoveUser(ctx context.Context, by authz.Identity, name string) error {
	return svc.dir.Change(func(s *directory.State) error {
		id, err := s.FindUser(name)
		if err != nil {
			return err
		}
		return svc.dir.Revoke(ctx, id, audit.Note(by, "removed the user %s", s.UserName(id)))
	})
}

// FindUser returns the ID of the user with a name.
func (svc *Service) FindUser(name string) (string, error) {
	return directory.Read(svc.dir, func(s *directory.State) (string, error) { return s.FindUser(name) })
}

// InviterOf returns the ID of the admin who has added an external user, or "".
func (svc *Service) InviterOf(id string) (string, error) {
	return directory.Read(svc.dir, func(s *directory.State) (string, error) { return s.User(id).InvitedBy, nil })
}
