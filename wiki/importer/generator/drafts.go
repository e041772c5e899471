package generator

import (
	"context"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/report"
)

// Texts calls visit with the file and the text of each Markdown page. Of several texts for a file, the last one counts.
type Texts func(visit func(file, text string) error) error

// Source is where [Find] looks.
type Source struct {
	Inventory *inventory.Inventory
	Files     []string
	Texts     Texts // is called only if there is a site
	// OtherSites has the settings of the sites that this package does not read.
	OtherSites []inventory.Settings
	// MetaFiles has the topmost file of each site in which Material for MkDocs gives properties to whole folders.
	MetaFiles []inventory.Settings
	// HasDrafts says that "draft: true" counts on all pages, whatever else is found.
	HasDrafts bool
	Now       time.Time
}

// Unpublished has the files that the sites of a source hold back.
type Unpublished struct {
	sites    []site
	verdicts map[string]verdict // by the files of all pages
	folders  map[string]bool    // that are held back whole
	linked   map[string]bool    // the files that held-back pages link to, and whether a draft does
	used     map[string]bool    // those of the linked and skipped files that a published page uses
}

// otherPages are the endings of the files, beside Markdown, that generators read with front matter.
var otherPages = strings.Fields(".html .htm .adoc .asciidoc .org .rst .pdc .pandoc .textile .mdown .mkd .qmd .rmd .mdoc .njk .liquid")

// Find reads the sites of a source.
func Find(ctx context.Context, source Source) (*Unpublished, error) {
	inv := source.Inventory
	sites := findSites(source)
	if guessed, found := guessSite(source.Files, sites); found {
		sites = append(sites, site{inv.Top(), guessed})
	}
	for _, top := range source.MetaFiles {
		sites = append(sites, site{top.Folder, inspectMaterial(top.Folder.FindSettings, top.Name)})
	}
	if source.HasDrafts {
		flagged, _ := readFlagged("") // it cannot fail
		sites = append(sites, site{inv.Top(), flagged})
	}
	u := &Unpublished{sites: sites, verdicts: map[string]verdict{}, folders: map[string]bool{}}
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
	if u.linked, err = u.findLinked(ctx, source); err != nil {
		return nil, err
	}
	u.used, err = u.findUsed(source)
	return u, err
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
		if p.file, isOfSite = s.PathOf(file); !isOfSite || s.holdsBack == nil {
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

// IsDraft reports whether file is a page that its front matter holds back, or belongs to one.
func (u *Unpublished) IsDraft(file string) bool {
	if u.verdicts[file].isDraft || u.linked[file] && !u.used[file] {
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
	return u.isSkipped(file) && !u.used[file] || slices.ContainsFunc(u.sites, func(s site) bool { return s.has(s.excludes, file) })
}

func (u *Unpublished) isSkipped(file string) bool {
	return slices.ContainsFunc(u.sites, func(s site) bool { return s.has(s.skips, file) })
}

// has reports whether file is in s, and rule matches it.
func (s site) has(rule func(file string) bool, file string) bool {
	below, isBelow := s.PathOf(file)
	return isBelow && rule != nil && rule(below)
}

// IsOrphaned reports whether only pages that are held back link to file.
func (u *Unpublished) IsOrphaned(file string) bool {
	_, isLinked := u.linked[file]
	return isLinked && !u.used[file]
}
