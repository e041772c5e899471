package guests

import (
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

// Routes returns the API. The wiki serves the guests themselves.
func (svc *Service) Routes() []route.Route {
	const links, settings = route.V1 + "access/links", route.V1 + "access/guests"
	return []route.Route{{
		Method: "GET", Path: links, Summary: "Lists the guest links that the caller may revoke.",
		Permission: route.Share, Limit: route.Costly, Handler: route.Returns(svc.serveList),
		Query: []route.Param{route.String("page", "Only those of this page, and of the pages below it.")},
	}, {
		Method: "POST", Path: links, Summary: "Makes a link that reads one page without a login.",
		Permission: route.Share, Handler: route.JSON(svc.serveAdd),
	}, {
		Method: "DELETE", Path: links + "/{id}", Summary: "Revokes a guest link.",
		Permission: route.Share, Handler: route.NoContent(svc.serveRevoke),
	}, {
		Method: "GET", Path: settings, Summary: "Tells whether guest links are allowed.",
		Permission: route.Admin, Handler: route.Returns(func(route.Call) (api.GuestSettings, error) { return svc.Settings() }),
	}, {
		Method: "PUT", Path: settings, Summary: "Allows guest links, or forbids them and ends all.",
		Permission: route.Admin, Handler: route.JSON(svc.serveSettings),
	}}
}

func (svc *Service) serveList(c route.Call) (api.List[api.GuestLink], error) {
	links, err := svc.List(c.Principal(), strings.Trim(c.Query("page"), "/"))
	return api.ListOf(links, ""), err
}

func (svc *Service) serveAdd(c route.Call, request api.GuestLinkRequest) (api.GuestLink, error) {
	c.NoStore()
	return svc.Add(c.Context(), c.Principal(), c.Origin(), request)
}

func (svc *Service) serveRevoke(c route.Call) error {
	return svc.Revoke(c.Context(), c.Principal(), c.Var("id"))
}

func (svc *Service) serveSettings(c route.Call, wanted api.GuestSettings) (api.GuestSettings, error) {
	return wanted, svc.SetSettings(c.Context(), c.Principal().Identity, wanted)
}
