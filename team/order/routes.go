package order

import (
	"net/http"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

// Routes returns the API, and the address of the buttons that work without scripts.
func (t *Table) Routes() []route.Route {
	return []route.Route{{
		Method: http.MethodPost, Path: route.V1 + "order", Permission: authz.EditSome, Summary: "Moves a page or folder within its folder.",
		Handler: route.NoContent(func(c route.Call) error {
			var request api.OrderRequest
			if err := c.Host.ReadJSON(c.W, c.R, &request); err != nil {
				return err
			}
			return t.Move(c.Context(), c.Principal(), request)
		}).Accepts(route.Of[api.OrderRequest]()),
	}, {
		Method: http.MethodGet, Path: route.V1 + "order", Permission: authz.ReadSome, Summary: "Lists the folders that were arranged by hand.",
		Handler: route.Returns(func(c route.Call) (api.List[api.FolderOrder], error) {
			orders, err := t.List(c.Context(), c.Principal())
			return api.List[api.FolderOrder]{Items: orders}, err
		}),
	}, {
		Method: http.MethodPut, Path: route.V1 + "order", Permission: authz.EditSome, Summary: "Sets the order of whole folders.",
		Handler: route.JSON(func(c route.Call, request api.ArrangeRequest) (api.ArrangeResponse, error) {
			return t.Arrange(c.Context(), c.Principal(), request)
		}),
	}, {
		Method: http.MethodDelete, Path: route.V1 + "order", Permission: authz.EditSome, Summary: "Forgets how a folder was arranged.",
		Query: []route.Param{route.String("folder", "Empty for the top of the wiki.")},
		Handler: route.NoContent(func(c route.Call) error {
			return t.Reset(c.Context(), c.Principal(), strings.Trim(c.Query("folder"), "/"))
		}),
	}, {
		Method: http.MethodPost, Path: "/-/order", Permission: authz.EditSome, Summary: "Takes the buttons that arrange pages.",
		Handler: route.Handler{Serve: t.act, Request: route.FormBody()},
	}}
}

func (t *Table) act(c route.Call) error {
	form, err := c.Form()
	if err != nil {
		return err
	}
	if form.Has("reset") {
		err = t.Reset(c.Context(), c.Principal(), form.Get("reset"))
	} else {
		err = t.Step(c.Context(), c.Principal(), form.Get("up")+form.Get("down"), form.Has("up"))
	}
	if err == nil {
		c.Redirect(form.Get("next"))
	}
	return err
}
