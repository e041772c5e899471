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
}

// rules are what one site holds back. excludes may be nil. Paths begin at the folder of the settings.
type rules struct {
	// holdsBack decides about a page. It may add what that means for the other files of its folder.
	holdsBack func(p *sitePage) verdict
	// excludes decides about any file.
	excludes func(file string) bool
}

// verdict is what a site does with a page.
type verdict struct {
	isDraft bool
	// isBundle says that the other files of its folder belong to this page, or to its translations.
	isBundle bool
	// takesFolder says that all in its folder is held back, whether or not the page itself is.
	takesFolder bool
}

// generators is never written.
var generators = []generator{
	{settings: names("docusaurus.config website/docusaurus.config astro.config gatsby-config quartz.config eleventy.config .eleventy",
		".js .ts .mjs .cjs .mts"), read: readFlagged},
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
	return rules{holdsBack: func(p *sitePage) verdict { return verdict{isDraft: p.isTrue("draft")} }}, nil
}

// site is a folder with the settings of a generator.
type site struct {
	inventory.Folder
	rules
}

// findSites returns the sites among files, and those of which the source is a part.
func findSites(inv *inventory.Inventory, files []string) (sites []site) {
	for _, g := range generators {
		for _, name := range g.settings {
			for _, folder := range inv.FoldersWith(name, files) {
				r, found, err := g.readIn(folder, name)
				if err != nil {
					inv.Report.Warn(fmt.Sprintf("all of a site is left out, since %s cannot be read: %v", folder.Describe(name), err))
					r = rules{holdsBack: func(*sitePage) verdict { return verdict{} }, excludes: func(string) bool { return true }}
				}
				if found || err != nil {
					sites = append(sites, site{folder, r})
				}
			}
		}
	}
	return sites
}

// readIn reads the file name in folder, if it has the settings of g.
func (g generator) readIn(folder inventory.Folder, name string) (r rules, found bool, err error) {
	text, found, err := folder.FindSettings(name)
	if !found || g.sign != nil && !g.sign.MatchString(text) {
		return rules{}, false, err
	}
	r, err = g.read(text)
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
	return rules{holdsBack, func(file string) bool { return isIn(file, "_drafts") && isOutside(file) }}, found
}

// isIn reports whether file lies below a folder called name.
func isIn(file, name string) bool { return strings.Contains("/"+file, "/"+name+"/") }
