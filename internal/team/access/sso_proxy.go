package access

import (
	"context"
	"net/http"
	"strings"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/team/access/claims"
)

// proxyUser returns the user whom a trusted proxy has named, and a state that has this user.
func (d *Directory) proxyUser(r *http.Request, s *state) (_ *state, user string, err error) {
	names := r.Header.Values(d.cfg.SSO.UserHeader)
	if len(names) > 1 {
		return nil, "", route.BadRequest(d.cfg.SSO.UserHeader, "the header came twice; the proxy must replace it, not add it")
	}
	c := Claims{Issuer: proxyIssuer, Subject: names[0], Name: names[0], DisplayName: r.Header.Get(d.cfg.SSO.NameHeader)}
	if user = s.externals[c.identity()]; user != "" {
		s, err = d.followProxyName(r.Context(), s, user, c)
		return s, user, err
	}
	c.Groups = proxyGroups(strings.Join(r.Header.Values(d.cfg.SSO.GroupsHeader), ","))
	if checkEmail(c.Subject) == nil {
		c.Domain = claims.DomainOf(c.Subject)
	}
	err = d.change(func(s *state) (err error) {
		user, err = d.provision(r.Context(), s, c)
		if err == nil {
			d.adoptDisplayName(r.Context(), user, c)
		}
		return err
	})
	if err != nil {
		return nil, "", err
	}
	if s, err = d.current(); err == nil && s.users[user].Role == "" {
		err = errRemoved
	}
	return s, user, err
}

// followProxyName returns a state with the display name that a proxy has sent. Most requests change nothing.
func (d *Directory) followProxyName(ctx context.Context, s *state, user string, c Claims) (*state, error) {
	if _, differs, _ := s.claimedDisplay(user, c.DisplayName); !differs || s.standings[user].Suspended {
		return s, nil
	}
	d.writing.Lock()
	defer d.writing.Unlock()
	d.adoptDisplayName(ctx, user, c)
	s, err := d.current()
	if err == nil && s.users[user].Role == "" {
		err = errRemoved
	}
	return s, err
}

// Strip implements [route.Authority].
func (d *Directory) Strip(header http.Header) {
	header.Del(d.cfg.SSO.UserHeader)
	header.Del(d.cfg.SSO.GroupsHeader)
	header.Del(d.cfg.SSO.NameHeader)
}
