package web

import (
	"html/template"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// wording turns the values of package access, which are English, into text for a reader.
type wording struct{ i18n.Language }

func (w wording) funcs() template.FuncMap {
	return template.FuncMap{
		"join": w.join, "role": w.role, "scope": w.scope, "audience": w.audience, "person": w.person, "people": w.people,
		"moment": w.moment, "actor": w.actor, "mark": w.mark, "pagePath": route.PagePath, "choice": choiceOf,
		"choiceFor": choiceFor, "otherNotes": otherNotes,
	}
}

func (w wording) join(names []string) string { return strings.Join(names, w.T(", ")) }

func (w wording) role(role api.Role) string {
	switch role {
	case api.RoleReader:
		return w.T("reader")
	case api.RoleEditor:
		return w.T("editor (a role)")
	case api.RoleAdmin:
		return w.T("admin")
	}
	return string(role)
}

func (w wording) scope(scope string) string {
	switch scope {
	case "read":
		return w.T("read (a scope)")
	case "write":
		return w.T("write (a scope)")
	case "admin":
		return w.T("admin (a scope)")
	}
	return scope
}

// actor translates the words that stand in place of a user's name. No user can have them.
func (w wording) actor(name string) string {
	switch name {
	case "everyone":
		return w.T("everyone")
	case "users":
		return w.T("users")
	case "admins":
		return w.T("admins")
	case "operator":
		return w.T("operator")
	case "(unknown name)":
		return w.T("(unknown name)")
	case rules.EditTokenHolders:
		return w.T("the edit token")
	}
	return name
}

// audience translates who meets a rule.
func (w wording) audience(lists rules.Audience) string {
	words := ""
	for _, list := range lists {
		names := w.join(api.Map(list, w.actor))
		if words != "" {
			names = w.T("%s, if also among %s", words, names)
		}
		words = names
	}
	return words
}

// person shows the login beside a display name. Each keeps its own direction of writing.
func (w wording) person(login, displayName string) template.HTML {
	isolated := func(text string) string { return "<bdi>" + template.HTMLEscapeString(text) + "</bdi>" }
	if displayName == "" {
		return template.HTML(isolated(w.actor(login)))
	}
	return template.HTML(isolated(displayName) + " (" + isolated(login) + ")")
}

func (w wording) people(all []api.User) template.HTML {
	return template.HTML(w.join(api.Map(all, func(u api.User) string { return string(w.person(u.Name, u.DisplayName) + w.mark(u.IsExternal)) })))
}

// mark follows the name of an external user.
func (w wording) mark(isExternal bool) template.HTML {
	if !isExternal {
		return ""
	}
	return template.HTML(` <span class="badge">` + template.HTMLEscapeString(w.T("external")) + "</span>")
}

// moment is a time with its hour, which the page's script writes in the reader's zone.
func (w wording) moment(t time.Time) template.HTML {
	t = t.UTC()
	return template.HTML(`<time data-moment datetime="` + t.Format(time.RFC3339) + `">` + w.Date(t) + t.Format(" 15:04 UTC") + "</time>")
}

// durationChoice is an entry of a list of durations. Its value is written as the API does.
type durationChoice struct {
	Value, Text string
	Chosen      bool
}

// durations returns the usual durations, and also chosen if a command has set another, so that a save keeps it.
func (w wording) durations(chosen string) []durationChoice {
	all := []durationChoice{
		{Value: "1h", Text: w.T("one hour")},
		{Value: "8h", Text: w.T("eight hours")},
		{Value: "24h", Text: w.T("one day")},
		{Value: "168h", Text: w.T("one week")},
		{Value: "720h", Text: w.T("thirty days")},
	}
	if i := slices.IndexFunc(all, func(c durationChoice) bool { return c.Value == chosen }); i >= 0 {
		all[i].Chosen = true
	} else if chosen != "" {
		all = append(all, durationChoice{chosen, chosen, true})
	}
	return all
}
