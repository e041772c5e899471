package generator

import (
	"context"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/mdtext"
	"github.com/erwik/erwik/wiki/importer/report"
)

// Texts calls visit with the file and the text of each Markdown page. Of several texts for a file, the last one counts.
type Texts func(visit func(file, text string) error) error

// Source is where [Find] looks.
type Source struct {
	Inventory *inventory.Inventory
	Files     []string
	Texts     Texts // is called only if there is a site
	// HasDrafts says that "draft: true" counts on all pages, whatever else is found.
	HasDrafts bool
	Now       time.Time
}

// Unpublished has the files that the sites of a source hold back.
type Unpublished struct {
	sites    []site
	verdicts map[string]verdict // by the files of all pages
	folders  map[string]bool    // that are held back whole
	linked   map[string]bool    // files that only drafts use
}

// otherPages are the endings of the files, beside Markdown, that generators read with front matter.
var otherPages = strings.Fields(".html .htm .adoc .asciidoc .org .rst .pdc .pandoc .textile .mdown .mkd .qmd .rmd .mdoc .njk .liquid")

// Find reads the sites of a source.
func Find(ctx context.Context, source Source) (*Unpublished, error) {
	inv := source.Inventory
	sites := findSites(inv, source.Files)
	if guessed, found := guessSite(source.Files, sites); found {
		sites = append(sites, site{inv.Top(), guessed})
	}
	if source.HasDrafts {
		flagged, _ := readFlagged("") // it cannot fail
		sites = append(sites, site{inv.Top(), flagged})
	}
	u := &Unpublished{sites: sites, verdicts: map[string]verdict{}, folders: map[string]bool{}, linked: map[string]bool{}}
	if len(sites) == 0 {
		return u, nil
	}
	err := source.eachPage(func(file, text string) error {
		u.verdicts[file] = u.judge(file, text, source.Now)
		return nil
	})
	if err != nil {
		return nil, err
	}
	u.findFolders()
	return u, u.findLinked(ctx, source)
}

// eachPage is Texts for the pages in all formats.
func (s Source) eachPage(visit func(file, text string) error) error {
	for _, file := range s.Files {
		if !slices.Contains(otherPages, strings.ToLower(path.Ext(file))) {
			continue
		}
		text, err := s.Inventory.ReadText(file)
		if err == nil {
			err = visit(file, text)
		}
		if err != nil && !report.IsRefusal(err) {
			return err
		}
	}
	return s.Texts(visit)
}

// judge asks all sites that have the page in file.
func (u *Unpublished) judge(file, text string, now time.Time) (all verdict) {
	p := readPage(text, now)
	for _, s := range u.sites {
		var isOfSite bool
		if p.file, isOfSite = s.PathOf(file); !isOfSite {
			continue
		}
		v := s.holdsBack(p)
		all = verdict{all.isDraft || v.isDraft, all.isBundle || v.isBundle, all.takesFolder || v.takesFolder}
	}
	return all
}

// findFolders holds back a bundle unless one of its translations is published.
func (u *Unpublished) findFolders() {
	published := map[string]bool{}
	for file, v := range u.verdicts {
		if v.isBundle && !v.isDraft {
			published[path.Dir(file)] = true
		}
	}
	for file, v := range u.verdicts {
		if dir := path.Dir(file); v.takesFolder || v.isBundle && !published[dir] {
			u.folders[dir] = true
		}
	}
}

// findLinked finds the pictures and documents that a draft links to by a relative path. A file stays in the import if a
// published page has its name anywhere, since MDX can also use a file without a link.
func (u *Unpublished) findLinked(ctx context.Context, source Source) error {
	linked := map[string]bool{}
	err := source.Texts(func(file, text string) error {
		if !u.IsDraft(file) && !u.IsExcluded(file) {
			return nil
		}
		links, err := source.Inventory.LinksIn(ctx, text)
		for _, link := range links {
			if mdtext.IsMedia(link.Target) && !path.IsAbs(link.Target) {
				linked[path.Join(path.Dir(file), link.Target)] = true
			}
		}
		return err
	})
	if err != nil || len(linked) == 0 {
		return err
	}
	err = source.eachPage(func(file, text string) error {
		if u.IsDraft(file) || u.IsExcluded(file) {
			return nil
		}
		maps.DeleteFunc(linked, func(target string, _ bool) bool {
			name := path.Base(target)
			return strings.Contains(text, name) || strings.Contains(text, url.PathEscape(name))
		})
		return nil
	})
	u.linked = linked
	return err
}

// IsDraft reports whether file is a page that its front matter holds back, or belongs to one.
func (u *Unpublished) IsDraft(file string) bool {
	if u.verdicts[file].isDraft || u.linked[file] {
		return true
	}
	for dir := file; dir != "." && !strings.HasPrefix(dir, ".."); {
		if dir = path.Dir(dir); u.folders[dir] {
			return true
		}
	}
	return false
}

// IsExcluded reports whether a site holds back file by its path.
func (u *Unpublished) IsExcluded(file string) bool {
	return slices.ContainsFunc(u.sites, func(s site) bool {
		below, isBelow := s.PathOf(file)
		return isBelow && s.excludes != nil && s.excludes(below)
	})
}
