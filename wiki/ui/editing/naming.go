package editing

import (
	"cmp"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/lib/clip"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/page"
)

// Naming holds the fields of a form from which a page gets its name. People type a title and choose a folder;
// [Naming.Name] derives the name.
type Naming struct {
	Folder string // where the page will lie; empty for the top level
	Title  string // what the author has typed
	fixed  string // the title at the first upload; it decides the name, because the files already lie below that name
	base   string // the commit of the page, once this form has saved it and its author has typed on
}

// NamingOf reads the fields of a form or query that determine a new page's name: its folder ("in"), its title
// ("title"), the title that it had when a file was first attached ("fixed"), and the commit that the form has saved
// already ("base"). It trims slashes from the folder, and collapses white space in the titles.
func NamingOf(fields url.Values) Naming {
	line := func(key string) string { return strings.Join(strings.Fields(fields.Get(key)), " ") }
	return Naming{Folder: strings.Trim(fields.Get("in"), "/"), Title: line("title"), fixed: line("fixed"), base: line("base")}
}

// titleToName replaces the characters of a title that would start a subfolder in a page's name, or would need an escape
// in a wikilink.
var titleToName = strings.NewReplacer("/", "-", `\`, "-", "|", "-", "[", "(", "]", ")", "#", "")

// Name returns the name for a page with the title of n, directly in the folder of n. Characters that would make a
// subfolder or break a wikilink are replaced, and a long title is cut: "Q1/Q2 [draft]" in "Team" gives "Team/Q1-Q2
// (draft)". Attachments are stored under the page's name, so after an upload the name no longer follows changes of the
// title. Name fails if the result is no valid name.
func (n Naming) Name() (page.Name, error) {
	segment := strings.TrimLeft(titleToName.Replace(cmp.Or(n.fixed, n.Title)), ". ")
	segment = clip.To(segment, page.MaxSegment)
	return page.ParseName(strings.TrimPrefix(n.Folder+"/"+strings.TrimSpace(segment), "/"))
}

// TwinOf returns an existing page whose name differs from the new name only in letter case, such as "Plan" for "plan",
// so that a screen can prevent an accidental duplicate. It returns "" if there is none, or if name itself exists. The
// page service and the catalog must be limited to the user's read access, so that hidden pages are not revealed.
func TwinOf(pages *page.Service, names *catalog.Catalog, name page.Name) page.Name {
	if pages.Exists(string(name)) {
		return ""
	}
	for _, twin := range names.InAnyCapitals(name) {
		if pages.IsLive(twin) {
			return twin
		}
	}
	return ""
}
