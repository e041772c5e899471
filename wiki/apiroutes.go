package wiki

import (
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/server"
)

// Query parameters that several routes share.
var (
	paramLimit   = route.Int("limit", "The maximum number of items.")
	paramCursor  = route.String("cursor", "The field next of the previous response.")
	paramPrefix  = route.String("prefix", "Only names that begin with it.")
	paramRev     = route.String("rev", "The commit of an old revision.")
	paramQ       = route.String("q", "What to search for.")
	paramFormat  = route.String("format", "json or erlang.")
	paramBase    = route.String("base", "The commits that the change is based on.")
	paramAuthor  = route.String("author", "The name in the history.")
	paramSummary = route.String("summary", "Describes the change.")
)

// apiRoutes returns the JSON API of the wiki.
func (h *Handler) apiRoutes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: route.V1 + "pages", Permission: route.Read, Limit: route.Costly, Summary: "Lists pages, the last changed first.",
			Handler: responds(h.api.ListPages, route.Of[api.List[api.PageItem]]()),
			Query:   []route.Param{paramLimit, paramCursor, paramPrefix, route.String("tag", "Only pages with this tag."), route.String("order", "newest or name.")}},
		{Method: "GET", Path: route.V1 + "pages/{path:(?s:.*)}", Permission: route.Read, Summary: "Reads a page.",
			Handler: responds(h.api.GetPage, route.Of[api.Page]()),
			Query:   []route.Param{paramRev, route.String("fields", "nodes omits the text.")}},
		{Method: "PUT", Path: route.V1 + "pages/{path:(?s:.*)}", Permission: route.Edit, Summary: "Saves a page.",
			Handler: responds(h.api.PutPage, route.Of[api.Saved]()).Accepts(route.Of[api.SaveRequest]())},
		{Method: "DELETE", Path: route.V1 + "pages/{path:(?s:.*)}", Permission: route.Edit, Summary: "Deletes a page.",
			Handler: responds(h.api.DeletePage, route.Of[api.Saved]()), Query: []route.Param{paramBase, paramAuthor, paramSummary}},
		{Method: "GET", Path: route.V1 + "tree", Permission: route.Read, Limit: route.Costly, Summary: "Lists one level of a folder.",
			Handler: responds(h.api.GetTree, route.Of[api.List[catalog.Child]]()),
			Query:   []route.Param{paramLimit, paramCursor, route.String("path", "The folder.")}},
		{Method: "GET", Path: route.V1 + "backlinks/{path:(?s:.+)}", Permission: route.Read, Limit: route.Costly, Summary: "Lists the pages that link to a page or file.",
			Handler: responds(h.api.GetBacklinks, route.Of[api.List[catalog.Backlink]]()), Query: []route.Param{paramLimit, paramCursor}},
		{Method: "GET", Path: route.V1 + "search", Permission: route.Read, Limit: route.Costly, Summary: "Finds pages by their words.",
			Handler: responds(h.api.Search, route.Of[api.SearchResponse]()), Query: []route.Param{paramQ, paramLimit, paramCursor}},
		{Method: "GET", Path: route.V1 + "suggest", Permission: route.Read, Summary: "Completes the name of a page.",
			Handler: responds(h.api.GetSuggestions, route.Of[api.List[catalog.Suggestion]]()), Query: []route.Param{paramQ, paramLimit}},
		{Method: "GET", Path: route.V1 + "tags", Permission: route.Read, Limit: route.Costly, Summary: "Lists all tags.",
			Handler: responds(h.api.ListTags, route.Of[api.List[catalog.Tag]]()), Query: []route.Param{paramLimit, paramCursor}},
		{Method: "GET", Path: route.V1 + "wanted", Permission: route.Read, Limit: route.Costly, Summary: "Lists missing pages to which others link.",
			Handler: responds(h.api.ListWanted, route.Of[api.List[catalog.Wanted]]()), Query: []route.Param{paramLimit, paramCursor}},
		{Method: "GET", Path: route.V1 + "orphans", Permission: route.Read, Limit: route.Costly, Summary: "Lists pages to which no other page links.",
			Handler: responds(h.api.ListOrphans, route.Of[api.List[api.Orphan]]()), Query: []route.Param{paramLimit, paramCursor}},
		{Method: "POST", Path: route.V1 + "move", Permission: route.Edit, Summary: "Renames a page or a folder, and changes the links to it.",
			Handler: responds(h.api.Move, route.Of[api.Moved]()).Accepts(route.Of[api.MoveRequest]())},
		{Method: "POST", Path: route.V1 + "revert", Permission: route.Edit, Summary: "Restores a revision of a page.",
			Handler: responds(h.api.Revert, route.Of[api.Saved]()).Accepts(route.Of[api.RevertRequest]())},
		{Method: "POST", Path: route.V1 + "restore", Permission: route.Edit, Summary: "Restores a deleted page.",
			Handler: responds(h.api.Restore, route.Of[api.Saved]()).Accepts(route.Of[api.RestoreRequest]())},
		{Method: "POST", Path: route.V1 + "preview", Permission: route.Edit, Summary: "Renders a text.",
			Handler: responds(h.html.Preview, route.Of[api.Preview]()).Accepts(route.Of[api.PreviewRequest]())},
		{Method: "POST", Path: route.V1 + "convert", Permission: route.Edit, Summary: "Turns HTML into Markdown.",
			Handler: responds(h.api.Convert, route.Of[api.Converted]()).Accepts(route.Of[api.ConvertRequest]())},
		{Method: "GET", Path: route.V1 + "history/{path:(?s:.+)}", Permission: route.Read, Limit: route.Costly, Summary: "Lists the revisions of a page or file.",
			Handler: responds(h.api.GetHistory, route.Of[api.List[api.Revision]]()), Query: []route.Param{paramLimit, paramCursor}},
		{Method: "GET", Path: route.V1 + "diff/{path:(?s:.+)}", Permission: route.Read, Limit: route.Costly, Summary: "Compares two revisions of a page.",
			Handler: responds(h.api.GetDiff, route.Of[api.Diff]()),
			Query:   []route.Param{route.String("from", "The older commit."), route.String("to", "The newer commit.")}},
		{Method: "GET", Path: route.V1 + "blame/{path:(?s:.+)}", Permission: route.Read, Limit: route.Costly, Summary: "Lists the lines of a page with their last authors.",
			Handler: responds(h.api.GetBlame, route.Of[api.List[api.BlamedLine]]()), Query: []route.Param{paramLimit, paramCursor}},
		{Method: "GET", Path: route.V1 + "conflicts", Permission: route.Read, Limit: route.Costly, Summary: "Lists pages and files in conflict.",
			Handler: responds(h.api.ListConflicts, route.Of[api.List[api.Conflict]]()), Query: []route.Param{paramLimit, paramCursor}},
		{Method: "GET", Path: route.V1 + "recent", Permission: route.Read, Limit: route.Costly, Summary: "Lists the last changes.",
			Handler: responds(h.api.ListRecent, route.Of[api.List[api.Revision]]()), Query: []route.Param{paramLimit, paramCursor}},
		{Method: "GET", Path: route.V1 + "status", Permission: route.Read, Limit: route.Status, Summary: "Describes the state of the node.",
			Handler: responds(h.api.GetStatus, route.Of[api.Status]())},
		{Method: "GET", Path: route.V1 + "commits/{hash}", Permission: route.Read, Summary: "Describes how a commit reached this node.",
			Handler: responds(h.api.GetCommit, route.Of[api.Story]()),
			Query:   []route.Param{route.String("nodes", "all adds the hops of neighbors.")}},
		{Method: "GET", Path: server.EventsPath, Permission: route.Read, Limit: route.Unlimited, Summary: "Streams the events of the mesh.",
			Handler: responds(server.Stream(h.MeshEvents), route.Media("text/event-stream")), Query: []route.Param{paramFormat}},
		{Method: "GET", Path: server.ChangesPath, Permission: route.Read, Limit: route.Unlimited, Summary: "Streams pages that changed.",
			Handler: responds(h.StreamChanges, route.Media("text/event-stream")),
			Query:   []route.Param{paramFormat, route.String("nodes", "If present, adds the state of the mesh.")}},
		{Method: "POST", Path: route.V1 + "round/{service}", Permission: route.Edit, Summary: "Adds an address to the page of a service.",
			Handler: responds(h.ifServices(h.api.ChangeRound), route.Of[api.Saved]()).Accepts(route.Of[api.RoundRequest]())},
		{Method: "DELETE", Path: route.V1 + "round/{service}", Permission: route.Edit, Summary: "Removes an address from the page of a service.",
			Handler: responds(h.ifServices(h.api.ChangeRound), route.Of[api.Saved]()).Accepts(optional(route.Of[api.RoundRequest]())),
			Query:   []route.Param{route.String("address", "Replaces the body.")}},
		{Method: "GET", Path: route.V1 + "files", Permission: route.Read, Limit: route.Costly, Summary: "Lists files by name.",
			Handler: responds(h.files.List, route.Of[api.List[api.File]]()), Query: []route.Param{paramLimit, paramCursor, paramPrefix}},
		{Method: "GET", Path: route.V1 + "backup", Permission: route.Operate, Limit: route.Unlimited, Summary: "Sends a backup of the whole node, for the operator.",
			Handler: responds(h.api.GetBackup, route.Media("application/zstd"))},
		{Method: "POST", Path: route.V1 + "import", Permission: route.Operate, Summary: "Imports pages with their history, for the operator.",
			Handler: responds(h.api.Import, route.Media("application/x-ndjson")).Accepts(route.Media("application/x-ndjson"))},
		{Method: "POST", Path: route.V1 + "import/items", Permission: route.Edit, Summary: "Imports the current versions of pages, and merges them with later edits.",
			Handler: responds(h.api.ImportItems, route.Of[api.ImportResponse]()).Accepts(route.Of[api.ImportRequest]())},
		{Method: "PUT", Path: route.V1 + "import/files/{path:(?s:.+)}", Permission: route.Edit, Summary: "Imports the current version of a file.",
			Handler: responds(h.api.ImportFile, route.Of[api.ImportResponse]()).Accepts(route.Media("*/*")),
			Query: []route.Param{paramBase, paramAuthor, paramSummary, route.String("sha256", "The checksum of the body; required."),
				route.String("source", "Identifies the imported folder; required."), route.String("related", "Another name of the source; repeatable."),
				route.String("overwrite", "true replaces edits made in the wiki.")}},
	}
}
