// Package website makes pages of the HTML files of an import: a saved site, or an export of Confluence or Notion.
//
// Pages are named by their titles, and Confluence's lie below their ancestors. Links lead to the new names, also
// those that name a page by its address on the old server. Files that only the layout uses are left out.
package website

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/clip"
	"github.com/erwik/erwik/internal/lib/frontmatter"
	"github.com/erwik/erwik/wiki/fromhtml"
	"github.com/erwik/erwik/wiki/importer/filetree"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/report"
	"github.com/erwik/erwik/wiki/page"
)

// Site has the HTML files of a source, which become pages.
type Site struct {
	inv   *inventory.Inventory
	names *inventory.NameTable

	files    []string
	layout   report.Group // styles, scripts and pictures that only the layout has
	exported bool         // files are named by the ids of their pages
	flatten  bool         // Confluence's pages get no tree

	around    map[string]int    // how many files have a text beside their content
	titles    map[string]string // by file
	ancestors map[string][]fromhtml.Ancestor
	flat      map[string]string            // by file: the name that a nested page has without its ancestors
	anchors   map[string]map[string]string // by file and id: headings
	originals map[string]string            // attachments of Confluence, by the files of their previews
	byID      map[string]string            // files
	byTitle   map[string]string            // files, by directory and title
	spaces    map[string]string            // directories, by the key of their Confluence space
	sequence  []string                     // files, as the indexes of the spaces list them
	homes     []string                     // the files of their home pages
}

// New returns a site without pages. files are all files of the source.
func New(inv *inventory.Inventory, names *inventory.NameTable, files []string) *Site {
	return &Site{
		inv: inv, names: names, exported: slices.ContainsFunc(files, fileID.MatchString),
		layout: report.Group{Reason: "layout of web pages"}, flat: map[string]string{}, anchors: map[string]map[string]string{},
		around: map[string]int{}, titles: map[string]string{}, ancestors: map[string][]fromhtml.Ancestor{},
		byID: map[string]string{}, byTitle: map[string]string{}, spaces: map[string]string{},
	}
}

// Take reports whether an admitted file is a web page, or an attachment of one that looks like a page.
// The site then sees to it.
func (w *Site) Take(file string) bool {
	switch {
	case w.exported && attached.MatchString(file) && page.IsPageFile(file):
		w.inv.EnterAttachment(file, file+".txt") // no attachment may be named like a page's file
	case w.exported && attached.MatchString(file) && IsHTML(file):
		w.inv.EnterAttachment(file, file)
	case IsHTML(file) && !inventory.IsHidden(file):
		w.files = append(w.files, file)
	default:
		return false
	}
	return true
}

// Files returns the HTML files that are pages.
func (w *Site) Files() []string { return w.files }

// Title returns the title of a page, or "". It is known after AddPages.
func (w *Site) Title(file string) string { return w.titles[file] }

// Layout counts the files that are left out, because only the layout uses them.
func (w *Site) Layout() report.Group { return w.layout }

// IsExport reports whether the files are named by the ids of their pages, as Confluence and Notion do.
func (w *Site) IsExport() bool { return w.exported }

// fileAt returns the file of the source to which an address in another one leads, or "".
func (w *Site) fileAt(from, address string) (file, anchor string) {
	u, err := url.Parse(address)
	if err != nil {
		return "", ""
	}
	if local := fileOfAddress(from, address); local != "" {
		for _, file := range []string{w.originalOf(local), path.Join(local, "index.html")} {
			if _, ok := w.inv.LinkName(file); ok {
				return file, u.Fragment
			}
		}
	}
	return w.fileOnServer(from, u), u.Fragment
}

// IsHTML reports whether a file is a web page, by its name.
func IsHTML(file string) bool {
	ending := strings.ToLower(path.Ext(file))
	return ending == ".html" || ending == ".htm"
}

