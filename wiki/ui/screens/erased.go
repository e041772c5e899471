package screens

import (
	"net/http"
	"net/url"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/wiki/web"
)

// EraseURL returns where an admin erases a page or file, or one revision of it. For others it returns "".
func EraseURL(p authz.Principal, name, revision string) string {
	if !p.Can(authz.Admin) {
		return ""
	}
	query := url.Values{"path": {name}}
	if revision != "" {
		query.Set("rev", revision)
	}
	return "/-/erase?" + query.Encode()
}

// ErasedAgain warns after a save that has brought an erased content back.
func ErasedAgain(lang i18n.Language, r *http.Request) []web.Notice {
	if !r.URL.Query().Has("erased") {
		return nil
	}
	return []web.Notice{{Class: "warn", Text: lang.T("Exactly this content had been erased, and can be read again now.")}}
}
