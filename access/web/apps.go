package web

import (
	"cmp"
	"net/http"
	"net/url"

	"github.com/erwik/erwik/access/apps"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// appLink is a row of the list of apps.
type appLink struct {
	Name, Host, URL string
	Allowed         []string // only for admins
}

// afterLogin marks the address of a handover to which the login leads back.
const afterLogin = "after_login"

func (h *Handler) appRoutes() []route.Route {
	list := screen[[]appLink]{name: "apps", title: i18n.Mark("Apps"), load: h.appLinks}
	return append(list.routes(h, "/-/apps", authz.Account, "Lists the apps that the user may open."), route.Route{
		Method: http.MethodGet, Path: apps.LoginPath, Permission: authz.Account, Limit: route.Costly,
		Summary: "Hands a login over to an app.", Handler: route.Handler{Serve: h.handOver}, Challenge: h.logInForApp,
	})
}

func (h *Handler) appLinks(c route.Call) ([]appLink, error) {
	wiki, err := url.Parse(cmp.Or(h.URL, c.Origin()))
	if err != nil {
		return nil, err
	}
	var links []appLink
	for _, app := range h.Apps.OpenTo(c.Principal()) {
		link := appLink{Name: app.Service, Host: app.Hosts[0], URL: apps.AddressOf(app, wiki).String() + "/"}
		if c.Principal().Can(authz.Admin) {
			if link.Allowed, err = h.Rules.DescribeAllowed(app.Allowed); err != nil {
				return nil, err
			}
		}
		links = append(links, link)
	}
	return links, nil
}

func (h *Handler) logInForApp(c route.Call) error {
	if p := c.Principal(); !p.Accounts || p.IsShutOut || p.Refusal != nil {
		return h.challenge(authz.Account)(c)
	}
	query := c.R.URL.Query()
	query.Set(afterLogin, "1")
	c.NoStore()
	c.Redirect("/-/login?" + url.Values{"next": {apps.LoginPath + "?" + query.Encode()}}.Encode())
	return nil
}

// handOver sends the browser to its app. After the login's form, the pages' security policy allows no redirect to another site.
func (h *Handler) handOver(c route.Call) error {
	c.NoStore()
	address, err := h.Apps.HandOver(c.R, c.Principal())
	if err != nil {
		return err
	}
	if c.Query(afterLogin) == "" {
		http.Redirect(c.W, c.R, address, http.StatusSeeOther)
		return nil
	}
	return h.forwardBy(c, "to app", i18n.Mark("Log in"), address)
}
