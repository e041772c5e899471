package web

import (
	"html/template"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/team/access/directory"
	"github.com/erwik/erwik/internal/team/access/rules"
)

// wording turns the values of package access, which are English, into text for a reader.
type wording struct{ i18n.Language }

func (w wording) funcs() template.FuncMap {
	return template.FuncMap{
		"join": w.join, "role": w.role, "scope": w.scope, "audience": w.audience, "person": w.person, "people": w.people,
		"moment": w.moment, "action": w.action, "actor": w.actor, "choice": choiceOf,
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

// audience translates who meets a rule. All lists must be met, so those that admit every user say nothing beside others.
func (w wording) audience(lists rules.Audience) string {
	for _, wide := range []string{directory.Everyone, directory.Users} {
		rest := slices.DeleteFunc(slices.Clone(lists), func(list []string) bool { return slices.Equal(list, []string{wide}) })
		if len(rest) > 0 {
			lists = rest
		}
	}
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
	return template.HTML(w.join(api.Map(all, func(u api.User) string { return string(w.person(u.Name, u.DisplayName)) })))
}

// moment is a time with its hour, which the page's script writes in the reader's zone.
func (w wording) moment(t time.Time) template.HTML {
	t = t.UTC()
	return template.HTML(`<time data-moment datetime="` + t.Format(time.RFC3339) + `">` + w.Date(t) + t.Format(" 15:04 UTC") + "</time>")
}

// action translates an entry of the audit log, which is stored in English. An unknown one stays so.
func (w wording) action(text string) string {
	if changes, found := strings.CutPrefix(text, "changed the settings of logins: "); found {
		return w.T("changed the settings of logins: %s", w.changes(changes))
	}
	subject, changes, listed := strings.Cut(text, ": ")
	if name, found := strings.CutPrefix(subject, "changed "); found && listed && !strings.Contains(name, " ") {
		return w.T("changed %s: %s", name, w.changes(changes))
	}
	if rest, found := strings.CutPrefix(text, "added the "); found {
		role, name, _ := strings.Cut(rest, " ")
		if directory.CheckRole(api.Role(role)) == nil {
			return w.T("added the %s %s", w.role(api.Role(role)), name)
		}
	}
	if rest, found := strings.CutPrefix(text, "joined as "); found {
		role, identity, _ := strings.Cut(rest, " through single sign-on, with the identity ")
		return w.T("joined as %s through single sign-on, with the identity %s", w.role(api.Role(role)), identity)
	}
	return w.Explain(text)
}

// changes translates a list of what has changed about a user, a group or the settings.
func (w wording) changes(list string) string {
	formats := []string{ // the first that fits counts
		i18n.Mark("added the outside name %s"), i18n.Mark("removed the outside name %s"), i18n.Mark("added %s"), i18n.Mark("removed %s"),
		i18n.Mark("name %s"), i18n.Mark("identity %s"), i18n.Mark("lifetime of claimed groups %s"), i18n.Mark("lifetime %s"),
		i18n.Mark("idle timeout %s"), i18n.Mark("second factor %s"), i18n.Mark("passwords %s"), i18n.Mark("invited only %s"),
		i18n.Mark("sign-up domains %s"), i18n.Mark("sign-up groups %s"),
	}
	return w.join(api.Map(strings.Split(list, ", "), func(change string) string {
		switch role, isRole := strings.CutPrefix(change, "role "); {
		case isRole:
			return w.T("role %s", w.role(api.Role(role)))
		case change == "created":
			return w.T("created (a group)")
		case change == "e-mail address":
			return w.T("e-mail address")
		}
		for _, format := range formats {
			if value, found := strings.CutPrefix(change, strings.TrimSuffix(format, "%s")); found {
				return w.T(format, value)
			}
		}
		return change
	}))
}
