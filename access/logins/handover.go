package logins

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"slices"
	"time"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/ticket"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// This file hands a login over to the host name of an app, which must never get the wiki's cookie:
//
//  1. At the app's name, the browser gets a secret in a cookie, and is sent to the wiki with the secret's hash.
//  2. The wiki signs a code for that name and that hash, and sends the browser back.
//  3. At the app's name, the code and the secret become a session.
//
// The code and the session are copies of the login's ticket for one host name, so they end when the login does.

// The cookies at an app's host name. Over HTTPS, their names begin with __Host-, which keeps sibling names from setting them.
const (
	appCookie     = "erwik_app"
	browserCookie = "erwik_app_login"
	ownerCookie   = "erwik_app_user" // the ID of the user to whom the app's own cookies belong
)

func nameAtApp(r *http.Request, cookie string) string {
	if isSecure(r) {
		return "__Host-" + cookie
	}
	return cookie
}

func isSecure(r *http.Request) bool { return r.TLS != nil || r.URL.Scheme == "https" }

// cookieAtApp returns a cookie that ends at a time, or with the browser's session if that is zero.
func cookieAtApp(r *http.Request, name, value string, expires time.Time) *http.Cookie {
	cookie := &http.Cookie{Name: name, Value: value, Path: "/", HttpOnly: true, SameSite: http.SameSiteLaxMode, Secure: isSecure(r)}
	if !expires.IsZero() {
		cookie.MaxAge = int(time.Until(expires).Seconds())
	}
	return cookie
}

func (svc *Service) appSite(r *http.Request, host string) site {
	return site{cookie: nameAtApp(r, appCookie), purpose: ticket.ForApp, host: host, verified: svc.appSessions}
}

// BeginHandover returns the hash by which a code names the browser of r. All its tabs share one secret.
func BeginHandover(w http.ResponseWriter, r *http.Request) (browser string) {
	name := nameAtApp(r, browserCookie)
	if cookie, err := r.Cookie(name); err == nil {
		return hashOfSecret(cookie.Value)
	}
	secret := rand.Text()
	http.SetCookie(w, cookieAtApp(r, name, secret, time.Time{}))
	return hashOfSecret(secret)
}

func hashOfSecret(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return base64.RawURLEncoding.EncodeToString(sum[:])
}

// HandOver returns the code that takes the login of r to a host name, in one browser. It returns "" if r has no login.
func (svc *Service) HandOver(s *directory.State, r *http.Request, host, browser string) (code string) {
	t := svc.session(s, r)
	if t.User == "" {
		return ""
	}
	t = svc.cfg.Signer.Derive(t)
	t.Host, t.Browser = host, browser
	t.Code, t.CodeExpires = directory.NewID(), svc.cfg.Clock().Add(codeTTL).Unix()
	return svc.cfg.Signer.Sign(ticket.ForHandover, t)
}

var (
	errStaleCode = api.Refuse(http.StatusBadRequest, "bad_code", "open the app again; if that does not help, compare the clocks of the nodes",
		"this link of a login is used up, too old, or for another app")
	errOtherBrowser = api.Refuse(http.StatusBadRequest, "bad_code", "allow cookies, and open the app again",
		"this login was not begun in this browser, or took too long")
	errUnknownLogin = api.Refuse(http.StatusUnauthorized, "bad_code", "open the app again; if that does not help, ask an admin",
		"this node does not know your account yet, or your login has ended")
)

// FinishHandover uses up a code, gives the browser its session at a host name, and returns the ID of its user.
func (svc *Service) FinishHandover(ctx context.Context, s *directory.State, w http.ResponseWriter, r *http.Request, host, code string) (user string, err error) {
	t, isSigned := ticket.Parse(ticket.ForHandover, code)
	now := svc.cfg.Clock()
	isBrowser := func(cookie *http.Cookie) bool { return hashOfSecret(cookie.Value) == t.Browser }
	switch {
	case !isSigned, t.Host != host, now.Unix() >= t.CodeExpires:
		return "", errStaleCode
	case !honorsLogin(s, t, now):
		return "", errUnknownLogin
	case !svc.cfg.Journals.Spend(ctx, t.Code): // also by the wrong browser, whose history or proxy could pass the code on
		return "", errStaleCode
	case !slices.ContainsFunc(r.CookiesNamed(nameAtApp(r, browserCookie)), isBrowser):
		return "", errOtherBrowser
	}
	t.Browser, t.Code, t.CodeExpires = "", "", 0
	t = svc.cfg.Signer.Derive(t)
	dropCookiesOfOthers(w, r, t.User)
	http.SetCookie(w, cookieAtApp(r, nameAtApp(r, appCookie), svc.cfg.Signer.Sign(ticket.ForApp, t), endOf(s, t)))
	if s.Settings.Idle > 0 {
		http.SetCookie(w, cookieAtApp(r, ActivityCookie, svc.signUse(t), endOf(s, t)))
	}
	return t.User, nil
}

// dropCookiesOfOthers deletes the app's own cookies when another user takes over a browser. The app knows nothing of the
// logout, and would go on with the earlier user's session. Clear-Site-Data would also end the logins at sibling names.
func dropCookiesOfOthers(w http.ResponseWriter, r *http.Request, user string) {
	name := nameAtApp(r, ownerCookie)
	owner, err := r.Cookie(name)
	http.SetCookie(w, cookieAtApp(r, name, user, time.Now().Add(ownerTTL)))
	if err == nil && owner.Value == user {
		return
	}
	theirs := slices.DeleteFunc(r.Cookies(), func(cookie *http.Cookie) bool { return authz.IsOwnCookie(cookie.Name) })
	for _, cookie := range theirs[:min(len(theirs), maxDroppedCookies)] {
		http.SetCookie(w, &http.Cookie{Name: cookie.Name, Path: "/", MaxAge: -1, Secure: isSecure(r)})
	}
}

// AppUserOf returns the ID of the user whose valid session at a host name a request has, or "".
func (svc *Service) AppUserOf(s *directory.State, r *http.Request, host string) string {
	return svc.sessionAt(s, r, svc.appSite(r, host)).User
}

// TouchApp puts off the idle timeout of a session at a host name, if that is due.
func (svc *Service) TouchApp(w http.ResponseWriter, r *http.Request, host string) {
	if value, expires := svc.touchAt(r, svc.appSite(r, host)); value != "" {
		http.SetCookie(w, cookieAtApp(r, ActivityCookie, value, expires))
	}
}
