package history

import (
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/html/internal/layout"
	"github.com/erwik/erwik/wiki/internal/scoped"
	"github.com/erwik/erwik/wiki/server"
)

// changeFilter chooses changes. The zero value chooses all.
type changeFilter struct{ folder, author string }

// filterOf reads ?in= and ?author=.
func filterOf(r *http.Request) changeFilter {
	query := r.URL.Query()
	return changeFilter{strings.Trim(query.Get("in"), "/"), strings.TrimSpace(query.Get("author"))}
}

func (f changeFilter) has(c *storage.Revision) bool {
	if f.author != "" && !f.isBy(c.Commit) {
		return false
	}
	rest, found := strings.CutPrefix(server.ShownPath(c.Path), f.folder)
	return f.folder == "" || found && (rest == "" || rest[0] == '/')
}

// isBy reports whether the filter names the author of a commit, its sender, or both as lists show them.
func (f changeFilter) isBy(c *storage.Commit) bool {
	author := person(c.Author.Name)
	return strings.EqualFold(author, f.author) || strings.EqualFold(scoped.SenderOf(c).Name, f.author) ||
		strings.EqualFold(scoped.Byline(author, c), f.author)
}

// person is how a filter calls the author of an edit, in all languages.
func person(name string) string {
	if name == layout.Anonymous {
		return "Anonymous"
	}
	return name
}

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

// query returns the filter and a cursor as the end of an address.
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

func RecentURL(folder string) string {
	return "/-/recent" + changeFilter{folder: folder}.query("")
}
