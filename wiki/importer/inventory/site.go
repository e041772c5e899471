package inventory

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/importer/mdx"
)

// IsDocusaurus reports whether the settings of such a site are among files, or beside the source.
func (inv *Inventory) IsDocusaurus(files []string) bool {
	return inv.findScript(files, "docusaurus.config") != ""
}

// DetectDocusaurus looks for the settings of such a site. Its menu is a program, which an import never runs.
func (inv *Inventory) DetectDocusaurus(files []string) {
	if inv.IsDocusaurus(files) {
		inv.IsSite = true
	}
	if file := inv.findScript(files, "sidebars"); file != "" {
		inv.Report.Warn("the import does not read " + file + ", so the order and the sections of that menu are not kept; arrange the pages in the wiki")
	}
}

// findScript returns a file of settings at the top of the source, one folder below or beside the source, or "".
func (inv *Inventory) findScript(files []string, stem string) string {
	for _, ending := range []string{".js", ".ts", ".mjs", ".cjs", ".json"} {
		name := stem + ending
		isIt := func(file string) bool { return path.Base(file) == name && strings.Count(file, "/") <= 1 }
		if at := slices.IndexFunc(files, isIt); at >= 0 {
			return files[at]
		}
		if _, _, err := inv.ReadBeside(name); err == nil {
			return "../" + name
		}
	}
	return ""
}

// isOfSite reports whether a page was written for a site generator.
func (inv *Inventory) isOfSite(file, text string) bool {
	return inv.IsSite || mdx.IsFile(file) || mdx.HasSidebarProperty(text)
}

// cleanHTML drops and counts the HTML that the readers of a site did not see.
func (inv *Inventory) cleanHTML(ctx context.Context, file, text string) (string, error) {
	text, dropped, err := cleanSiteHTML(ctx, inv.meter, text)
	for name, n := range dropped {
		inv.Report.Drop("<"+name+"> tags, which the site did not show", file, n)
	}
	return text, err
}

// CountShownHTML reports the tags that the wiki will show as text in the final Markdown of a site's page.
func (inv *Inventory) CountShownHTML(ctx context.Context, file, text string) error {
	if inv.optional.closed || !inv.isOfSite(file, text) {
		return nil
	}
	counts, err := ShownAsText(ctx, inv.meter, text)
	for name, n := range counts {
		inv.Report.Drop("effects of <"+name+"> tags, which the wiki shows as text", file, n)
	}
	return err
}
