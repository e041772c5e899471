package wiki

import (
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/wiki/githttp"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// unused matches the other addresses below /-/.
const unused = "/-/{rest:(?s:.*)}"

type methods = server.Methods

// row is a [server.Route] for a table without field names.
type row struct {
	Path        string
	Summary     string
	ReadLimiter *limit.Requests
	Methods     methods
}

// table lists all routes, in the order in which they are tried. A row has an address, what
// it does for openapi.json, the limiter of its GET, and its actions. Use the limiter view for single pages and files,
// costly for lists and comparisons, and status for the state of the node.
func (h *Handler) table(calls map[string]server.OperatorCall) []row {
	const v1 = server.APIPrefix + "v1/"
	view, costly, status := h.Limits.Views, h.Limits.Costly, h.Limits.Status
	on := func(action server.Action) server.Action { // only tests have a wiki without services
		if h.Services == nil {
			return h.nothing
		}
		return action
	}
	rows := []row{
		{v1 + "pages", "Lists pages, the last changed first.", costly, methods{"GET": h.api.ListPages}},
		{v1 + "pages/{path:(?s:.*)}", "Reads, saves or deletes a page.", view, methods{"GET": h.api.GetPage, "PUT": h.ForEditors(h.api.PutPage), "DELETE": h.ForEditors(h.api.DeletePage)}},
		{v1 + "tree", "Lists one level of a folder.", costly, methods{"GET": h.api.GetTree}},
		{v1 + "backlinks/{path:(?s:.+)}", "Lists the pages that link to a page or file.", costly, methods{"GET": h.api.GetBacklinks}},
		{v1 + "search", "Finds pages by their words.", costly, methods{"GET": h.api.Search}},
		{v1 + "suggest", "Completes the name of a page.", view, methods{"GET": h.api.GetSuggestions}},
		{v1 + "tags", "Lists all tags.", costly, methods{"GET": h.api.ListTags}},
		{v1 + "wanted", "Lists missing pages to which others link.", costly, methods{"GET": h.api.ListWanted}},
		{v1 + "orphans", "Lists pages to which no other page links.", costly, methods{"GET": h.api.ListOrphans}},
		{v1 + "move", "Renames a page or a folder, and changes the links to it.", nil, methods{"POST": h.ForEditors(h.api.Move)}},
		{v1 + "revert", "Restores a revision of a page.", nil, methods{"POST": h.ForEditors(h.api.Revert)}},
		{v1 + "restore", "Restores a deleted page.", nil, methods{"POST": h.ForEditors(h.api.Restore)}},
		{v1 + "preview", "Renders a text.", nil, methods{"POST": h.ForEditors(h.html.Preview)}},
		{v1 + "convert", "Turns HTML into Markdown.", nil, methods{"POST": h.ForEditors(h.api.Convert)}},
		{v1 + "history/{path:(?s:.+)}", "Lists the revisions of a page or file.", costly, methods{"GET": h.api.GetHistory}},
		{v1 + "diff/{path:(?s:.+)}", "Compares two revisions of a page.", costly, methods{"GET": h.api.GetDiff}},
		{v1 + "blame/{path:(?s:.+)}", "Lists the lines of a page with their last authors.", costly, methods{"GET": h.api.GetBlame}},
		{v1 + "conflicts", "Lists pages and files in conflict.", costly, methods{"GET": h.api.ListConflicts}},
		{v1 + "recent", "Lists the last changes.", costly, methods{"GET": h.api.ListRecent}},
		{v1 + "status", "Describes the state of the node.", status, methods{"GET": h.api.GetStatus}},
		{v1 + "doctor", "Lists problems of the node, and what to do.", status, methods{"GET": h.api.GetDoctor}},
		{v1 + "network/{what:nodes|links|routes|graph|pending|bans}", "Describes the mesh.", costly, methods{"GET": h.api.GetNetwork}},
		{v1 + "network/services", "Lists the instances of all services.", view, methods{"GET": on(h.api.ListInstances)}},
		{v1 + "commits/{hash}", "Describes how a commit reached this node.", view, methods{"GET": h.api.GetCommit}},
		{server.EventsPath, "Streams the events of the mesh.", nil, methods{"GET": server.Stream(h.MeshEvents)}},
		{server.ChangesPath, "Streams pages that changed.", nil, methods{"GET": h.StreamChanges}},
		{v1 + "services", "Lists all services.", view, methods{"GET": on(h.api.ListServices)}},
		{v1 + "services/{service}", "Lists the instances of a service.", nil, methods{"GET": on(h.api.GetService)}},
		{v1 + "services/{service}/{id}", "Registers or removes an instance of a service.", nil, methods{"PUT": h.ForEditors(on(h.api.PutInstance)), "DELETE": h.ForEditors(on(h.api.DeleteInstance))}},
		{v1 + "round/{service}", "Lists working instances in turn, and edits the list on the page of the service.", nil, methods{"GET": on(h.api.GetRound), "POST": h.ForEditors(on(h.api.ChangeRound)), "DELETE": h.ForEditors(on(h.api.ChangeRound))}},
		{v1 + "files", "Lists files by name.", costly, methods{"GET": h.files.List}},
		{v1 + "backup", "Sends a backup of the whole node, for the operator.", nil, methods{"GET": h.api.GetBackup}},
		{v1 + "import", "Imports pages with their history, for the operator.", nil, methods{"POST": h.api.Import}},
		{v1 + "import/items", "Imports the current versions of pages, and merges them with later edits.", nil, methods{"POST": h.ForEditors(h.api.ImportItems)}},
		{v1 + "import/files/{path:(?s:.+)}", "Imports the current version of a file.", nil, methods{"PUT": h.ForEditors(h.api.ImportFile)}},
	}
	for _, name := range slices.Sorted(maps.Keys(calls)) {
		rows = append(rows, row{v1 + name, "Does the same as erwik " + strings.ReplaceAll(name, "/", " ") + ", for the operator.", nil, methods{"POST": h.api.Operator(calls[name])}})
	}
	return append(rows, []row{
		{"/-/static/{file:(?s:.+)}", "Serves the scripts and styles of the pages.", view, methods{"GET": h.html.Static}},
		{"/-/files", "Redirects to the list of files.", view, methods{"GET": toFiles}},
		{server.FilesPath, "Shows the list of files, and takes new ones from a form.", view, methods{"GET": h.files.ListPage, "POST": h.files.Upload}},
		{server.FilesPath + "{path:(?s:.+)}", "Reads, saves or deletes a file.", view, methods{"GET": h.files.Get, "PUT": h.ForEditors(h.files.Put), "DELETE": h.ForEditors(h.files.Delete), "POST": h.files.Post}},
		{"/-/recent", "Shows the last changes.", costly, methods{"GET": h.html.RecentPage}},
		{"/-/recent.atom", "Lists the newest changes as an Atom feed.", costly, methods{"GET": h.html.RecentFeed}},
		{"/-/deleted", "Shows deleted pages.", costly, methods{"GET": h.html.DeletedPage}},
		{"/-/nodes", "Shows the nodes of the mesh.", costly, methods{"GET": h.html.NodesPage}},
		{"/-/mesh", "Redirects to the list of nodes.", view, methods{"GET": toNodes}},
		{"/-/pages", "Shows all pages.", costly, methods{"GET": h.html.PagesPage}},
		{"/-/search", "Shows the pages that a search finds.", costly, methods{"GET": h.html.SearchPage}},
		{"/-/tags", "Shows all tags.", costly, methods{"GET": h.html.TagsPage}},
		{"/-/wanted", "Shows missing pages to which others link.", costly, methods{"GET": h.html.WantedPage}},
		{"/-/orphans", "Shows pages to which no other page links.", costly, methods{"GET": h.html.OrphansPage}},
		{"/-/backlinks/{path:(?s:.+)}", "Shows the pages that link to a page or file.", costly, methods{"GET": h.html.BacklinksPage}},
		{"/-/services", "Shows all services.", view, methods{"GET": on(h.html.ServicesPage)}},
		{"/-/services/{service}", "Shows a service, and lets people try it.", view, methods{"GET": on(h.html.ServicePage)}},
		{"/-/new", "Shows the form for a new page.", view, methods{"GET": h.html.NewPage}},
		{"/-/name", "Keeps the name of the reader.", view, methods{"GET": h.html.NameForm, "POST": h.html.Name}},
		{"/-/conflicts", "Shows pages and files in conflict.", costly, methods{"GET": h.html.ConflictsPage}},
		{"/-/login", "Takes the edit token.", view, methods{"GET": h.html.LoginForm, "POST": h.html.Login}},
		{openAPIPath, "Describes all routes in OpenAPI.", view, methods{"GET": h.describeRoutes}},
		{"/-/healthz", "Answers while the node runs.", nil, methods{"GET": h.api.Healthz}},
		{"/-/readyz", "Reports whether the node is ready.", nil, methods{"GET": h.api.Readyz}},
		{"/-/metrics", "Lists metrics for Prometheus.", status, methods{"GET": h.ServeMetrics}},
		{unused, "", view, methods{"GET": h.nothing, "POST": h.nothing, "PUT": h.nothing, "DELETE": h.nothing}},
		{"/-", "", view, methods{"GET": h.nothing}},
		{githttp.Path, "Explains how to clone the wiki with git.", view, methods{"GET": h.aboutGit}},
		{githttp.Path + "/info/refs", "Lists the branches for git.", view, methods{"GET": h.gitReferences}},
		{githttp.Path + "/git-upload-pack", "Sends commits to git.", nil, methods{"POST": h.gitFetch}},
		{githttp.Path + "/git-receive-pack", "Takes a push of git.", nil, methods{"POST": h.gitPush}},
		{githttp.Path + "/info/lfs/{rest:(?s:.*)}", "", view, methods{"GET": refuseLFS, "POST": refuseLFS}},
		{githttp.Path + "/{rest:(?s:.*)}", "", view, methods{"GET": h.nothing}},
		{"/registry/{what:list|get_ip|perform_update}", "Exchanges lists of services with other programs.", view, methods{"GET": on(h.api.GetRegistry)}},
		{"/registry/{what:register_instance|register_all}", "Takes services from other programs.", nil, methods{"POST": h.ForEditors(on(h.api.PostRegistry))}},
		{"/register/{what:register_instance}", "Takes a service from another program.", nil, methods{"POST": h.ForEditors(on(h.api.PostRegistry))}},
		{"/system/sitemap.json", "Lists the pages for Federated Wiki.", costly, methods{"GET": h.api.GetSitemap}},
		{"/favicon.png", "Serves the flag of the wiki for Federated Wiki.", view, methods{"GET": h.api.GetFlag}},
		{"/{page:[a-z0-9-]+\\.json}", "Reads a page for Federated Wiki, unless a page has this name.", costly, methods{"GET": h.federated, "POST": h.html.PostPage}},
		{"/robots.txt", "Asks search engines to leave out lists.", view, methods{"GET": robots}},
		{"/favicon.ico", "Serves the icon of the wiki.", view, methods{"GET": h.html.Icon}},
		{"/sitemap.xml", "", view, methods{"GET": h.nothing}},
		{"/{page:(?s:.*)}", "Shows or saves a page; with .md at the end, its text.", view, methods{"GET": h.getPage, "POST": h.html.PostPage}},
	}...)
}

// getPage serves a page, or who wrote it.
func (h *Handler) getPage(w http.ResponseWriter, r *http.Request) error {
	if r.URL.RawQuery != "" && r.URL.Query().Has("blame") {
		return h.html.BlamePage(w, r)
	}
	return h.html.GetPage(w, r)
}

// federated serves a page for Federated Wiki. A page whose name ends in .json wins, and so does its editor.
func (h *Handler) federated(w http.ResponseWriter, r *http.Request) error {
	if name, err := page.ParseName(mux.Vars(r)["page"]); err == nil {
		if p, err := h.Pages.Page(r.Context(), name); err != nil || p.Live || r.URL.Query().Has("edit") {
			return h.getPage(w, r)
		}
	}
	err := h.api.GetFederated(w, r)
	if errors.Is(err, page.ErrNoPage) {
		return h.getPage(w, r)
	}
	return err
}

// Routes lists all routes, so that tests can check that they cover them.
func (h *Handler) Routes() (all []server.Route) {
	for _, row := range h.table(nil) {
		all = append(all, server.Route(row))
	}
	return all
}

// routes returns the router. It neither cleans nor redirects paths, because
// page.ParseName defines valid names.
func (h *Handler) routes(calls map[string]server.OperatorCall) *mux.Router {
	router := mux.NewRouter().SkipClean(true)
	table := h.table(calls)
	h.openAPI = describe(h.Version, table)
	for _, row := range table {
		router.Path(row.Path).Handler(h.Dispatch(server.Route(row)))
	}
	router.NotFoundHandler = h.Dispatch(server.Route{Path: "none", Methods: methods{"GET": h.nothing}})
	return router
}

// nothing answers for unused addresses. An address with extra slashes at the end leads to
// the one without.
func (h *Handler) nothing(w http.ResponseWriter, r *http.Request) error {
	if bare := strings.TrimRight(r.URL.Path, "/"); bare != r.URL.Path && h.isUsed(bare) {
		server.ToBarePath(w, r)
		return nil
	}
	return server.ErrNoRoute
}

// isUsed reports whether an address below /-/ has a route.
func (h *Handler) isUsed(path string) bool {
	var found mux.RouteMatch
	if !strings.HasPrefix(path, "/-/") || !h.router.Match(&http.Request{Method: http.MethodGet, URL: &url.URL{Path: path}}, &found) || found.Route == nil {
		return false
	}
	template, err := found.Route.GetPathTemplate()
	return err == nil && template != unused
}

func toFiles(w http.ResponseWriter, r *http.Request) error {
	http.Redirect(w, r, server.FilesPath, http.StatusPermanentRedirect)
	return nil
}

func toNodes(w http.ResponseWriter, r *http.Request) error {
	http.Redirect(w, r, "/-/nodes", http.StatusPermanentRedirect)
	return nil
}

func robots(w http.ResponseWriter, r *http.Request) error {
	return server.AnswerText(w, r, http.StatusOK, "User-agent: *\nDisallow: /-/\n")
}
