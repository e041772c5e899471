package wiki

import (
	"fmt"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/httpapi"
	"github.com/erwik/erwik/wiki/ingest"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/proposal"
	"github.com/erwik/erwik/wiki/rename"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/undo"
)

// Query parameters that several routes share.
var (
	paramLimit    = route.Int("limit", "The maximum number of items.")
	paramCursor   = route.String("cursor", "The field next of the previous response.")
	paramPrefix   = route.String("prefix", "Only names that begin with it.")
	paramRev      = route.String("rev", "The commit of an old revision.")
	paramQ        = route.String("q", "What to search for.")
	paramOnly     = route.String("only", "What to search: pages or files. The default is both.")
	paramFormat   = route.String("format", "json or erlang.")
	paramArchived = route.String("archived", "last puts archived pages behind the others, and marks them.")
	paramBase     = route.String("base", "The commits that the change is based on.")
	paramAuthor   = route.String("author", "The name in the history.")
	paramSummary  = route.String("summary", "Describes the change.")
)

// apiRoutes returns the JSON API of the wiki.
func (h *Handler) apiRoutes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: route.V1 + "pages", Permission: authz.ReadSome, Limit: route.Costly, Summary: "Lists pages, the last changed first.",
			Handler: responds(h.api(inAPI.ListPages), route.Of[api.List[api.PageItem]]()),
			Query: []route.Param{
				paramLimit, paramCursor, paramPrefix, route.String("tag", "Only pages with this tag."), route.String("order", "newest or name."),
				route.String("in", "Only pages below this folder. With in, where, show or sort, items have properties, and come by name."),
				route.String("where", "A condition on a property, such as review < today; repeatable."),
				route.String("show", "A property to return; repeatable. The default is all."),
				route.String("sort", "The property to sort by, perhaps followed by desc."),
			}},
		{Method: "GET", Path: route.V1 + "properties", Permission: authz.ReadSome, Limit: route.Costly, Summary: "Lists the properties that pages use, with their commonest values.",
			Handler: route.Returns(h.listProperties), Query: []route.Param{route.String("in", "Only of pages below this folder.")}},
		{Method: "POST", Path: route.V1 + "properties", Permission: authz.EditSome, Summary: "Reads and changes the properties in a text, and saves nothing.",
			Handler: route.JSON(h.changeProperties)},
		{Method: "GET", Path: route.V1 + "pages/{path:(?s:.*)}", Permission: authz.ReadSome, Summary: "Reads a page.",
			Handler: responds(h.api(inAPI.GetPage), route.Of[api.Page]()),
			Query:   []route.Param{paramRev, route.String("fields", "nodes omits the text.")}},
		{Method: "PUT", Path: route.V1 + "pages/{path:(?s:.*)}", Permission: authz.EditSome, Summary: "Saves a page.",
			Handler: responds(h.api(inAPI.PutPage), route.Of[api.Saved]()).Accepts(route.Of[api.SaveRequest]()),
			Query: []route.Param{
				route.String("verbatim", "1, with keep_both, commits the text as it is, beside newer edits. Readers see their merge."),
				route.String("merge", "1, with keep_both, lets nodes resolve the conflict by themselves if the edits do not clash."),
			}},
		{Method: "DELETE", Path: route.V1 + "pages/{path:(?s:.*)}", Permission: authz.EditSome, Summary: "Deletes a page.",
			Handler: responds(h.api(inAPI.DeletePage), route.Of[api.Saved]()), Query: []route.Param{paramBase, paramAuthor, paramSummary}},
		{Method: "GET", Path: route.V1 + "tree", Permission: authz.ReadSome, Limit: route.Costly, Summary: "Lists one level of a folder.",
			Handler: responds(h.api(inAPI.GetTree), route.Of[api.List[catalog.Child]]()),
			Query:   []route.Param{paramLimit, paramCursor, route.String("path", "The folder.")}},
		{Method: "GET", Path: route.V1 + "backlinks/{path:(?s:.+)}", Permission: authz.ReadSome, Limit: route.Costly, Summary: "Lists the pages that link to a page or file.",
			Handler: responds(h.api(inAPI.GetBacklinks), route.Of[api.List[catalog.Backlink]]()), Query: []route.Param{paramLimit, paramCursor}},
		{Method: "GET", Path: route.V1 + "search", Permission: authz.ReadSome, Limit: route.Costly, Summary: "Finds pages by their words.",
			Handler: responds(h.api(inAPI.Search), route.Of[api.SearchResponse]()), Query: []route.Param{paramQ, paramOnly, paramLimit, paramCursor, paramArchived}},
		{Method: "GET", Path: route.V1 + "suggest", Permission: authz.ReadSome, Summary: "Completes the name of a page.",
			Handler: responds(h.api(inAPI.GetSuggestions), route.Of[api.List[api.Suggestion]]()), Query: []route.Param{paramQ, paramLimit, paramArchived}},
		{Method: "GET", Path: route.V1 + "tags", Permission: authz.ReadSome, Limit: route.Costly, Summary: "Lists all tags.",
			Handler: responds(h.api(inAPI.ListTags), route.Of[api.List[catalog.Tag]]()), Query: []route.Param{paramLimit, paramCursor}},
		{Method: "GET", Path: route.V1 + "wanted", Permission: authz.ReadSome, Limit: route.Costly, Summary: "Lists missing pages to which others link.",
			Handler: responds(h.api(inAPI.ListWanted), route.Of[api.List[catalog.Wanted]]()), Query: []route.Param{paramLimit, paramCursor}},
		{Method: "GET", Path: route.V1 + "orphans", Permission: authz.ReadSome, Limit: route.Costly, Summary: "Lists pages to which no other page links.",
			Handler: responds(h.api(inAPI.ListOrphans), route.Of[api.List[api.Orphan]]()), Query: []route.Param{paramLimit, paramCursor}},
		{Method: "POST", Path: route.V1 + "move", Permission: authz.EditSome, Summary: "Renames a page or a folder, and changes the links to it.",
			Handler: responds(h.api(inAPI.Move), route.Of[api.Moved]()).Accepts(route.Of[api.MoveRequest]())},
		{Method: "POST", Path: route.V1 + "revert", Permission: authz.EditSome, Summary: "Restores a revision of a page or file.",
			Handler: responds(h.api(inAPI.Revert), route.Of[api.Saved]()).Accepts(route.Of[api.RevertRequest]())},
		{Method: "POST", Path: route.V1 + "undo", Permission: authz.EditSome, Summary: "Takes back the edits of one author, and keeps all others.",
			Handler: route.JSON(h.undo)},
		{Method: "POST", Path: route.V1 + "restore", Permission: authz.EditSome, Summary: "Restores a deleted page or file.",
			Handler: responds(h.api(inAPI.Restore), route.Of[api.Saved]()).Accepts(route.Of[api.RestoreRequest]())},
		{Method: "POST", Path: route.V1 + "preview", Permission: authz.EditSome, Summary: "Renders a text.",
			Handler: responds(screen(h, inHTML.Editing, inEditing.Preview), route.Of[api.Preview]()).Accepts(route.Of[api.PreviewRequest]())},
		{Method: "POST", Path: route.V1 + "convert", Permission: authz.EditSome, Summary: "Turns HTML into Markdown.",
			Handler: responds(h.api(inAPI.Convert), route.Of[api.Converted]()).Accepts(route.Of[api.ConvertRequest]())},
		{Method: "POST", Path: route.V1 + "merge", Permission: authz.EditSome, Summary: "Merges the newer edits of a page into a text, and saves nothing.",
			Handler: responds(h.api(inAPI.Merge), route.Of[api.Merged]()).Accepts(route.Of[api.MergeRequest]())},
		{Method: "GET", Path: route.V1 + "history/{path:(?s:.+)}", Permission: authz.ReadSome, Limit: route.Costly, Summary: "Lists the revisions of a page or file.",
			Handler: responds(h.api(inAPI.GetHistory), route.Of[api.List[api.Revision]]()),
			Query:   []route.Param{paramLimit, paramCursor, route.String("follow", "1 lists the page or file of this name, under all its names.")}},
		{Method: "GET", Path: route.V1 + "diff/{path:(?s:.+)}", Permission: authz.ReadSome, Limit: route.Costly, Summary: "Compares two revisions of a page.",
			Handler: responds(h.api(inAPI.GetDiff), route.Of[api.Diff]()),
			Query:   []route.Param{route.String("from", "The older commit."), route.String("to", "The newer commit.")}},
		{Method: "GET", Path: route.V1 + "blame/{path:(?s:.+)}", Permission: authz.ReadSome, Limit: route.Costly, Summary: "Lists the lines of a page with their last authors.",
			Handler: responds(h.api(inAPI.GetBlame), route.Of[api.List[api.BlamedLine]]()), Query: []route.Param{paramLimit, paramCursor}},
		{Method: "GET", Path: route.V1 + "conflicts", Permission: authz.ReadSome, Limit: route.Costly, Summary: "Lists pages and files in conflict.",
			Handler: responds(h.api(inAPI.ListConflicts), route.Of[api.List[api.Conflict]]()), Query: []route.Param{paramLimit, paramCursor}},
		{Method: "GET", Path: route.V1 + "proposals", Permission: authz.ReadSome, Limit: route.Costly, Summary: "Proposes texts for conflicts whose edits do not clash, on pages that the caller may edit.",
			Handler: responds(h.listProposals, route.Of[api.List[api.ProposedText]]()), Query: []route.Param{paramCursor}},
		{Method: "POST", Path: route.V1 + "proposals/accept", Permission: authz.EditSome, Summary: "Resolves conflicts with their proposals.",
			Handler: route.JSON(h.acceptProposals)},
		{Method: "GET", Path: route.V1 + "merges", Permission: authz.ReadSome, Limit: route.Costly, Summary: "Lists pages whose merge may have changed the meaning.",
			Handler: responds(h.api(inAPI.ListMerges), route.Of[api.List[api.MergeToCheck]]()), Query: []route.Param{paramLimit, paramCursor}},
		{Method: "GET", Path: route.V1 + "recent", Permission: authz.ReadSome, Limit: route.Costly, Summary: "Lists the last changes.",
			Handler: responds(h.api(inAPI.ListRecent), route.Of[api.List[api.Revision]]()), Query: []route.Param{paramLimit, paramCursor}},
		{Method: "GET", Path: route.V1 + "status", Permission: authz.Read, Challenge: h.statusForMonitors, Limit: route.Status, Summary: "Describes the state of the node.",
			Handler: responds(h.api(inAPI.GetStatus), route.Of[api.Status]())},
		{Method: "GET", Path: route.V1 + "commits/{hash}", Permission: authz.ReadSome, Summary: "Describes how a commit reached this node.",
			Handler: responds(h.api(inAPI.GetCommit), route.Of[api.Story]()),
			Query:   []route.Param{route.String("nodes", "all adds the hops of neighbors.")}},
		{Method: "GET", Path: server.EventsPath, Permission: authz.Read, Limit: route.Unlimited, Summary: "Streams the events of the mesh.",
			Handler: responds(plain(h.StreamEvents), route.Media("text/event-stream")), Query: []route.Param{paramFormat}},
		{Method: "GET", Path: server.ChangesPath, Permission: authz.ReadSome, Limit: route.Unlimited, Summary: "Streams pages that changed.",
			Handler: responds(plain(h.StreamChanges), route.Media("text/event-stream")),
			Query:   []route.Param{paramFormat, route.String("nodes", "If present, adds the state of the mesh.")}},
		{Method: "POST", Path: route.V1 + "round/{service}", Permission: authz.EditSome, Summary: "Adds an address to the page of a service.",
			Handler: responds(h.ifServices(h.api(inAPI.ChangeRound)), route.Of[api.Saved]()).Accepts(route.Of[api.RoundRequest]())},
		{Method: "DELETE", Path: route.V1 + "round/{service}", Permission: authz.EditSome, Summary: "Removes an address from the page of a service.",
			Handler: responds(h.ifServices(h.api(inAPI.ChangeRound)), route.Of[api.Saved]()).Accepts(optional(route.Of[api.RoundRequest]())),
			Query:   []route.Param{route.String("address", "Replaces the body.")}},
		{Method: "GET", Path: route.V1 + "files", Permission: authz.ReadSome, Limit: route.Costly, Summary: "Lists files by name.",
			Handler: responds(h.files(inFiles.List), route.Of[api.List[api.File]]()), Query: []route.Param{paramLimit, paramCursor, paramPrefix}},
		{Method: "GET", Path: route.V1 + "files/deleted", Permission: authz.ReadSome, Limit: route.Costly, Summary: "Lists deleted files by name.",
			Handler: responds(h.listDeletedFiles, route.Of[api.List[api.DeletedFile]]()), Query: []route.Param{paramLimit, paramCursor, paramPrefix}},
		{Method: "GET", Path: route.V1 + "backup", Permission: authz.Operate, Limit: route.Unlimited, Summary: "Sends a backup of the whole node, for the operator.",
			Handler: responds(h.api(inAPI.GetBackup), route.Media("application/zstd")),
			Query: []route.Param{
				route.String("messages", "With false, the backup leaves out kept messages."),
				route.String("volumes", "With true, it also fetches the volumes of other hosts."),
			}},
		{Method: "POST", Path: route.V1 + "import", Permission: authz.Operate, Summary: "Imports pages with their history, for the operator.",
			Handler: responds(h.api(inAPI.Import), route.Media("application/x-ndjson")).Accepts(route.Media("application/x-ndjson"))},
		{Method: "POST", Path: route.V1 + "import/items", Permission: authz.EditSome, Summary: "Imports the current versions of pages, and merges them with later edits.",
			Handler: responds(h.api(inAPI.ImportItems), route.Of[api.ImportResponse]()).Accepts(route.Of[api.ImportRequest]())},
		{Method: "POST", Path: route.V1 + "import/readers", Permission: authz.EditSome, Summary: "Tells an import which names have more readers than others.",
			Handler: route.JSON(h.compareReaders)},
		{Method: "PUT", Path: route.V1 + "import/files/{path:(?s:.+)}", Permission: authz.EditSome, Summary: "Imports the current version of a file.",
			Handler: responds(h.api(inAPI.ImportFile), route.Of[api.ImportResponse]()).Accepts(route.Media("*/*")),
			Query: []route.Param{paramBase, paramAuthor, paramSummary, route.String("sha256", "The checksum of the body; required."),
				route.String("source", "Identifies the imported folder; required."), route.String("related", "Another name of the source; repeatable."),
				route.String("unrelated", "true says that earlier imports with this source were of another folder."),
				route.String("time", "When the file was written, as in RFC 3339. It counts only for the operator."),
				route.String("overwrite", "true replaces edits made in the wiki.")}},
	}
}

