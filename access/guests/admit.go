package guests

import (
	"crypto/sha256"
	"crypto/subtle"
	"net/http"
	"strings"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

var (
	// errBadLink is the same for every reason, because what has become of the page is none of a guest's business.
	errBadLink = api.Refuse(http.StatusNotFound, "bad_link", "ask whoever sent it for a new one",
		"this link is incomplete, or works no longer")
	errUnsure = api.Refuse(http.StatusServiceUnavailable, "behind", "try again in a moment, or use another node",
		"this node cannot check the link at present")
)

// AdmitGuest implements [authz.Guests]. A node that may lack a revocation or a rule admits nobody.
func (svc *Service) AdmitGuest(key string) (authz.GuestPass, error) {
	doubts := svc.dir.Doubts() // before the records are read, because a doubt ends when they arrive
	s, err := svc.dir.Current()
	if err != nil {
		return authz.GuestPass{}, err
	}
	if doubts != (directory.Doubts{}) || s.Awaiting() {
		return authz.GuestPass{}, errUnsure
	}
	l, found, err := svc.get(s, authz.GuestLinkID(key))
	if err != nil {
		return authz.GuestPass{}, err
	}
	hash := sha256.Sum256([]byte(key))
	if !found || subtle.ConstantTimeCompare(l.Hash, hash[:]) != 1 {
		return authz.GuestPass{}, errBadLink
	}
	names, state, err := svc.locate(s, l)
	switch {
	case err != nil:
		return authz.GuestPass{}, err
	case state == api.GuestLinkUnknown:
		return authz.GuestPass{}, errUnsure
	case state != api.GuestLinkActive:
		return authz.GuestPass{}, errBadLink
	}
	return passFor(s, names[0]), nil
}

// passFor covers the files that lie directly below a page, and have no rule of their own.
func passFor(s *directory.State, page string) authz.GuestPass {
	covers := func(name string) bool {
		file, below := strings.CutPrefix(name, "-/files/"+page+"/")
		return below && !strings.Contains(file, "/") && s.Rule(page+"/"+file).Removed()
	}
	return authz.GuestPass{Page: page, Covers: covers}
}

// locate returns the state of a link, and at least one name of its page. After concurrent renames, each name counts.
func (svc *Service) locate(s *directory.State, l link) (names []string, state api.GuestLinkState, err error) {
	place, err := svc.cfg.Wiki.Resolve(l.Commit)
	switch {
	case err != nil:
		return nil, "", err
	case len(place.Via) == 0:
		return []string{l.Page}, api.GuestLinkUnknown, nil
	case len(place.Names) == 0 && len(place.Deleted) == 0:
		return []string{l.Page}, api.GuestLinkDeleted, nil
	case len(place.Names) == 0:
		return place.Deleted, api.GuestLinkDeleted, nil
	}
	for _, name := range place.Names {
		if !svc.mayInvite(s, l.Maker, name) || svc.cfg.Rules.Narrowed(s, l.Readers, name) {
			return place.Names, api.GuestLinkSuspended, nil
		}
	}
	return place.Names, api.GuestLinkActive, nil
}

// mayInvite reports whether the maker of a link could make one for a page.
func (svc *Service) mayInvite(s *directory.State, maker, page string) bool {
	switch {
	case s.Sharing.NoGuests:
		return false
	case maker == "":
		return true
	case !s.HasUser(maker) || s.Standing(maker).Suspended:
		return false
	}
	return rules.MayShareOutside(s, svc.cfg.Rules.Principal(s, rules.Caller{User: maker}), page)
}
