// This file keeps out of an import what its source held back: ignored files, stray copies of pages, the drafts and
// excluded files of a site, and the raw dumps of other wikis. Folders, archives and git repositories follow the same rules.

package importer

import (
	"context"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/wiki/importer/generator"
	"github.com/erwik/erwik/wiki/importer/ignore"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/mkdocs"
	"github.com/erwik/erwik/wiki/page"
)

// excludeIgnored makes inv leave out those of files, which are all of its tree, that git ignores.
func excludeIgnored(inv *inventory.Inventory, files []string) error {
	ignored, err := ignore.Find(inv, files)
	inv.Exclude(ignoredByGit(ignored))
	return err
}

func ignoredByGit(ignored map[string]bool) inventory.Exclusion {
	return inventory.HeldBack("ignored by git", func(file string) bool { return ignored[file] })
}

// excludePrivate makes inv leave out the private ones among files, which are all files of the source. Call it before any is
// admitted. texts is called only for a site whose pages can say that they are drafts.
func excludePrivate(ctx context.Context, inv *inventory.Inventory, files []string, texts generator.Texts) error {
	if err := excludeDumps(inv, files); err != nil {
		return err
	}
	unlisted := mkdocs.FindUnpublished(inv, files)
	inv.Exclude(inventory.HeldBack("draft or excluded in MkDocs", unlisted.Has))
	unpublished, err := generator.Find(ctx, generator.Source{
		Inventory: inv, Files: files, Texts: texts, OtherSites: unlisted.Sites, MetaFiles: unlisted.MetaFiles,
		HasDrafts: unlisted.HasBlog || inv.IsDocusaurus(files), Now: time.Now(),
	})
	if err != nil {
		return err
	}
	inv.Exclude(inventory.HeldBack("marked as a draft", unpublished.IsDraft))
	inv.Exclude(inventory.HeldBack("not published by its site", unpublished.IsExcluded))
	inv.Exclude(inventory.HeldBack("used only by unpublished pages", unpublished.IsOrphaned))
	excludeCopies(inv, files)
	return nil
}

// excludeCopies makes inv leave out what looks like an editor's or a sync program's copy of a page, as a synced folder
// does. The rule of the page would not cover it.
func excludeCopies(inv *inventory.Inventory, files []string) {
	sorted := slices.Sorted(slices.Values(files))
	isPage := func(file string) bool {
		_, found := slices.BinarySearch(sorted, file)
		return found && page.IsPageFile(file)
	}
	inv.Exclude(inventory.HeldBack("copy of a page", func(file string) bool { return filesys.DescribeStrayCopy(file, isPage) != "" }))
}