func (h *Handler) compareReaders(c route.Call, request api.ReadersRequest) (api.ReadersResponse, error) {
	if len(request.Pairs) > api.MaxImportItems {
		return api.ReadersResponse{}, api.BadRequest("body", "a list has more than %d entries", api.MaxImportItems)
	}
	return ingest.CompareReaders(h.For(c.Principal()).Readers, request.Pairs)
}

func (h *Handler) undo(c route.Call, request api.UndoRequest) (list api.List[api.Undone], err error) {
	leave, err := h.Limits.Costly.Enter(c.Context(), h.ClientOf(c.R))
	if err != nil {
		return list, err
	}
	defer leave()
	view := h.For(c.Principal())
	mayMove := func(from, to page.Name) error {
		if request.Confirm {
			return nil
		}
		if err := rename.CheckOne(view.Readers, string(from), string(to)); err != nil {
			return fmt.Errorf(`%w; if that is intended, add --yes or "confirm": true`, err)
		}
		return nil
	}
	all, err := undo.Run(c.Context(), view.Store, view.Pages, request, mayMove)
	return api.ListOf(all, ""), err
}

func (h *Handler) listDeletedFiles(c route.Call) error {
	limit, err := server.LimitOf(c.R)
	if err != nil {
		return err
	}
	query := c.R.URL.Query()
	all, next, err := httpapi.ListDeletedFiles(h.For(c.Principal()), query.Get("prefix"), query.Get("cursor"), limit)
	if err != nil {
		return err
	}
	return server.AnswerJSON(c.W, c.R, http.StatusOK, api.ListOf(all, next))
}

func (h *Handler) listProposals(c route.Call) error {
	all, next, err := proposal.List(c.Context(), h.For(c.Principal()), c.R.URL.Query().Get("cursor"))
	if err != nil {
		return err
	}
	return server.AnswerJSON(c.W, c.R, http.StatusOK, api.ListOf(all, next))
}

func (h *Handler) acceptProposals(c route.Call, request api.AcceptRequest) (api.List[api.AcceptedProposal], error) {
	results, err := proposal.Accept(c.W, c.R, h.For(c.Principal()), request)
	return api.ListOf(results, ""), err
}
