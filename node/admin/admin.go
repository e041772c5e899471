// Package admin has the screens on which admins look after a node: the overview, backups, the export, mail and a further
// node. An admin is not the operator. So no screen takes a path, or shows a key, a join token or the content of a backup.
// For what only the operator can do, they show the commands.
package admin

import (
	"context"
	"embed"
	"html/template"
	"net/http"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/operate/backup"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/ui/media"
)

// Screens has what the screens know of their node. Requests call the functions concurrently.
type Screens struct {
	Machine
	// Diagnose returns the report of doctor. Unless it is thorough, it leaves out the slow checks.
	Diagnose func(ctx context.Context, thorough bool) api.Report

	Users                func() ([]api.User, error)
	GuestLinks           func(by authz.Principal) ([]api.GuestLink, error) // that work
	Visitor              func() authz.Principal
	HasEditToken, HasSSO bool

	// Space returns the bytes of each kind of data, or nil if they are not counted yet.
	Space func(context.Context) map[string]int64
	Disk  func() storage.Disk

	BackupPlan    backup.Plan
	Backups       func() backup.Status
	RequestBackup func()
	SwitchBackups func(on bool) error // nil if the operator decides

	Outside  route.Outside
	MailFrom string // empty without a mail server

	templates func(i18n.Language) parsed
}

//go:embed *.html
var files embed.FS

// parsed is the templates in one language.
type parsed struct {
	*template.Template
	err error
}

func parse(lang i18n.Language) parsed {
	size := func(bytes int64) string { return media.Size(lang, bytes) }
	t, err := lang.ParseFS(template.New("").Funcs(template.FuncMap{"size": size, "quote": words.Quote}), files, "*.html")
	return parsed{t, err}
}

// Routes returns the screens. Call it once.
func (s *Screens) Routes() []route.Route {
	s.templates = i18n.Each(parse)
	row := func(method, path, summary string, serve route.Func) route.Route {
		handler := route.Handler{Serve: serve, Response: route.Media("text/html")}
		if method == http.MethodPost {
			handler.Request = route.FormBody()
		}
		return route.Route{Method: method, Path: path, Permission: authz.Admin, Limit: route.Costly, Summary: summary, Handler: handler}
	}
	return []route.Route{
		row("GET", "/-/admin", "Shows who can get in, the copies, the disk, and what needs doing.", s.showOverview),
		row("GET", backupsPath, "Shows the scheduled backups of the node.", s.showBackups),
		row("POST", backupsPath, "Has a backup written now, or switches the daily backups of the node on or off.", s.switchBackups),
		row("GET", "/-/admin/export", "Offers all pages and files.", s.showExport),
		row("GET", "/-/admin/mail", "Shows whether the node sends mail.", s.showMail),
		row("POST", "/-/admin/mail", "Shows the commands that set up mail, and changes nothing.", s.showMailCommands),
		row("GET", "/-/admin/nodes", "Shows the commands that add a node.", s.showJoin),
	}
}

// write responds with page, whose body is the named template filled with data. The title of page is a message.
func (s *Screens) write(c route.Call, page route.Page, name string, data any) error {
	templates := s.templates(c.Language())
	if templates.err != nil {
		return templates.err
	}
	var body strings.Builder
	if err := templates.ExecuteTemplate(&body, name, data); err != nil {
		return err
	}
	page.Title, page.Body = c.Language().T(page.Title), template.HTML(body.String())
	c.NoStore()
	return c.Host.WritePage(c.W, c.R, page)
}

func (s *Screens) showExport(c route.Call) error {
	return s.write(c, route.Page{Title: i18n.Mark("Export")}, "export", s.Machine)
}

func (s *Screens) showJoin(c route.Call) error {
	return s.write(c, route.Page{Title: i18n.Mark("Add a node")}, "join", s.Machine)
}
