package editing

import (
	"cmp"
	"net/url"
	"strings"

	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/page"
)

// Naming holds the fields of a form from which a page gets its name. People type a title and choose a folder;
// [Naming.Name] derives the name.
type Naming struct {
	Folder string // where the page will lie; empty for the top level
	Title  string // what the author has typed
	fixed  string // the title at the first upload; it decides the name, because the files already lie below that name
}

// NamingOf reads a Naming from the fields "in", "title" and "fixed" of a form or query. It trims slashes from the
// folder, and reduces the white space in titles to single spaces.
func NamingOf(fields url.Values) Naming {
	line := func(key string) string { return strings.Join(strings.Fields(fields.Get(key)), " ") }
	return Naming{Folder: strings.Trim(fields.Get("in"), "/"), Title: line("title"), fixed: line("fixed")}
}

// titleToName replaces the characters of a title that would start a subfolder in a page's name, or would need an escape
// in a wikilink.
var titleToName = strings.NewReplacer("/", "-", `\`, "-", "|", "-", "[", "(", "]", ")", "#", "")

// Name returns the name for a page with the title of n, directly in the folder of n. Characters that would make a
// subfolder or break a wikilink are replaced, and a long title is cut: "Q1/Q2 [draft]" in "Team" gives
// "Team/Q1-Q2 (draft)". Once a file was uploaded, the title of that moment counts. Name fails if the result is no valid
// name.
func (n Naming) Name() (page.Name, error) {
	segment := strings.TrimLeft(titleToName.Replace(cmp.Or(n.fixed, n.Title)), ". ")
	segment = strings.ToValidUTF8(segment[:min(len(segment), page.MaxSegment)], "")
	return page.ParseName(strings.TrimPrefix(n.Folder+"/"+strings.TrimSpace(segment), "/"))
}

// TwinOf returns an existing page whose name differs from the new name only in capitals, such as "Plan" for "plan", so
// that a screen can prevent an accidental duplicate. It returns "" if there is none, or if name itself exists. pages
// and names are the reader's views, so hidden pages are not revealed.
func TwinOf(pages *page.Service, names *catalog.Catalog, name page.Name) page.Name {
	if pages.Exists(string(name)) {
		return ""
	}
	for _, s := range names.Suggest(string(name), 3) {
		if strings.EqualFold(string(s.Name), string(name)) && pages.IsLive(s.Name) {
			return s.Name
		}
	}
	return ""
}
