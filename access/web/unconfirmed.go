package web

import (
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// NamingUnconfirmed lets those of some API routes that can take a right away warn of the nodes that may lack the
// change. These are all that change or delete; POST only adds.
func (h *Handler) NamingUnconfirmed(routes []route.Route) []route.Route {
	warn := func(c route.Call) { c.Warn(api.Map(h.unconfirmedNotes(c), i18n.Message.String)...) }
	return api.Map(routes, func(r route.Route) route.Route {
		if strings.HasPrefix(r.Path, route.V1) && r.Method != http.MethodGet && r.Method != http.MethodPost {
			r.Handler = r.Handler.OnSuccess(warn)
		}
		return r
	})
}

// notingUnconfirmed is [Handler.NamingUnconfirmed] for a form.
func (h *Handler) notingUnconfirmed(act action) action {
	return func(c route.Call, form url.Values) (outcome, error) {
		result, err := act(c, form)
		if err == nil && result.Question == nil && result.Step == nil && result.Recovery == nil {
			result.Notes = append(result.Notes, h.unconfirmedNotes(c)...)
		}
		return result, err
	}
}

func (h *Handler) unconfirmedNotes(c route.Call) []i18n.Message {
	nodes := h.Unconfirmed(c.Context())
	if len(nodes) == 0 {
		return nil
	}
	return []i18n.Message{authz.UnconfirmedNote(nodes)}
}
