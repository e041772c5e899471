package html

import (
	"net/http"
	"net/url"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// authorCookie keeps the name that a reader has given, for forms that do not ask.
const authorCookie = "erwik_author"

// authorOf returns the author of a form, and keeps the name in a cookie. Forms without the
// field use the name in the cookie.
func authorOf(w http.ResponseWriter, r *http.Request, form url.Values) string {
	if !form.Has("author") {
		return keptAuthor(r)
	}
	name := form.Get("author")
	if _, err := page.ParseAuthor(name); err == nil && name != keptAuthor(r) {
		http.SetCookie(w, &http.Cookie{
			Name: authorCookie, Value: url.QueryEscape(name), Path: "/", MaxAge: 365 * 24 * 3600,
			HttpOnly: true, SameSite: http.SameSiteLaxMode, Secure: server.Secure(r),
		})
	}
	return name
}

// TypedName returns the name that a reader without an account has given, or "".
func TypedName(r *http.Request) string { return keptAuthor(r) }

// keptAuthor returns the name that the browser has kept, or "".
func keptAuthor(r *http.Request) string {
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

// keepLanguage keeps the language of a reader without an account in a cookie. Any other text removes that.
func keepLanguage(w http.ResponseWriter, r *http.Request, tag string) {
	lang, known := i18n.Parse(tag)
	cookie := &http.Cookie{
		Name: i18n.Cookie, Value: string(lang), Path: "/", MaxAge: 365 * 24 * 3600,
		HttpOnly: true, SameSite: http.SameSiteLaxMode, Secure: server.Secure(r),
	}
	if !known {
		cookie.MaxAge = -1
	}
	http.SetCookie(w, cookie)
}
