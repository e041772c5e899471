package history

import (
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/layout"
)

// changeFilter limits a list of changes to one folder, one author, or both. An empty field does not limit, so the zero
// value matches all changes.
type changeFilter struct{ folder, author string }

// filterOf returns the filter that r asks for: the folder in ?in=, and the author in ?author=.
func filterOf(r *http.Request) changeFilter {
	query := r.URL.Query()
	return changeFilter{strings.Trim(query.Get("in"), "/"), strings.TrimSpace(query.Get("author"))}
}

// paths returns what limits the store's list of changes to the folder of f.
func (f changeFilter) paths() []storage.PathFilter {
	if f.folder == "" {
		return nil
	}
	return []storage.PathFilter{folderPaths(f.folder)}
}

// folderPaths is a [storage.PathFilter]. The folder "Team" has the page "Team" and the pages below it, but not "Teamwork".
type folderPaths string

func (f folderPaths) Has(path string) bool { return isWithin(server.ShownPath(path), string(f)) }

func (f folderPaths) MayHaveBelow(folder string) bool {
	overlaps := func(shown string) bool { return isWithin(shown, string(f)) || isWithin(string(f), shown) }
	return overlaps(folder) || overlaps(page.FilesFolder+folder)
}

func isWithin(name, folder string) bool {
	rest, found := strings.CutPrefix(name, folder)
	return found && (rest == "" || rest[0] == '/')
}

// bylines returns what spares the store's list of changes the commits of other authors, or nil if f names none.
func (f changeFilter) bylines() func(storage.Byline) bool {
	if f.author == "" {
		return nil
	}
	return f.isBy
}

// hasAuthor reports whether f names no author, or that of the revision r.
func (f changeFilter) hasAuthor(r *storage.Revision) bool {
	return f.author == "" || f.isBy(r.Byline())
}

// isBy reports whether a commit matches the author of f, ignoring case. A commit by Ann that the user Bob has
// imported or pushed matches "Ann", "Bob", and the byline with both names that lists link to.
func (f changeFilter) isBy(by storage.Byline) bool {
	author, sender := filterName(by.AuthorName), scoped.SenderAt(by.CommitterEmail).Name
	return strings.EqualFold(author, f.author) || strings.EqualFold(sender, f.author) ||
		strings.EqualFold(api.Byline(author, sender), f.author)
}

// filterName returns how the filter ?author= spells name, the author of a commit. That is name itself, except that
// edits without a name are by "Anonymous". The word is not translated, so that an address means the same in all
// languages.
func filterName(name string) string {
	if name == layout.Anonymous {
		return "Anonymous"
	}
	return name
}

// title returns the heading of the list that f selects, in the language lang, such as "Recent changes in Team by Ann".
func (f changeFilter) title(lang i18n.Language) string {
	switch {
	case f.folder != "" && f.author != "":
		return lang.T("Recent changes in %s by %s", f.folder, f.author)
	case f.folder != "":
		return lang.T("Recent changes in %s", f.folder)
	case f.author != "":
		return lang.T("Recent changes by %s", f.author)
	}
	return lang.T("Recent changes")
}

// query returns the query string that selects f and continues the list at cursor, such as "?cursor=12&in=Team". Empty
// values are left out; if all are empty, the result is "".
func (f changeFilter) query(cursor string) string {
	query := url.Values{}
	for name, value := range map[string]string{"in": f.folder, "author": f.author, "cursor": cursor} {
		if value != "" {
			query.Set(name, value)
		}
	}
	if len(query) == 0 {
		return ""
	}
	return "?" + query.Encode()
}

// RecentURL returns the address of the list of recent changes in folder, for other screens to link to.
func RecentURL(folder string) string {
	return "/-/recent" + changeFilter{folder: folder}.query("")
}
