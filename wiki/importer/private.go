// This file keeps out of an import what the readers of its source could not see: the drafts and excluded files
// of a site, and the raw dumps of other wikis. Folders, archives and git repositories follow the same rules.

package importer

import (
	"context"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/frontmatter"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/mdtext"
	"github.com/erwik/erwik/wiki/importer/mkdocs"
	"github.com/erwik/erwik/wiki/markdown"
)

// siteWarning also serves the import in the browser, which has no flags.
const siteWarning = "what the site does not publish is left out. To take it anyway, run erwik import with --with-private, " +
	"or publish it in the source. Whatever an earlier import has brought stays in the wiki"

// privateTexts calls visit with the file and the text of each Markdown page. Of several texts for a file, the last one counts.
type privateTexts func(visit func(file, text string) error) error

// excludePrivate makes inv leave out the private ones among files, which are all files of the source. Call it before any is
// admitted. texts is called only for a site whose pages can say that they are drafts.
func excludePrivate(ctx context.Context, inv *inventory.Inventory, files []string, texts privateTexts) error {
	if err := excludeDumps(inv, files); err != nil {
		return err
	}
	if settings := inv.FindFarAbove("mkdocs.yml", "mkdocs.yaml", "docusaurus.config.js", "docusaurus.config.ts"); settings != "" {
		inv.Report.Warn("the import may take drafts and excluded files, since it does not read " + settings + "; import that site's whole folder")
	}
	unpublished := mkdocs.FindUnpublished(inv, files)
	inv.Exclude(inventory.Exclusion{Matches: unpublished.Has, Reason: "draft or excluded in MkDocs", Warning: siteWarning, Optional: true})
	if !unpublished.HasBlog && !inv.IsDocusaurus(files) {
		return nil
	}
	drafts, err := findDrafts(ctx, texts)
	if err == nil {
		err = addFilesOfDrafts(ctx, inv, texts, drafts)
	}
	isDraft := func(file string) bool { return drafts[file] }
	inv.Exclude(inventory.Exclusion{Matches: isDraft, Reason: "marked as a draft", Warning: siteWarning, Optional: true})
	return err
}

// findDrafts says for the file of each of texts whether it has the property "draft: true".
func findDrafts(ctx context.Context, texts privateTexts) (map[string]bool, error) {
	renderer := markdown.New()
	drafts := map[string]bool{}
	err := texts(func(file, text string) error {
		source := []byte(text)
		outline, err := renderer.Outline(ctx, source[:frontmatter.Length(source)])
		if err != nil {
			return err
		}
		drafts[file] = slices.ContainsFunc(outline.Properties.All, func(p markdown.Property) bool {
			return p.Name == "draft" && len(p.Values) == 1 && strings.EqualFold(p.Values[0], "true")
		})
		return nil
	})
	return drafts, err
}

// addFilesOfDrafts adds to drafts the pictures and documents that a draft among texts links to by a relative path. A file
// stays in the import if a published page has its name anywhere, since MDX can also use a file without a link.
func addFilesOfDrafts(ctx context.Context, inv *inventory.Inventory, texts privateTexts, drafts map[string]bool) error {
	linked := map[string]bool{}
	err := texts(func(file, text string) error {
		if !drafts[file] {
			return nil
		}
		links, err := inv.LinksIn(ctx, text)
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
	err = texts(func(file, text string) error {
		maps.DeleteFunc(linked, func(target string, _ bool) bool {
			name := path.Base(target)
			return !drafts[file] && (strings.Contains(text, name) || strings.Contains(text, url.PathEscape(name)))
		})
		return nil
	})
	maps.Copy(drafts, linked)
	return err
}
