package website

import (
	"cmp"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/fromhtml"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/page"
)

var (
	// Confluence and Notion end the name of an exported file with the id of its page.
	fileID = lazyregexp.New(`(?:^|[/_ ])(\d+|[0-9a-f]{32})\.html$`)
	// These match the addresses that pages had on the server.
	addressID    = lazyregexp.New(`/spaces/[^/]+/pages/(?:edit-v2/)?(\d+)(?:/|$)|[/-]([0-9a-f]{32})$`)
	addressTitle = lazyregexp.New(`/display/([^/]+)/(.+)$`)
	// attached matches the attachments of a Confluence page, whatever their type.
	attached = lazyregexp.New(`(?:^|/)attachments/\d+/\d+\.\w+$`)
	// homeIcon matches the picture that follows the home page in the index of a space.
	homeIcon = lazyregexp.New(`/home_page_\d+\.\w+$`)
	// pageTypeIcon matches all such pictures, which converted pages do not show.
	pageTypeIcon = lazyregexp.New(`^images/icons/contenttypes/`)
	// spaceTitle matches the title of an export's index: the key and the name of the space.
	spaceTitle = lazyregexp.New(`^(\S+) \(.*\)$`)
)

// fileOnServer returns the exported file that had an address on its server, or "".
func (w *Site) fileOnServer(from string, u *url.URL) string {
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
func (w *Site) index(file string, d *fromhtml.Document) {
	w.anchors[file] = d.Anchors
	if id := fileID.FindStringSubmatch(file); id != nil {
		w.byID[id[1]] = file
	}
	if key := spaceTitle.FindStringSubmatch(d.Title); key != nil && path.Base(file) == "index.html" {
		w.spaces[strings.ToUpper(key[1])] = path.Dir(file)
		for _, address := range d.Links {
			w.sequence = append(w.sequence, fileOfAddress(file, address))
		}
		if at := slices.IndexFunc(d.Links, homeIcon.MatchString); at > 0 {
			w.homes = append(w.homes, fileOfAddress(file, d.Links[at-1]))
		}
	}
	title := path.Dir(file) + "/" + d.Title
	if _, ambiguous := w.byTitle[title]; ambiguous {
		file = ""
	}
	w.byTitle[title] = file
}

// Sequence returns the files of Confluence's pages in the order of their page tree.
func (w *Site) Sequence() []string {
	if !w.exported || w.flatten {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(w.sequence), func(file string) bool { return !IsHTML(file) })
}

// StartFile returns the file with which readers begin: the home page of a single space, or the index of a site. It
// may be empty, or none of the source.
func (w *Site) StartFile() string {
	switch {
	case len(w.homes) == 1:
		return w.homes[0]
	case len(w.files) > 1 && len(w.files) == len(w.inv.Pages):
		return "index.html"
	}
	return ""
}

// nest returns the names that a page can have below its ancestors. flat has those of all pages without ancestors.
func (w *Site) nest(file string, flat map[string][]inventory.NameChoice) []inventory.NameChoice {
	if len(w.ancestors[file]) == 0 || w.flatten {
		return flat[file]
	}
	above := ""
	for _, a := range w.ancestors[file] {
		parent, name := fileOfAddress(file, a.Address), nameOfTitle(file, a.Title)
		if choices := flat[parent]; len(choices) > 0 {
			name = cmp.Or(w.names.Kept(parent), choices[0].Name)
		}
		above += path.Base(name) + "/"
	}
	nested := slices.Clone(flat[file])
	for i, c := range nested {
		dir, base := path.Split(c.Name)
		nested[i].Name = dir + above + base
	}
	if _, err := page.ParseName(nested[0].Name); err != nil {
		w.inv.Report.Drop("places in the page tree, whose paths are no valid names", file, 1)
		return flat[file]
	}
	w.flat[file] = flat[file][0].Name
	return nested
}

// FlatName returns the name that a page below ancestors has without them.
func (w *Site) FlatName(file string) (name string, nested bool) {
	name, nested = w.flat[file]
	return name, nested
}

// Flatten makes Names ignore the page tree, as earlier releases did.
func (w *Site) Flatten() { w.flatten = true }