// AddPages enters the HTML files as pages, once all other files are known.
func (w *Site) AddPages() error {
	if len(w.files) == 0 {
		return nil
	}
	markdown := len(w.inv.Pages) > 0 // its links may lead to any file
	used, layout := make(map[string]bool), make(map[string]bool)
	w.findOriginals()
	for _, file := range w.files {
		d, err := w.readHTML(file)
		if report.IsRefusal(err) {
			continue // check finds it again
		}
		if err != nil {
			return err
		}
		w.index(file, d)
		w.countAround(d)
		w.titles[file], w.ancestors[file] = d.Title, d.Ancestors
		for _, address := range d.Links {
			if pageTypeIcon.MatchString(address) {
				layout[fileOfAddress(file, address)] = true
			} else {
				used[w.originalOf(fileOfAddress(file, address))] = true
			}
		}
		for _, address := range d.Layout {
			layout[fileOfAddress(file, address)] = true
		}
	}
	w.files = slices.DeleteFunc(w.files, func(file string) bool {
		if path.Base(file) == "index.html" && filetree.InExportFolder(w.titles[file]) {
			w.layout.Add(file) // Notion's list of files, which has another title in each export
			return true
		}
		_, err := NameOfFile(file)
		nameless := err != nil && nameOfTitle(file, w.titles[file]) == ""
		if nameless {
			w.inv.Report.Refuse(file, err)
		}
		return nameless
	})
	names := w.Names(func(string) bool { return false })
	for _, file := range w.files {
		w.inv.Pages = append(w.inv.Pages, inventory.Item{Name: names[file], File: file})
		w.inv.MarkConverted(file)
	}
	w.inv.Files = slices.DeleteFunc(w.inv.Files, func(s inventory.Item) bool {
		isLayout := layout[s.File] || w.exported && preview.MatchString(s.File)
		out := !markdown && isLayout && !used[s.File]
		if out {
			w.layout.Add(s.File)
		}
		return out
	})
	return w.noteOwners()
}

// Names returns the names of the web pages, by file. A page is called like its title. If another one has that
// name, it is called like its file.
func (w *Site) Names(namedElsewhere func(file string) bool) map[string]string {
	taken := map[string]int{}
	for _, s := range w.inv.Pages {
		if !IsHTML(s.File) {
			taken[s.Name]++
		}
	}
	flat := map[string][]inventory.NameChoice{}
	for _, file := range w.files {
		if name := nameOfTitle(file, w.titles[file]); name != "" {
			flat[file] = []inventory.NameChoice{{Name: w.inv.Place(name)}}
			taken[w.inv.Place(name)]++
		}
	}
	for _, file := range w.files {
		name, err := NameOfFile(file)
		if err != nil {
			continue
		}
		flat[file] = append(flat[file], inventory.NameChoice{Name: w.inv.Place(string(name)), Exclusive: true})
		if taken[flat[file][0].Name] > 1 {
			slices.Reverse(flat[file])
		}
	}
	names := map[string]string{}
	for _, file := range w.files {
		if !namedElsewhere(file) {
			names[file] = w.names.Choose(file, w.nest(file, flat))
		}
	}
	return names
}

// NameOfFile returns the name that a page gets from the path of its file.
func NameOfFile(file string) (page.Name, error) {
	return page.NameOfFile(strings.TrimSuffix(file, path.Ext(file)) + ".md")
}

// nameOfTitle returns the name of the page with a title, in the folder of its file. It is
// empty if the title is no name.
func nameOfTitle(file, title string) string {
	beside, err := page.NameOfFile(path.Join(path.Dir(file), "x.md"))
	if err != nil {
		return ""
	}
	title = strings.TrimLeft(strings.ReplaceAll(title, "/", "-"), "._ ")
	title = clip.To(title, page.MaxSegment)
	name, err := page.ParseName(strings.TrimSuffix(string(beside), "x") + strings.TrimSpace(title))
	if err != nil {
		return ""
	}
	return string(name)
}

// fileOfAddress returns the file that an address in another file means, or "".
func fileOfAddress(from, address string) string {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "" || u.Host != "" || u.Path == "" {
		return ""
	}
	if strings.HasPrefix(u.Path, "/") {
		return path.Clean(u.Path)[1:]
	}
	return path.Join(path.Dir(from), u.Path)
}

// fileBeyond finds a file that the source has under another spelling, or that a page can include. It returns "" otherwise.
func (w *Site) fileBeyond(from, address string, find inventory.Finder) string {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "" || u.Host != "" || u.Path == "" {
		return ""
	}
	if file := find(fileOfAddress(from, address)); file != "" {
		return file
	}
	return w.inv.Include(from, u.Path, false)
}

// readHTML reads an HTML file. The error is a *report.Refusal if it cannot become a page.
func (w *Site) readHTML(name string) (*fromhtml.Document, error) {
	source, err := w.readSource(name)
	if err != nil {
		return nil, err
	}
	_, source = cutFrontMatter(source)
	return documentOf(name, source)
}

