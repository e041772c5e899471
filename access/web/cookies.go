package web

import (
	"crypto/rand"
	"net/http"
	"strings"
	"time"

	"github.com/erwik/erwik/access/logins"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

// clientOf describes the browser of a call.
func clientOf(c route.Call) logins.Client {
	client := logins.Client{Address: c.Client(), Agent: c.R.UserAgent()}
	cookie, err := c.R.Cookie(logins.DeviceCookie)
	if err == nil {
		client.Device = cookie.Value
	}
	return client
}

// setSession gives a complete login to the browser, in place of any other.
func (h *Handler) setSession(c route.Call, s logins.Session) error {
	_ = h.Logins.EndReplaced(c.R, s) // the browser forgets its earlier login, even if the disk is full
	if err := h.Logins.NoteLogin(s, clientOf(c)); err != nil {
		return err
	}
	setPinnedCookie(c, logins.Cookie, s.Value, "/", time.Until(s.Expires))
	if s.Device != "" {
		setCookie(c, logins.DeviceCookie, s.Device, "/-/login", logins.DeviceTTL)
	}
	clearCookie(c, authz.EditCookie) // or its rights would be back when the login ends
	return nil
}

// useSession lets the rest of a request run under the login that its response sets.
func useSession(r *http.Request, s logins.Session) {
	earlier := r.Cookies()
	r.Header.Del("Cookie")
	r.AddCookie(&http.Cookie{Name: logins.Cookie, Value: s.Value})
	for _, cookie := range earlier {
		if cookie.Name != logins.Cookie && cookie.Name != authz.EditCookie {
			r.AddCookie(cookie)
		}
	}
}

// clearSession leaves a browser with the rights of a visitor.
func clearSession(c route.Call) {
	setPinnedCookie(c, logins.Cookie, "", "/", -time.Second)
	clearCookie(c, logins.ActivityCookie)
	clearCookie(c, authz.EditCookie)
}

// clearCookie deletes a cookie, if the browser may have it. That of the edit token is withheld from requests that
// another site has begun, such as the return from a provider.
func clearCookie(c route.Call, name string) {
	if len(c.R.CookiesNamed(name)) > 0 || c.R.Method == http.MethodGet {
		setCookie(c, name, "", "/", -time.Second)
	}
}

// setPinnedCookie also sets the cookie's [logins.Pin], if the browser will take it.
func setPinnedCookie(c route.Call, name, value, path string, ttl time.Duration) {
	setCookie(c, name, value, path, ttl)
	if c.Secure() {
		pinName, pinValue := logins.Pin(name, value)
		setCookie(c, pinName, pinValue, "/", ttl)
	}
}

func setCookie(c route.Call, name, value, path string, ttl time.Duration) {
	http.SetCookie(c.W, &http.Cookie{
		Name: name, Value: value, Path: path, MaxAge: int(ttl.Seconds()),
		HttpOnly: true, SameSite: http.SameSiteLaxMode, Secure: c.Secure(),
	})
}

// KeepingLogins returns an interceptor that also puts off the idle timeout of the requests that next leaves, and
// tells browsers whose login has ended.
func (h *Handler) KeepingLogins(next route.Interceptor) route.Interceptor {
	return func(front route.Front, w http.ResponseWriter, r *http.Request) bool {
		if next(front, w, r) {
			return true
		}
		if isForSharedCaches(r) {
			return false
		}
		set := func(name, value string, expires time.Time) {
			setCookie(route.Call{W: w, R: front.FromClient(r)}, name, value, "/", time.Until(expires))
		}
		expires, ended := h.Logins.Ended(r)
		if ended {
			set(endedCookie, rand.Text(), expires.Add(time.Hour)) // it must outlast the login's cookie
			return false
		}
		if !byPerson(r) {
			return false
		}
		value, expires := h.Logins.Touch(r)
		if value != "" {
			set(logins.ActivityCookie, value, expires)
		}
		return false
	}
}

// endedCookie changes with each response to a login that has ended. Pages vary by cookies, so the Back button no
// longer finds them in the browser's cache. The login's own cookie stays, because another node or a relaxed setting
// may still honor it.
const endedCookie = "erwik_ended"

// activeHeader marks the request with which a script reports that somebody is typing or clicking.
const activeHeader = "Erwik-Active"

// isForSharedCaches reports whether a request is for a file, whose response must set no cookie.
func isForSharedCaches(r *http.Request) bool {
	isFile := strings.HasPrefix(r.URL.Path, "/-/static/") || strings.HasPrefix(r.URL.Path, "/-/files/")
	return isFile && (r.Method == http.MethodGet || r.Method == http.MethodHead)
}

// byPerson reports whether somebody has opened a page, sent a form, typed or clicked. No other request of a script
// counts, whatever its method.
func byPerson(r *http.Request) bool {
	return r.Header.Get(activeHeader) != "" || strings.Contains(r.Header.Get("Accept"), "text/html")
}
