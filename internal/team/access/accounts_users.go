package access

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

// Users lists all users by name.
func (d *Directory) Users() ([]api.User, error) {
	return read(d, func(s *state) ([]api.User, error) {
		all := api.Map(slices.Collect(maps.Keys(s.users)), s.describeUser)
		slices.SortFunc(all, func(a, b api.User) int { return strings.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)) })
		return all, nil
	})
}

// User finds a user by name.
func (d *Directory) User(name string) (api.User, error) {
	return read(d, func(s *state) (api.User, error) {
		id, err := s.userNames.find("user", name)
		return s.describeUser(id), err
	})
}

// UserByID finds a user who is not removed.
func (d *Directory) UserByID(id string) (api.User, error) {
	return read(d, func(s *state) (api.User, error) {
		if _, found := s.users[id]; !found {
			return api.User{}, errRemoved
		}
		return s.describeUser(id), nil
	})
}

func (s *state) describeUser(id string) api.User {
	u := s.users[id]
	shown := api.User{ID: id, Name: s.userName(id), Role: u.Role, Email: u.Email, Login: "none"}
	shown.DisplayName, shown.Language = s.displayNames[id], s.languages[id].Tag
	shown.Subject = u.External.Subject
	shown.SecondFactor, shown.Suspended = s.factors[id].enrolled(), s.standings[id].Suspended
	shown.Groups = api.Map(s.groupsOf(id, nil), s.groupName)
	slices.Sort(shown.Groups)
	switch {
	case u.External.Issuer == proxyIssuer:
		shown.Login = "proxy"
	case u.External.Issuer != "":
		shown.Login = "oidc"
	case s.passwords[id].Hash != "":
		shown.Login = "password"
	}
	return shown
}

// AddUser creates a user with a new ID, and so without the rights of earlier users of that name.
func (d *Directory) AddUser(ctx context.Context, by route.Identity, request api.UserRequest) (api.User, error) {
	id := newID()
	p, warning, err := d.requestedPassword(ctx, request.Name, request)
	if err == nil {
		err = d.change(func(s *state) error { return d.addUser(ctx, s, by, id, request, p) })
	}
	if err != nil {
		return api.User{}, err
	}
	shown, err := d.UserByID(id)
	shown.Warning = warning
	return shown, err
}

func (d *Directory) addUser(ctx context.Context, s *state, by route.Identity, id string, request api.UserRequest, p password) error {
	u, _, err := d.edited(s, id, request)
	profile, profileErr := s.editedProfile(id, u.Name, request)
	if err := cmp.Or(err, profileErr, checkRoom(fullOfUsers, len(s.users), maxUsers)); err != nil {
		return err
	}
	if p.Hash != "" { // first, so that a failure leaves no half user
		if err := d.passwords.Put(ctx, id, p); err != nil {
			return err
		}
	}
	if err := s.updateUser(ctx, id, u, note(by, "added the %s %s", u.Role, u.Name)); err != nil {
		return err
	}
	return d.saveProfile(ctx, by, id, u.Name, profile)
}

// SetUser changes the fields that are set. A new password ends all logins of the user.
func (d *Directory) SetUser(ctx context.Context, by route.Identity, name string, request api.UserRequest) (api.User, error) {
	p, warning, err := d.requestedPassword(ctx, name, request)
	if err != nil {
		return api.User{}, err
	}
	var id string
	err = d.change(func(s *state) (err error) {
		if id, err = s.userNames.find("user", name); err != nil {
			return err
		}
		u, changes, err := d.edited(s, id, request)
		profile, profileErr := s.editedProfile(id, u.Name, request)
		if err = cmp.Or(err, profileErr); err == nil {
			err = d.endLinksForRole(ctx, s, id, u.Role)
		}
		if err == nil && len(changes) > 0 {
			err = s.updateUser(ctx, id, u, note(by, "changed %s: %s", s.userName(id), strings.Join(changes, ", ")))
		}
		if err == nil {
			err = d.saveProfile(ctx, by, id, u.Name, profile)
		}
		if err == nil && p.Hash != "" {
			err = d.passwords.PutNoted(ctx, id, p, note(by, "set the password of %s", u.Name))
		}
		return err
	})
	if err != nil {
		return api.User{}, err
	}
	shown, err := d.UserByID(id)
	shown.Warning = warning
	return shown, err
}

func (d *Directory) requestedPassword(ctx context.Context, name string, request api.UserRequest) (p password, warning string, err error) {
	if request.Password == "" {
		return password{}, "", nil
	}
	return d.hasher.assignedPassword(ctx, name, request.Password)
}

// edited returns a user, who may be new, after a request, and what has changed.
func (d *Directory) edited(s *state, id string, request api.UserRequest) (u user, changes []string, err error) {
	u, exists := s.users[id]
	change := func(what string, invalid error) { changes, err = append(changes, what), cmp.Or(err, invalid) }
	if !exists || request.Name != "" && request.Name != s.userName(id) {
		u.Name = request.Name
		change("name "+u.Name, s.userNames.checkFree("user", u.Name, id))
	}
	if !exists || request.Role != "" && request.Role != u.Role {
		u.Role = request.Role
		change("role "+string(u.Role), CheckRole(u.Role))
	}
	if request.Email != nil && *request.Email != u.Email {
		u.Email = *request.Email
		change("e-mail address", checkEmail(u.Email))
	}
	if request.OIDCSubject+request.ProxyName != "" {
		identity, invalid := d.requestedIdentity(s, id, request)
		u.External, u.Claimed = identity, nil
		change(fmt.Sprintf("identity %q", identity.Subject), invalid)
	}
	return u, changes, err
}

func (d *Directory) requestedIdentity(s *state, id string, request api.UserRequest) (identity external, err error) {
	if identity = (external{proxyIssuer, request.ProxyName}); request.OIDCSubject != "" {
		identity = external{d.cfg.SSO.Issuer, request.OIDCSubject}
	}
	switch owner := s.externals[identity]; {
	case request.OIDCSubject != "" && request.ProxyName != "", len(identity.Subject) > maxSubject:
		err = route.BadRequest("identity", "give either an OIDC subject or a proxy's name, of at most %d bytes", maxSubject)
	case identity.Issuer == "":
		err = route.BadRequest("identity", "this node runs without --oidc-issuer")
	case owner != "" && owner != id:
		err = refuse(http.StatusConflict, "exists", "remove that user first", "the user %s has this identity", s.userName(owner))
	}
	return identity, err
}

// RemoveUser ends a user with all logins and tokens, for ever. Edits stay in the history.
func (d *Directory) RemoveUser(ctx context.Context, by route.Identity, name string) error {
	return d.change(func(s *state) error {
		id, err := s.userNames.find("user", name)
		if err != nil {
			return err
		}
		return d.removals.PutNoted(ctx, id, removal{}, note(by, "removed the user %s", s.userName(id)))
	})
}

// FindUser returns the ID of the user with a name.
func (d *Directory) FindUser(name string) (string, error) {
	return read(d, func(s *state) (string, error) { return s.userNames.find("user", name) })
}
