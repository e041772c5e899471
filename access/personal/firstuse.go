package personal

import (
	"log/slog"
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

// AtFirstUse claims the folder of a user whose request may need it, before the route finds out the user's rights.
// If that fails, the request goes on, and finds the folder closed.
func (svc *Service) AtFirstUse(next route.Interceptor, log *slog.Logger) route.Interceptor {
	return func(front route.Front, w http.ResponseWriter, r *http.Request) bool {
		if next(front, w, r) {
			return true
		}
		s, err := svc.dir.Current() // the route reports the error
		if err != nil || !s.Sharing.Personal || !addressHas(r, s.Sharing.Parent+"/") && !hidesTarget(r) {
			return false
		}
		if route.IsDrive(r.URL.Path) {
			route.TakePasswordAsToken(r)
		}
		by := front.Principal(front.FromClient(r))
		mayNeed := addressHas(r, s.Sharing.Parent+"/"+by.Name) || hidesTarget(r) && !by.Can(authz.Admin)
		if !mayNeed || !by.Personal || folderOf(s, by.User) != "" {
			return false
		}
		if _, err := svc.Claim(r.Context(), by); err != nil {
			log.Warn("a user got no personal folder", "user", by.Name, "err", err)
		}
		return false
	}
}

// addressHas reports whether the path or the query of a request has the beginning of a name.
func addressHas(r *http.Request, name string) bool {
	query, _ := url.QueryUnescape(r.URL.RawQuery) // the route refuses a malformed one
	return strings.Contains(r.URL.Path, "/"+name) || strings.Contains(query, name)
}

// hidesTarget reports whether a request, or the form that it asks for, has its target in the body, which must stay
// unread here.
func hidesTarget(r *http.Request) bool {
	switch r.URL.Path {
	case route.V1 + "move", route.V1 + "import/items", route.V1 + "access/rules", "/-/files/":
		return r.Method == http.MethodPost || r.Method == http.MethodPut
	}
	return r.URL.RawQuery == "move" || r.URL.RawQuery == "duplicate"
}
