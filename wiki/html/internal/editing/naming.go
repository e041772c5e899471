package editing

import (
	"cmp"
	"net/url"
	"strings"

	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/page"
)

// Naming is what gives a new page its name.
type Naming struct {
	Folder string
	Title  string
	fixed  string // the title at the first upload, which keeps the name because files lie below it
}

func NamingOf(fields url.Values) Naming {
	line := func(key string) string { return strings.Join(strings.Fields(fields.Get(key)), " ") }
	return Naming{Folder: strings.Trim(fields.Get("in"), "/"), Title: line("title"), fixed: line("fixed")}
}

// titleToName replaces what would make a folder, or would need an escape in a wikilink.
var titleToName = strings.NewReplacer("/", "-", `\`, "-", "|", "-", "[", "(", "]", ")", "#", "")

// Name returns the name of one page directly in the folder.
func (n Naming) Name() (page.Name, error) {
	segment := strings.TrimLeft(titleToName.Replace(cmp.Or(n.fixed, n.Title)), ". ")
	segment = strings.ToValidUTF8(segment[:min(len(segment), page.MaxSegment)], "")
	return page.ParseName(strings.TrimPrefix(n.Folder+"/"+strings.TrimSpace(segment), "/"))
}

// TwinOf returns a page whose name differs from a new one only in capitals, or "".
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
