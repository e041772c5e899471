package importer

import (
	"net/url"
	"path"
	"regexp"
	"strings"

	"github.com/erwik/erwik/wiki/fromhtml"
	"github.com/erwik/erwik/wiki/page"
)

var (
	// Confluence and Notion end the name of an exported file with the id of its page.
	fileID = regexp.MustCompile(`(?:^|[/_ ])(\d+|[0-9a-f]{32})\.html$`)
	// These match the addresses that pages had on the server.
	addressID    = regexp.MustCompile(`/spaces/[^/]+/pages/(?:edit-v2/)?(\d+)(?:/|$)|[/-]([0-9a-f]{32})$`)
	addressTitle = regexp.MustCompile(`/display/([^/]+)/(.+)$`)
	// attached matches the attachments of a Confluence page, whatever their type.
	attached = regexp.MustCompile(`(?:^|/)attachments/\d+/\d+\.\w+$`)
	// spaceTitle matches the title of an export's index: the key and the name of the space.
	spaceTitle = regexp.MustCompile(`^(\S+) \(.*\)$`)
)

// fileOnServer returns the exported file that had an address on its server, or "".
func (w *website) fileOnServer(from string, u *url.URL) string {
	query := u.Query()
	if id := query.Get("pageId"); id != "" {
		return w.byID[id]
	}
	if id := addressID.FindStringSubmatch(u.Path); id != nil {
		return w.byID[id[1]+id[2]]
	}
	space, title := query.Get("spaceKey"), query.Get("title")
	if found := addressTitle.FindStringSubmatch(u.EscapedPath()); found != nil {
		space = found[1]
		title, _ = url.QueryUnescape(found[2]) // EscapedPath is well-formed
	}
	dir, known := w.spaces[strings.ToUpper(space)]
	if !known && (space == "" || u.Host != "" || len(w.spaces) > 0) { // titles repeat across spaces
		return ""
	}
	if !known {
		dir = path.Dir(from)
	}
	return w.byTitle[dir+"/"+title]
}

// index notes by which server addresses a file can be found.
func (w *website) index(file string, d *fromhtml.Document) {
	w.anchors[file] = d.Anchors
	if id := fileID.FindStringSubmatch(file); id != nil {
		w.byID[id[1]] = file
	}
	if key := spaceTitle.FindStringSubmatch(d.Title); key != nil && path.Base(file) == "index.html" {
		w.spaces[strings.ToUpper(key[1])] = path.Dir(file)
	}
	title := path.Dir(file) + "/" + d.Title
	if _, ambiguous := w.byTitle[title]; ambiguous {
		file = ""
	}
	w.byTitle[title] = file
}

// nest moves pages below their ancestors.
func (f *sourceFolder) nest(ancestors map[string][]fromhtml.Ancestor) {
	for i, s := range f.pages {
		dir, base := path.Split(s.name)
		for _, a := range ancestors[s.file] {
			parent, ok := f.web.names[fileOfAddress(s.file, a.Address)]
			if !ok {
				parent = nameOfTitle(s.file, a.Title)
			}
			dir += path.Base(parent) + "/"
		}
		if name, err := page.ParseName(dir + base); err != nil && len(ancestors[s.file]) > 0 {
			f.drop("places in the page tree, whose paths are no valid names", s.file, 1)
		} else if err == nil && string(name) != s.name {
			f.pages[i].name, f.web.names[s.file], f.web.flat[s.file] = string(name), string(name), s.name
		}
	}
}
