package layout

import (
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// authorCookie keeps the name that a reader has given, for forms that do not ask.
const authorCookie = "erwik_author"

// AuthorOf returns the author of a form, and keeps the name in a cookie. Forms without the
// field use the name in the cookie.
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

// TypedName returns the name that the browser has kept, or "".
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

// zoneCookie holds the reader's distance from UTC. The script of each page sets it.
const zoneCookie = "erwik_zone"

// ReaderZone returns the time zone of the browser, or UTC.
func ReaderZone(r *http.Request) *time.Location {
	cookie, err := r.Cookie(zoneCookie)
	if err != nil {
		return time.UTC
	}
	return ParseZone(cookie.Value, time.UTC)
}

// ParseZone returns the zone that lies some minutes east of UTC, or another for any other text.
func ParseZone(east string, otherwise *time.Location) *time.Location {
	const farthest = 14 * 60
	minutes, err := strconv.Atoi(east)
	if err != nil || minutes < -farthest || minutes > farthest {
		return otherwise
	}
	return time.FixedZone("", minutes*60)
}
