package importer

import (
	"fmt"
	"io"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/fromhtml"
	"github.com/erwik/erwik/wiki/page"
)

// website has the HTML files of a folder, which an import turns into pages.
type website struct {
	files []string
	// names are the pages and files of the wiki, by the files of the source. Those of
	// attachments begin with page.FilesFolder.
	names  map[string]string
	layout Group // styles, scripts and pictures that only the layout has

	titles    map[string]string // by file
	ancestors map[string][]fromhtml.Ancestor
	exported  bool                         // files are named by the ids of their pages
	flat      map[string]string            // by file: the name that a nested page has without its ancestors
	anchors   map[string]map[string]string // by file and id: headings
	byID      map[string]string            // files
	byTitle   map[string]string            // files, by directory and title
	spaces    map[string]string            // directories, by the key of their Confluence space
}

func newWebsite() website {
	return website{
		layout: Group{Reason: "layout of web pages"}, names: map[string]string{}, flat: map[string]string{}, anchors: map[string]map[string]string{},
		titles: map[string]string{}, ancestors: map[string][]fromhtml.Ancestor{},
		byID: map[string]string{}, byTitle: map[string]string{}, spaces: map[string]string{},
	}
}

// setName notes where links to a file lead, if the source can have web pages.
func (w *website) setName(file, name string) {
	if w.names != nil {
		w.names[file] = name
	}
}

// fileAt returns the file of the source to which an address in another one leads, or "".
func (w *website) fileAt(from, address string) (file, anchor string) {
	u, err := url.Parse(address)
	if err != nil {
		return "", ""
	}
	if local := fileOfAddress(from, address); local != "" {
		for _, file := range []string{local, path.Join(local, "index.html")} {
			if _, ok := w.names[file]; ok {
				return file, u.Fragment
			}
		}
	}
	return w.fileOnServer(from, u), u.Fragment
}

// isHTML reports whether a file is a web page, by its name.
func isHTML(file string) bool {
	ending := strings.ToLower(path.Ext(file))
	return ending == ".html" || ending == ".htm"
}

// addWebsite enters the HTML files as pages, once all other files are known.
func (f *sourceFolder) addWebsite() error {
	if len(f.web.files) == 0 {
		return nil
	}
	markdown := len(f.pages) > 0 // its links may lead to any file
	used, layout := make(map[string]bool), make(map[string]bool)
	for _, file := range f.web.files {
		d, err := f.readHTML(file)
		if isRefusal(err) {
			continue // check finds it again
		}
		if err != nil {
			return err
		}
		f.web.index(file, d)
		f.web.titles[file], f.web.ancestors[file] = d.Title, d.Ancestors
		for _, address := range d.Links {
			used[fileOfAddress(file, address)] = true
		}
		for _, address := range d.Layout {
			layout[fileOfAddress(file, address)] = true
		}
	}
	f.web.files = slices.DeleteFunc(f.web.files, func(file string) bool {
		if path.Base(file) == "index.html" && exportFolder.MatchString(f.web.titles[file]) {
			f.web.layout.add(file) // Notion's list of files, which has another title in each export
			return true
		}
		_, err := nameOfHTML(file)
		nameless := err != nil && nameOfTitle(file, f.web.titles[file]) == ""
		if nameless {
			f.refused = append(f.refused, &refusal{file, err})
		}
		return nameless
	})
	names := f.nameWebsite()
	for _, file := range f.web.files {
		f.pages = append(f.pages, source{name: names[file], file: file})
	}
	f.files = slices.DeleteFunc(f.files, func(s source) bool {
		out := !markdown && layout[s.file] && !used[s.file]
		if out {
			f.web.layout.add(s.file)
		}
		return out
	})
	return nil
}

// nameWebsite returns the names of the web pages, by file. A page is called like its title. If another one has that
// name, it is called like its file.
func (f *sourceFolder) nameWebsite() map[string]string {
	taken := map[string]int{}
	for _, s := range f.pages {
		if !isHTML(s.file) {
			taken[s.name]++
		}
	}
	flat := map[string][]choice{}
	for _, file := range f.web.files {
		if name := nameOfTitle(file, f.web.titles[file]); name != "" {
			flat[file] = []choice{{name: f.place(name)}}
			taken[f.place(name)]++
		}
	}
	for _, file := range f.web.files {
		name, err := nameOfHTML(file)
		if err != nil {
			continue
		}
		flat[file] = append(flat[file], choice{f.place(string(name)), true})
		if taken[flat[file][0].name] > 1 {
			slices.Reverse(flat[file])
		}
	}
	names := map[string]string{}
	for _, file := range f.web.files {
		if f.notion.byFile[file] == nil {
			names[file] = f.choose(file, f.nest(file, flat))
		}
	}
	return names
}

func nameOfHTML(file string) (page.Name, error) {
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
	for len(title) > page.MaxSegment {
		_, size := utf8.DecodeLastRuneInString(title)
		title = title[:len(title)-size]
	}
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

// fileBeyond finds a file that the source has under a decoded name, or that a page can borrow. It returns "" otherwise.
func (f *sourceFolder) fileBeyond(from, address string) string {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "" || u.Host != "" || u.Path == "" {
		return ""
	}
	if file := f.notion.files[decodeName(fileOfAddress(from, address))]; file != "" {
		return file
	}
	return f.borrow(from, u.Path, false)
}

// readHTML reads an HTML file. The error is a *refusal if it cannot become a page.
func (f *sourceFolder) readHTML(name string) (*fromhtml.Document, error) {
	file, size, err := f.open(name)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	defer file.Close()
	if size > fromhtml.MaxHTML {
		return nil, &refusal{name, fmt.Errorf("%d bytes, at most %d in an HTML file; split it", size, fromhtml.MaxHTML)}
	}
	text, err := io.ReadAll(io.LimitReader(file, fromhtml.MaxHTML+1))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	d, err := fromhtml.Read(page.PlainText(text))
	if err != nil {
		return nil, &refusal{name, err}
	}
	return d, nil
}

// convertHTML returns the Markdown of a page. Its links lead to the names in the wiki.
func (f *sourceFolder) convertHTML(p source) (item api.ImportItem, err error) {
	d, err := f.readHTML(p.file)
	if err != nil {
		return item, err
	}
	d.HeadingAt = func(address string) string {
		file, anchor := f.web.fileAt(p.file, address)
		return f.web.anchors[file][anchor]
	}
	text, err := d.Markdown(func(address string) (string, bool) {
		if name := f.embed(address); name != "" {
			return page.FilesFolder + name, true
		}
		file, _ := f.web.fileAt(p.file, address)
		if file == "" {
			file = f.fileBeyond(p.file, address)
		}
		name, ok := f.web.names[file]
		return name, ok
	})
	if err == nil && len(text) > page.MaxText {
		err = fromhtml.ErrTooLarge
	}
	if err != nil {
		return item, &refusal{p.file, err}
	}
	if d.Title != "" && d.Title != page.Name(p.name).Title() && !strings.HasPrefix(text, "# ") {
		text = "# " + d.Title + "\n\n" + text
	}
	for reason, n := range d.Dropped {
		f.drop(reason, p.file, n)
	}
	item = api.ImportItem{Path: p.name, Text: text}
	if _, err := page.ParseAuthor(d.Author); err == nil && len(d.Byline) <= page.MaxSummary {
		item.Author, item.Summary = d.Author, d.Byline
	}
	if d.Modified.Unix() > 0 {
		item.Time = d.Modified.Add(12 * time.Hour) // the same day in most time zones
	}
	return item, nil
}
