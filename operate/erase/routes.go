package erase

import (
	_ "embed"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

const (
	address = "/-/erase"
	// maxShown is how many erasures the page lists.
	maxShown = 100
)

//go:embed page.html
var pageHTML string

var renderPage = route.Template[view](pageHTML)

// view is what page.html shows: a plan, or the forms and the list.
type view struct {
	Request  api.EraseRequest
	Plan     *api.ErasePlan
	Erasures []api.Erasure
	// Words and Binary are the answers so far: "erase", "keep", or none.
	Words, Binary string
	Changed       bool // the plan is not the one that was agreed to
}

// Routes returns the API and the page for admins.
func (s *Service) Routes() []route.Route {
	return []route.Route{{
		Method: http.MethodGet, Path: route.V1 + "erasures", Permission: authz.Admin, Summary: "Lists the erasures, and which nodes are done.",
		Handler: route.Returns(func(route.Call) (api.List[api.Erasure], error) {
			return api.ListOf(s.describeAll(s.cfg.Ledger.All()), ""), nil
		}),
	}, {
		Method: http.MethodPost, Path: route.V1 + "erasures", Permission: authz.Admin,
		Summary: "Says what an erasure would take out of the history, and does it if yes is set.",
		Handler: route.JSON(s.onErase),
	}, {
		Method: http.MethodPost, Path: route.V1 + "erasures/confirm", Permission: authz.Operate,
		Summary: "Lists the erasures that this node only hides, and destroys their content if yes is set.",
		Handler: route.JSON(func(c route.Call, request api.EraseConfirmation) (api.List[api.Erasure], error) {
			held, err := s.confirm(c.Context(), c.Principal(), request)
			return api.ListOf(held, ""), err
		}),
	}, {
		Method: http.MethodPost, Path: route.V1 + "erasures/cancel", Permission: authz.Operate,
		Summary: "Says what the cancellation of a held erasure would bring back, and does it if yes is set.",
		Handler: route.JSON(func(c route.Call, request api.EraseCancellation) (api.CancelPlan, error) {
			return s.cancel(c.Context(), c.Principal(), request)
		}),
	}, {
		Method: http.MethodGet, Path: address, Permission: authz.Admin, Summary: "Shows the forms for an erasure, and the earlier ones.",
		Query:   []route.Param{route.String("path", "a page, or a file below -/files/"), route.String("rev", "one of its revisions")},
		Handler: route.HTML(s.onPage),
	}, {
		Method: http.MethodPost, Path: address, Permission: authz.Admin, Summary: "Shows the preview of an erasure, or begins it.",
		Handler: route.Handler{Serve: s.onForm, Request: route.FormBody(), Response: route.Media("text/html")},
	}}
}

func (s *Service) onErase(c route.Call, request api.EraseRequest) (api.ErasePlan, error) {
	p, err := s.erase(c.Context(), c.Principal(), request)
	if err != nil {
		return api.ErasePlan{}, err
	}
	return p.in(i18n.Message.String), nil
}

func (s *Service) onPage(c route.Call) (route.Page, error) {
	all := s.cfg.Ledger.All()
	return render(c, view{
		Request:  api.EraseRequest{Path: c.Query("path"), Revisions: strings.Fields(c.Query("rev"))},
		Erasures: s.describeAll(all[max(0, len(all)-maxShown):]),
	})
}

func (s *Service) onForm(c route.Call) error {
	form, err := c.Form()
	if err != nil {
		return err
	}
	v := view{Words: form.Get("words"), Binary: form.Get("binary")}
	v.Request = api.EraseRequest{
		Kind: form.Get("kind"), Text: form.Get("text"), Path: form.Get("path"), Revisions: form["rev"],
		Reason: form.Get("reason"), Plan: form.Get("plan"), Yes: form.Get("plan") != "",
		WholeWords: v.Words == "keep", SkipBinary: v.Binary == "keep", Except: slices.Compact(slices.Sorted(slices.Values(form["except"]))),
	}
	p, err := s.erase(c.Context(), c.Principal(), v.Request)
	v.Changed = errors.Is(err, errPlanChanged)
	if err != nil && !v.Changed {
		return err
	}
	if p.Erased {
		c.Redirect(address + "#erasures")
		return nil
	}
	route.ForgetForm(c.R) // a preview changes nothing, and its text must not stay in memory
	v.Plan = new(p.in(c.Language().Translate))
	page, err := render(c, v)
	if err != nil {
		return err
	}
	if v.Changed {
		page.Status = http.StatusConflict
	}
	return c.Host.WritePage(c.W, c.R, page)
}

func render(c route.Call, v view) (route.Page, error) {
	c.NoStore() // a preview has the text
	lang := c.Language()
	body, err := renderPage(lang, v)
	return route.Page{Title: lang.T("Erase from the history"), Body: body}, err
}
