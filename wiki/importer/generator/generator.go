// Package generator knows which files the generators of static sites leave unpublished.
//
// A site is known by its settings, which lie in the source or above it. They are only read: no program runs. The lists
// of MkDocs are in package mkdocs.
package generator

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/importer/inventory"
)

// generator says how one is recognized, and what it holds back.
type generator struct {
	settings []string       // the names of the files, of which a site has one
	sign     *regexp.Regexp // what such a file has, if other programs use its name too
	read     func(settings string) (rules, error)
	// inspect stands in for read if the settings are a program, and other files of the site decide.
	inspect func(site readFile) (rules, error)
}

// readFile returns the text of a file by its path from the folder of the settings.
type readFile func(name string) (text string, found bool, err error)

// rules are what one site holds back. Each may be nil. Paths begin at the folder of the settings.
type rules struct {
	// holdsBack decides about a page. It may add what that means for the other files of its folder.
	holdsBack func(p *sitePage) verdict
	// excludes decides about any file.
	excludes func(file string) bool
	// skips is like excludes, but the site still publishes such a picture or part of a page where a page uses it.
	skips func(file string) bool
}

// verdict is what a site does with a page.
type verdict struct {
	isDraft bool
	// isBundle says that the other files of its folder belong to this page, or to its translations.
	isBundle bool
	// takesFolder says that all in its folder is held back, whether or not the page itself is.
	takesFolder bool
}

const scriptEndings = ".js .ts .mjs .cjs .mts"

// generators is never written.
var generators = []generator{
	{settings: names("docusaurus.config website/docusaurus.config gatsby-config quartz.config", scriptEndings), read: readFlagged},
	{settings: names("astro.config", scriptEndings), inspect: inspectAstro},
	{settings: names("eleventy.config .eleventy", scriptEndings), inspect: inspectEleventy},
	{settings: names("_quarto", ".yml .yaml"), read: readFlagged},
	{settings: names("hugo config/_default/hugo config/_default/config", hugoEndings), read: readHugo},
	{settings: names("config", hugoEndings), sign: regexp.MustCompile(`(?im)^\s*"?(baseURL|languageCode)"?\s*[:=]`), read: readHugo},
	{settings: names("config zola", ".toml"), sign: regexp.MustCompile(`(?m)^\s*base_url\s*=`), read: readZola},
	{settings: names("_config", ".yml .yaml"), read: readJekyll},
}

// names returns each of stems with each of endings.
func names(stems, endings string) (all []string) {
	for stem := range strings.FieldsSeq(stems) {
		for ending := range strings.FieldsSeq(endings) {
			all = append(all, stem+ending)
		}
	}
	return all
}

// readFlagged is for the generators whose pages only say "draft: true".
func readFlagged(string) (rules, error) {
	return rules{holdsBack: flaggedVerdict}, nil
}

func flaggedVerdict(p *sitePage) verdict { return verdict{isDraft: p.isTrue("draft")} }

// site is a folder with the settings of a generator.
type site struct {
	inventory.Folder
	rules
}

// foundSite is a site as its settings were found.
type foundSite struct {
	site
	generator int    // its index in generators, or -1 for another
	settings  string // the name of that file
	err       error  // why the file cannot be read
}

// findSites returns the sites in the source, and those of which it is a part.
func findSites(source Source) (sites []site) {
	var all []foundSite
	for i, g := range generators {
		all = append(all, g.find(source, i)...)
	}
	inner := slices.Clone(all)
	for _, other := range source.OtherSites {
		inner = append(inner, foundSite{site: site{Folder: other.Folder}, generator: -1, settings: other.Name})
	}
	all = slices.DeleteFunc(all, func(outer foundSite) bool { return slices.ContainsFunc(inner, outer.yieldsTo) })
	// This list may also lie in the folder with a site's pages, where it adds to the one at the top.
	ignoreLists := generator{settings: []string{".eleventyignore"}, read: readEleventyIgnore}.find(source, -1)
	for _, s := range append(all, ignoreLists...) {
		if s.err != nil {
			source.Inventory.Report.Warn(fmt.Sprintf("all of a site is left out, since %s cannot be read: %v", s.Describe(s.settings), s.err))
		}
		sites = append(sites, s.site)
	}
	return sites
}

// find returns the sites of g, which has index in generators. One with unreadable settings excludes everything.
func (g generator) find(source Source, index int) (sites []foundSite) {
	for _, name := range g.settings {
		for _, folder := range source.Inventory.FoldersWith(name, source.Files) {
			r, found, err := g.readIn(folder, name)
			if err != nil {
				r = rules{excludes: func(string) bool { return true }}
			}
			if found || err != nil {
				sites = append(sites, foundSite{site{folder, r}, index, name, err})
			}
		}
	}
	return sites
}

// yieldsTo reports whether the source is in inner, and that is a site of its own within outer. A file of another
// generator is not enough for that, since GitHub Pages leaves a _config.yml among the pages of many sites.
func (outer foundSite) yieldsTo(inner foundSite) bool {
	if inner.FromSource != "" || len(inner.ToSource) >= len(outer.ToSource) {
		return false
	}
	dir := strings.TrimSuffix(outer.ToSource, inner.ToSource)
	return outer.generator == inner.generator || outer.excludes != nil && outer.excludes(dir+inner.settings)
}

// readIn reads the file name in folder, if it has the settings of g.
func (g generator) readIn(folder inventory.Folder, name string) (r rules, found bool, err error) {
	text, found, err := folder.FindSettings(name)
	if !found || g.sign != nil && !g.sign.MatchString(text) {
		return rules{}, false, err
	}
	if g.inspect != nil {
		r, err = g.inspect(folder.FindSettings)
	} else {
		r, err = g.read(text)
	}
	return r, true, err
}

// guessSite returns the rules for those of files that lie outside known, if they look like a site without its settings,
// as a zip of the folder content does. They go only by what a page or its folder says of itself.
func guessSite(files []string, known []site) (r rules, found bool) {
	isOutside := func(file string) bool {
		return !slices.ContainsFunc(known, func(s site) bool {
			_, isBelow := s.PathOf(file)
			return isBelow
		})
	}
	found = slices.ContainsFunc(files, func(file string) bool {
		return (path.Base(file) == "_index.md" || isIn(file, "_posts")) && isOutside(file)
	})
	holdsBack := func(p *sitePage) verdict {
		if !isOutside(p.file) {
			return verdict{}
		}
		return hugoVerdict(p, false)
	}
	return rules{holdsBack: holdsBack, excludes: func(file string) bool { return isIn(file, "_drafts") && isOutside(file) }}, found
}

// isIn reports whether file lies below a folder called name.
func isIn(file, name string) bool { return strings.Contains("/"+file, "/"+name+"/") }
