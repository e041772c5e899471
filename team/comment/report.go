package comment

import (
	"html/template"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
)

// maxListed is how many names a sentence lists.
const maxListed = 20

// report is what a writer is told about notifications.
type report struct {
	Sentences []string
	Warns     bool
}

var renderReport = route.Template[report](`{{if .Sentences}}<div class="callout{{if .Warns}} warn{{end}}" role="status" data-notified>` +
	`{{range .Sentences}}<p>{{.}}</p>{{end}}</div>{{end}}`)

func reportHTML(lang i18n.Language, n api.Notified) (template.HTML, error) {
	list := func(names []string) string {
		if len(names) > maxListed {
			names = append(names[:maxListed:maxListed], lang.T("%d more people", len(names)-maxListed))
		}
		return lang.List(names)
	}
	var r report
	say := func(count int, isWarning bool, sentence string) {
		if count > 0 {
			r.Sentences, r.Warns = append(r.Sentences, sentence), r.Warns || isWarning
		}
	}
	nobody := list(api.Map(n.Nobody, func(name string) string { return "@" + name }))
	say(len(n.Told), false, lang.T("Notified: %s.", list(api.Map(n.Told, api.Person.String))))
	say(len(n.CannotRead), true, lang.T("Not notified, because they cannot read this page: %s.", list(api.Map(n.CannotRead, api.Person.String))))
	say(n.MembersWhoCannotRead, true, lang.T("%d members of the groups cannot read this page, and were not notified.", n.MembersWhoCannotRead))
	say(n.Omitted, true, lang.T("%d more were not notified, because the text mentions too many.", n.Omitted))
	say(len(n.Nobody), true, lang.T("Nobody was notified by %s.", nobody))
	if n.NeedsLogin {
		say(1, true, lang.T("Mentions in a page notify only if you are logged in."))
	}
	return renderReport(lang, r)
}

// Routes returns the report that a page shows after a save.
func (m *PageMentions) Routes() []route.Route {
	return []route.Route{{
		Method: "GET", Path: "/-/notified/{path:(?s:.+)}", Permission: authz.EditSome, Limit: route.Costly,
		Summary: "Shows the writer of an edit whom its mentions have notified, without the page layout.",
		Query:   []route.Param{route.String("commit", "The edit.")},
		Handler: route.HTML(func(c route.Call) (route.Page, error) {
			commit, err := storage.ParseHash(c.Query("commit"))
			if err != nil {
				return route.Page{}, api.BadRequest("commit", "%v", err)
			}
			notified, err := m.Report(c.Context(), c.Principal(), c.Var("path"), commit)
			if err != nil {
				return route.Page{}, err
			}
			c.NoStore()
			body, err := reportHTML(c.Language(), notified)
			return route.Page{Body: body, Bare: true}, err
		}),
	}}
}