// cutFrontMatter takes from source the properties with which Jekyll, Hugo and Eleventy let a web page begin.
func cutFrontMatter(source []byte) (frontMatter string, html []byte) {
	parts := frontmatter.Cut(source)
	if len(parts.Data) == 0 { // empty fences only tell Jekyll to process the file
		return "", parts.Body
	}
	frontMatter = string(slices.Concat(parts.Open, parts.Data, parts.Close))
	return strings.TrimSuffix(frontMatter, "\n") + "\n", parts.Body
}

// readSource returns an HTML file as UTF-8. The error is a *report.Refusal if it cannot become a page.
func (w *Site) readSource(name string) ([]byte, error) {
	file, size, err := w.inv.Open(name)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	defer file.Close()
	if size > fromhtml.MaxHTML {
		return nil, report.NewRefusal(name, fmt.Errorf("%d bytes, at most %d in an HTML file; split it", size, fromhtml.MaxHTML))
	}
	text, err := io.ReadAll(io.LimitReader(file, fromhtml.MaxHTML+1))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	if text, err = fromhtml.Decode(text); err != nil {
		return nil, report.NewRefusal(name, err)
	}
	return page.PlainText(text), nil
}

func documentOf(name string, source []byte) (*fromhtml.Document, error) {
	d, err := fromhtml.Read(source)
	if err != nil {
		return nil, report.NewRefusal(name, err)
	}
	return d, nil
}

// Editor changes the HTML of a file before it becomes the page with a name, and may give that front matter.
type Editor func(file, name string, source []byte) (edited []byte, frontMatter string)

// Convert returns the Markdown of a page. Its links lead to the names in the wiki.
func (w *Site) Convert(ctx context.Context, p inventory.Item, find inventory.Finder) (api.ImportItem, error) {
	return w.ConvertEdited(ctx, p, find, func(_, _ string, source []byte) ([]byte, string) { return source, "" })
}

// ConvertEdited is Convert for a page that edit changes first.
func (w *Site) ConvertEdited(ctx context.Context, p inventory.Item, find inventory.Finder, edit Editor) (item api.ImportItem, err error) {
	source, err := w.readSource(p.File)
	if err != nil {
		return item, err
	}
	ownProperties, source := cutFrontMatter(source)
	source, addedProperties := edit(p.File, p.Name, source)
	frontMatter := cmp.Or(ownProperties, addedProperties)
	d, err := documentOf(p.File, source)
	if err != nil {
		return item, err
	}
	d.HeadingAt = func(address string) string {
		file, anchor := w.fileAt(p.File, address)
		return w.anchors[file][anchor]
	}
	text, err := d.Markdown(func(address string) (string, bool) {
		if name := w.inv.Embed(address); name != "" {
			return page.FilesFolder + name, true
		}
		file, _ := w.fileAt(p.File, address)
		if file == "" {
			file = w.fileBeyond(p.File, address, find)
		}
		return w.inv.LinkName(file)
	})
	if err == nil && len(frontMatter)+len(text) > page.MaxText {
		err = fromhtml.ErrTooLarge
	}
	if err != nil {
		return item, report.NewRefusal(p.File, err)
	}
	if text, err = w.addTitle(ctx, p, d, text); err != nil {
		return item, err
	}
	for reason, n := range d.Dropped {
		w.inv.Report.Drop(reason, p.File, n)
	}
	item = api.ImportItem{Path: p.Name, Text: frontMatter + text}
	if _, err := page.ParseAuthor(d.Author); err == nil && len(d.Byline) <= page.MaxSummary {
		item.Author, item.Summary = d.Author, d.Byline
	}
	if d.Modified.Unix() > 0 {
		item.Time = d.Modified.Add(12 * time.Hour) // the same day in most time zones
	}
	return item, w.inv.Measure(ctx, p.File, w.visibleText(d), text)
}

// addTitle gives text, the Markdown of the page p, the title of its document d. In an export, a first heading is only
// a section. Any other web page may have its title there, while <title> names the site.
func (w *Site) addTitle(ctx context.Context, p inventory.Item, d *fromhtml.Document, text string) (string, error) {
	title := d.Title
	if isExported := d.Byline != "" || fileID.MatchString(p.File); !isExported {
		heading, err := w.inv.TitleOf(ctx, text)
		if err != nil {
			return "", err
		}
		title = cmp.Or(heading, title)
	}
	return w.inv.AddTitle(ctx, p, text, title)
}
