// This file reads what erwik itself has noted about the files of a source: the manifests of exports, and the markers
// of synced folders. They may lie at its top, further down, or above it.

package importer

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/manifest"
	"github.com/erwik/erwik/wiki/page"
)

// readStored adds to closed the rules that the pages among files had, and makes inv keep the files of exports as they
// are. It returns the versions that these had. Call it before any file is admitted.
func readStored(inv *inventory.Inventory, files []string, closed closures) (exportedVersions, error) {
	versions := exportedVersions{}
	for _, at := range inv.FoldersWith(folder.MarkerName, files) {
		closed.addMarker(inv, at)
	}
	for _, at := range inv.FoldersWith(manifest.File, files) {
		text, err := at.Read(manifest.File, manifest.MaxSize)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		var m manifest.Manifest
		if err == nil {
			m, err = manifest.Parse(text)
		}
		if err != nil {
			return nil, fmt.Errorf("the manifest %s cannot be read: %w\n  Export again, or remove that file to import the folder like any other",
				at.Describe(manifest.File), err)
		}
		closed.addExport(inv, at, m)
		versions.add(inv, at, m, files)
	}
	return versions, nil
}

// exportedVersions has the entries of the manifests in and above a source, by its files.
type exportedVersions map[string]manifest.Entry

// locate lets those of items that arrive under their exported names find their pages and files through renames. It is
// for a part of an export, which is converted like any folder, so its versions are no bases for a merge.
func (v exportedVersions) locate(items []inventory.Item) {
	for i, item := range items {
		e := v[item.File]
		if item.Base == "" && item.Name == e.Name && len(e.Heads) > 0 {
			items[i].Base = api.LocatingBase + e.Heads[0].String()
		}
	}
}

// add notes those of files that m, the manifest in at, lists, and makes inv keep them as they are.
func (v exportedVersions) add(inv *inventory.Inventory, at inventory.Folder, m manifest.Manifest, files []string) {
	listed := map[string]manifest.Entry{}
	for _, e := range m.Entries {
		listed[norm.NFC.String(e.Path)] = e
	}
	for _, file := range files {
		below, isBelow := at.PathOf(file)
		e, isListed := listed[norm.NFC.String(below)]
		if isBelow && isListed {
			v[file] = e
			inv.KeepAsItIs(file)
		}
	}
}

// addMarker adds the rules of the synced folder at, if it is one. A marker names the folders of its wiki without saying
// where the synced one lay among them, so only a rule for the whole wiki has a known place.
func (c closures) addMarker(inv *inventory.Inventory, at inventory.Folder) {
	text, found, err := at.FindSettings(folder.MarkerName)
	if !found && err == nil {
		return
	}
	var closed []string
	if err == nil {
		closed, err = folder.ClosedFolders([]byte(text))
	}
	top := topOf(inv, at)
	switch {
	case err != nil, slices.ContainsFunc(closed, func(name string) bool { return name != "" }):
		c[top] = closure{folder: top, isTop: true}
	case len(closed) > 0:
		c[top] = closure{folder: top, readers: api.ReadByUsers, isTop: true}
	}
}

// addExport adds the rules of the entries of m, the manifest in at. An export of an earlier release says only whether
// any page was closed.
func (c closures) addExport(inv *inventory.Inventory, at inventory.Folder, m manifest.Manifest) {
	if !m.Closed {
		return
	}
	top := topOf(inv, at)
	for _, e := range m.Entries {
		name, isInSource := nameIn(inv, at, e.Name, e.Kind)
		if !isInSource {
			continue
		}
		had := closure{folder: top, readers: e.Rule.Readers, isTop: true}
		if ruled, isInSource := nameIn(inv, at, e.Rule.Folder, manifest.Page); isInSource && e.Rule.Folder != "/" && e.Rule.Folder != "" {
			had.folder, had.isTop = ruled, false
		}
		c.add(name, had)
		// Unless it is the top of a folder, the import goes by the path, and converts what it can.
		if byPath, isInSource := nameIn(inv, at, strings.TrimSuffix(e.Path, path.Ext(e.Path)), manifest.Page); isInSource {
			c.add(byPath, had)
		}
		if byPath, isInSource := nameIn(inv, at, e.Path, e.Kind); isInSource {
			c.add(byPath, had)
		}
	}
}

// add keeps the stricter of two closures for one name.
func (c closures) add(name string, next closure) {
	order := []api.Readership{"", api.ReadByAdmins, api.ReadBySome, api.ReadByUsers, api.ReadByEveryone}
	if earlier, found := c[name]; !found || slices.Index(order, next.readers) < slices.Index(order, earlier.readers) {
		c[name] = next
	}
}

// topOf returns the folder of this wiki that receives what the source has of at.
func topOf(inv *inventory.Inventory, at inventory.Folder) string {
	if at.FromSource == "" {
		return strings.TrimSuffix(inv.Prefix, "/")
	}
	top, _ := nameIn(inv, inv.Top(), strings.TrimSuffix(at.FromSource, "/"), manifest.Page)
	return top
}

// nameIn returns the name that this wiki gives to name, of an export in at. It is in the source unless that is only
// another part of the export.
func nameIn(inv *inventory.Inventory, at inventory.Folder, name string, kind manifest.Kind) (here string, isInSource bool) {
	if at.FromSource+at.ToSource == "" && !strings.HasPrefix(name, "_") {
		return inv.Prefix + name, true
	}
	below, isInSource := strings.CutPrefix(name, norm.NFC.String(at.ToSource))
	return inv.Place(nameOfPath(at.FromSource+below, kind)), isInSource
}

// nameOfPath returns the name that an import gives to a path, which for a page lacks its ending.
func nameOfPath(file string, kind manifest.Kind) string {
	if name, err := page.NameOfFile(file + ".md"); err == nil && kind == manifest.Page {
		return string(name)
	}
	if name, err := page.FileNameOfDisk(file); err == nil {
		return string(name)
	}
	return file
}
