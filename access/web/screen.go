package web

import (
	"errors"
	"html/template"
	"net/http"
	"net/url"
	"strings"
	"unicode"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// screen is a page whose forms are posted to its own address. Its template has its name.
type screen[Data any] struct {
	name, title string // the title is a message
	load        func(route.Call) (Data, error)
	act         action // nil without forms
}

// action takes a form.
type action func(route.Call, url.Values) (outcome, error)

// outcome is what a form has done.
type outcome struct {
	Done     string // a message
	about    []any  // its arguments
	Secret   string // shown once, for copying
	Better   string // the same link for other machines, if Secret leads to loopback
	Invited  invitationResult
	Warnings []string
	Notes    []i18n.Message // warnings with their keys
	// Each of the rest replaces the page. A step also does that after an error.
	Step     *step
	Recovery *recoveryCodes
	Question *question
	redirect string
}

// withLink shows a link that is meant for somebody else.
func (o outcome) withLink(link string, outside route.Outside) outcome {
	o.Secret, o.Better = link, outside.Better(link)
	if o.Better == "" {
		o.Notes = outside.Notes(link)
	}
	return o
}

// view is what a template gets.
type view[Data any] struct {
	Name string
	Data Data
	outcome
	Text    template.HTML // of Done
	Problem *api.Error
	Onward  string           // where the form would have led, had there been nothing to note
	Earlier []invitationLink // that the page has shown before this form was sent
	Bare    bool             // a script shows it in a dialog
	Form    url.Values       // of a refused form, or else the query; the server fills in the visible fields
}

func (s screen[Data]) routes(h *Handler, path string, permission authz.Permission, summary string) []route.Route {
	if s.act != nil && permission != authz.Public { // the public forms only log in
		s.act = h.notingUnconfirmed(s.act)
	}
	handler := route.Handler{Response: route.Media("text/html"), Serve: func(c route.Call) error { return s.serve(h, c) }}
	rows := []route.Route{{Method: http.MethodGet, Path: path, Permission: permission, Summary: summary, Handler: handler}}
	if s.act != nil {
		rows = append(rows, route.Route{
			Method: http.MethodPost, Path: path, Permission: permission, Summary: "Takes the forms of this page.",
			Handler: handler.Accepts(route.FormBody()),
		})
	}
	for i := range rows {
		rows[i].Challenge = h.challenge(permission)
	}
	return rows
}

func (s screen[Data]) serve(h *Handler, c route.Call) (err error) {
	c.NoStore()
	lang := c.Language()
	page := route.Page{Title: s.title, Bare: c.R.URL.Query().Has("bare")}
	v := view[Data]{Name: s.name, Form: c.R.URL.Query(), Bare: page.Bare}
	if c.R.Method == http.MethodPost && s.act != nil {
		form, err := h.readForm(c)
		if err != nil {
			return err
		}
		v.Earlier = earlierLinks(form)
		result, err := s.act(c, form)
		switch {
		case errors.As(err, &v.Problem):
			v.Form, v.Step, page.Status = form, result.Step, v.Problem.Status
		case err != nil:
			return err
		case result.redirect != "" && len(result.Notes) == 0:
			c.Redirect(result.redirect)
			return nil
		default:
			v.outcome, v.Form = result, nil
		}
	}
	if v.Secret != "" || v.Step != nil || v.Recovery != nil {
		c.ShowOnce()
	}
	shown := s.name
	switch {
	case v.redirect != "":
		shown, v.Onward = "onward", route.LocalPath(v.redirect)
	case v.Question != nil:
		shown, page.Title, page.Status = "question", i18n.Mark("Change who can read?"), http.StatusConflict
	case v.Step != nil:
		shown, page.Title = "step", i18n.Mark("Second factor")
	case v.Recovery != nil:
		shown, page.Title = "recovery", i18n.Mark("Recovery codes")
	default:
		v.Data, err = s.load(c)
		if who, ok := any(v.Data).(invited); ok && who.Name == "" {
			page.Title = i18n.Mark("Set up this wiki")
		}
	}
	if err != nil {
		return err
	}
	v.Text = lang.Markup(v.Done, v.about...)
	return write(h, c, page, shown, v)
}

// write responds with a template inside a page, whose title is a message.
func write[Data any](h *Handler, c route.Call, page route.Page, name string, data Data) error {
	lang := c.Language()
	templates := h.templates(lang)
	if templates.err != nil {
		return templates.err
	}
	var body strings.Builder
	if err := templates.ExecuteTemplate(&body, name, data); err != nil {
		return err
	}
	page.Title, page.Body = lang.T(page.Title), template.HTML(body.String())
	return c.Host.WritePage(c.W, c.R, page)
}

// listOf splits names at commas and spaces.
func listOf(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
}

func actor(c route.Call) authz.Identity { return c.Principal().Identity }

func errAction(form url.Values) error {
	return api.BadRequest("action", "%.40q is no button of this page", form.Get("action"))
}

// optional returns nil for a field that a form lacks.
func optional(form url.Values, field string) *string {
	if !form.Has(field) {
		return nil
	}
	return new(form.Get(field))
}
