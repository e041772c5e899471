package personal

import (
	"log/slog"
	"net/http"
	"net/url"
	"strings"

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
		if err != nil || !s.Sharing.Personal || !mayName(r, s.Sharing.Parent+"/") {
			return false
		}
		by := front.Principal(front.FromClient(r))
		if !by.Personal || folderOf(s, by.User) != "" || !mayName(r, s.Sharing.Parent+"/"+by.Name) {
			return false
		}
		if _, err := svc.Claim(r.Context(), by); err != nil {
			log.Warn("a user got no personal folder", "user", by.Name, "err", err)
		}
		return false
	}
}

// mayName reports whether a request has the beginning of a name in its address, or may have it in its body, which
// must stay unread here.
func mayName(r *http.Request, name string) bool {
	switch r.URL.Path {
	case route.V1 + "move", route.V1 + "import/items", route.V1 + "access/rules", "/-/files/":
		if r.Method == http.MethodPost || r.Method == http.MethodPut {
			return true
		}
	}
	query, _ := url.QueryUnescape(r.URL.RawQuery) // the route refuses a malformed one
	return query == "move" || strings.Contains(query, name) || strings.Contains(r.URL.Path, "/"+name)
}
