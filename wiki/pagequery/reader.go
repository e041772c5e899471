package pagequery

import (
	"cmp"

	"github.com/erwik/erwik/internal/lib/calendar"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// Reader is what the meaning of a filter depends on.
type Reader struct {
	Today  calendar.Date
	Holder page.Name // the page that has the block, or ""
	Names  Names
}

// Names says which pages and people a name means, as far as one reader may know.
type Names interface {
	// PageOf returns the present name of what the target of a wikilink means in a page, or "".
	PageOf(target string, from page.Name) string
	// OldNames returns the names that a page has had.
	OldNames(name string) ([]string, error)
	// Owner returns a test of whether the person or group with a name is among the owners of a page.
	Owner(name string) (isAmong func(owners []string) bool, err error)
}

// NamesIn returns the names as the principal of a view knows them.
func NamesIn(wiki *server.View) Names { return viewNames{wiki} }

type viewNames struct{ wiki *server.View }

func (v viewNames) PageOf(target string, from page.Name) string {
	name, exists := markdown.Reference{Target: target, Wiki: true}.Find(v.wiki.Catalog.LinksOf(from))
	if !exists {
		return ""
	}
	return cmp.Or(string(v.wiki.Pages.RenamedTo(page.Name(name))), name)
}

func (v viewNames) OldNames(name string) ([]string, error) { return v.wiki.Pages.OldNames(name) }

func (v viewNames) Owner(name string) (func(owners []string) bool, error) { return v.wiki.Owner(name) }
