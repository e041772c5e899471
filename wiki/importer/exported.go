package importer

import (
	"context"
	"crypto/sha256"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/report"
	"github.com/erwik/erwik/wiki/manifest"
)

// folderExport has the files that the manifest of an export lists. They keep their names and kinds, and nothing in them is
// converted. It is empty if the source has no manifest.
//
// A manifest only replaces guesses. Its files pass the same checks for secrets as any others, and the node checks
// the rights.
type folderExport struct {
	NoAuthors bool // Credit leaves them out, so that the author of the import counts

	inv      *inventory.Inventory
	manifest manifest.Manifest
	entries  map[string]manifest.Entry // by path in NFC, since macOS may decompose names
	gone     report.Group
}

// readExport reads the manifest at the top of the inventory's tree, if its files have one.
func readExport(inv *inventory.Inventory, files []string) (*folderExport, error) {
	x := &folderExport{inv: inv, entries: map[string]manifest.Entry{}, gone: report.Group{Reason: "deleted or renamed in the exported wiki"}}
	for _, file := range files {
		if file != manifest.File && path.Base(file) == manifest.File {
			inv.Report.Warn(fmt.Sprintf("%q is an export; it keeps its names, authors and order only if you import it by itself", path.Dir(file)))
		}
	}
	if !slices.Contains(files, manifest.File) {
		return x, nil
	}
	var err error
	x.manifest, err = manifest.Read(inv.FS())
	if err != nil {
		return nil, fmt.Errorf("%w\n  Export again, or remove that file to import the folder like any other", err)
	}
	for _, e := range x.manifest.Entries {
		x.entries[norm.NFC.String(e.Path)] = e
	}
	x.matchSpellings(files)
	x.warnOfMissing(files)
	for _, file := range files {
		if _, listed := x.entry(file); listed { // also in another spelling
			inv.KeepAsItIs(file)
		}
	}
	return x, nil
}

// matchSpellings gives an entry without a file the one unlisted file that differs from it only in case. A disk that
// ignores case keeps the first spelling of a name, and so does a copy of it.
func (x *folderExport) matchSpellings(files []string) {
	unlisted := map[string][]string{}
	for _, file := range files {
		if !x.Has(file) {
			key := filesys.Fold(file)
			unlisted[key] = append(unlisted[key], file)
		}
	}
	found := x.foundAmong(files)
	for _, e := range x.manifest.Entries {
		twins := slices.Clone(unlisted[filesys.Fold(e.Path)])
		twins = slices.DeleteFunc(twins, func(file string) bool { return !filesys.SameButForCase(file, e.Path) })
		if found[norm.NFC.String(e.Path)] || len(twins) != 1 {
			continue
		}
		if rival, taken := x.entry(twins[0]); !taken || rival.Gone || !e.Gone && x.isUnchanged(twins[0], e) {
			x.entries[norm.NFC.String(twins[0])] = e
		}
	}
}

// foundAmong returns the paths, in NFC, of the entries that have a file.
func (x *folderExport) foundAmong(files []string) map[string]bool {
	found := map[string]bool{}
	for _, file := range files {
		if e, listed := x.entry(file); listed {
			found[norm.NFC.String(e.Path)] = true
		}
	}
	return found
}

func (x *folderExport) warnOfMissing(files []string) {
	found := x.foundAmong(files)
	var missing []string
	for _, e := range x.manifest.Entries {
		if !e.Gone && !found[norm.NFC.String(e.Path)] {
			missing = append(missing, strconv.Quote(e.Path))
		}
	}
	if len(missing) > 0 {
		x.inv.Report.Warn(fmt.Sprintf("the source lacks %s of its export: %s", words.Count(len(missing), "file"), words.List(missing)))
	}
}

func (x *folderExport) entry(file string) (e manifest.Entry, listed bool) {
	e, listed = x.entries[norm.NFC.String(file)]
	return e, listed
}

// Has reports whether a file is the manifest, or listed by it.
func (x *folderExport) Has(file string) bool {
	_, listed := x.entry(file)
	return listed || file == manifest.File
}

// Enter enters those of some files that the manifest lists.
func (x *folderExport) Enter(files []string) {
	for _, file := range files {
		e, listed := x.entry(file)
		switch {
		case !listed || !x.inv.MayPublish(file):
		case e.Gone && x.isUnchanged(file, e):
			x.gone.Add(file)
		default:
			x.inv.EnterAs(inventory.Item{Name: x.inv.Prefix + e.Name, File: file, Base: x.baseOf(e)}, e.Kind == manifest.Attachment)
			x.inv.Pin(file)
		}
	}
}

// baseOf returns the entry of [api.ImportOptions.Base] for the commit of which a changed file is an edit, or "".
func (x *folderExport) baseOf(e manifest.Entry) string {
	// The node pairs commits and items by name. In the folder that receives the import, this name is another file's.
	isMistakable := x.inv.Prefix != "" && strings.HasPrefix(e.Name, x.inv.Prefix)
	switch {
	case len(e.Heads) == 0, isMistakable:
		return ""
	case len(e.Heads) > 1: // the manifest does not say which of them the file has
		return api.LocatingBase + e.Heads[0].String()
	}
	return e.Heads[0].String()
}

func (x *folderExport) isUnchanged(file string, e manifest.Entry) bool {
	if e.Kind == manifest.Page {
		text, err := x.inv.ReadText(file)
		return err == nil && sumOf(text) == e.SHA256
	}
	sum, _, err := x.inv.HashFile(file)
	return err == nil && sum == e.SHA256
}

// sumOf is for a text that was read, so line ends that git has converted are no change.
func sumOf(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }

// ReadPage is the [inventory.PageReader] for listed pages.
func (x *folderExport) ReadPage(ctx context.Context, p inventory.Item) (api.ImportItem, error) {
	text, err := x.inv.ReadText(p.File)
	if err != nil {
		return api.ImportItem{}, err
	}
	item := api.ImportItem{Path: p.Name, Text: text}
	x.Credit(&item, p.File, sumOf(text))
	if x.inv.Prefix != "" {
		item.Text, err = x.inv.MapLinks(ctx, p, text, nil)
	}
	return item, err
}

// Credit gives an item the author and the time of its file, unless somebody has changed that since the export.
func (x *folderExport) Credit(item *api.ImportItem, file, sum string) {
	if e, listed := x.entry(file); listed && e.SHA256 == sum {
		item.Time = e.Time
		if !x.NoAuthors {
			item.Author = e.Author
		}
	}
}

// IsEmpty reports whether no file is listed.
func (x *folderExport) IsEmpty() bool { return len(x.entries) == 0 }

// Gone counts the stale files that are left out.
func (x *folderExport) Gone() report.Group { return x.gone }

// Order returns the order of the exported folders, under their names in the wiki.
func (x *folderExport) Order() []api.FolderOrder {
	return api.Map(x.manifest.Order, func(o api.FolderOrder) api.FolderOrder {
		// path.Join would let ".." lead out of the prefix.
		o.Folder = strings.TrimSuffix(x.inv.Prefix+o.Folder, "/")
		return o
	})
}
