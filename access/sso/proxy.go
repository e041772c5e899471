package sso

import (
	"context"
	"net/http"
	"strings"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
)

// NamesUser reports whether a request has the header with a user's name. Only that of a trusted proxy counts.
func (svc *Service) NamesUser(r *http.Request) bool {
	return svc.cfg.UserHeader != "" && r.Header.Get(svc.cfg.UserHeader) != ""
}

// ProxyGroups returns the groups that a request names, in the form for [directory.SplitProxyGroups].
func (svc *Service) ProxyGroups(r *http.Request) string {
	return strings.Join(r.Header.Values(svc.cfg.GroupsHeader), ",")
}

// ProxyUser returns the user whom a trusted proxy has named, and a state that has this user.
func (svc *Service) ProxyUser(r *http.Request, s *directory.State) (_ *directory.State, user string, err error) {
	names := r.Header.Values(svc.cfg.UserHeader)
	if len(names) > 1 {
		return nil, "", api.BadRequest(svc.cfg.UserHeader, "the header came twice; the proxy must replace it, not add it")
	}
	c := Claims{Issuer: directory.ProxyIssuer, Subject: names[0], Name: names[0], DisplayName: r.Header.Get(svc.cfg.NameHeader)}
	if user = s.UserOf(c.Identity()); user != "" {
		s, err = svc.followProxyName(r.Context(), s, user, c)
		return s, user, err
	}
	c.Groups = directory.SplitProxyGroups(svc.ProxyGroups(r))
	if directory.CheckEmail(c.Subject) == nil {
		c.Domain = DomainOf(c.Subject)
	}
	err = svc.dir.Change(func(s *directory.State) (err error) {
		user, err = svc.Provision(r.Context(), s, c)
		return err
	})
	if err != nil {
		return nil, "", err
	}
	if s, err = svc.dir.Current(); err == nil && s.User(user).Role == "" {
		err = directory.ErrRemoved
	}
	return s, user, err
}

// followProxyName returns a state with the display name that a proxy has sent. Most requests change nothing.
func (svc *Service) followProxyName(ctx context.Context, s *directory.State, user string, c Claims) (*directory.State, error) {
	if _, differs, _ := claimedDisplay(s, user, c.DisplayName); !differs || s.Standing(user).Suspended {
		return s, nil
	}
	err := svc.dir.Change(func(*directory.State) (err error) {
		svc.adoptDisplayName(ctx, user, c)
		s, err = svc.dir.Current()
		return err
	})
	if err == nil && s.User(user).Role == "" {
		err = directory.ErrRemoved
	}
	return s, err
}

// Strip removes the headers by which a proxy names a user.
func (svc *Service) Strip(header http.Header) {
	header.Del(svc.cfg.UserHeader)
	header.Del(svc.cfg.GroupsHeader)
	header.Del(svc.cfg.NameHeader)
}
