package layout

import (
	"net/http"
	"net/url"
	"time"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// authorCookie names the cookie that keeps the author's name which a reader has typed, for forms that do not ask for
// one.
const authorCookie = "erwik_author"

// AuthorOf returns the author's name that the submitted form gives. It stores a new, valid name in a cookie through w,
// so that the reader need not type it again. A form without the field "author", such as a single button, gets the name
// from the cookie of r.
func AuthorOf(w http.ResponseWriter, r *http.Request, form url.Values) string {
	if !form.Has("author") {
		return TypedName(r)
	}
	name := form.Get("author")
	if _, err := page.ParseAuthor(name); err == nil && name != TypedName(r) {
		http.SetCookie(w, &http.Cookie{
			Name: authorCookie, Value: url.QueryEscape(name), Path: "/", MaxAge: 365 * 24 * 3600,
			HttpOnly: true, SameSite: http.SameSiteLaxMode, Secure: server.Secure(r),
		})
	}
	return name
}

// TypedName returns the author's name that the sender of r last typed into a form, as [AuthorOf] has stored it in a
// cookie. It returns "" if the cookie is missing or invalid. Nobody has verified the name.
func TypedName(r *http.Request) string {
	cookie, err := r.Cookie(authorCookie)
	if err != nil {
		return ""
	}
	name, err := url.QueryUnescape(cookie.Value)
	if err != nil {
		return ""
	}
	if _, err := page.ParseAuthor(name); err != nil {
		return ""
	}
	return name
}

// ReaderZone returns the time zone that the browser reports in a cookie of r, or UTC if there is no valid one. Lists of
// changes need the zone to begin each day at the reader's midnight.
func ReaderZone(r *http.Request) *time.Location { return route.Zone(r, time.UTC) }
