package inventory

import (
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/wiki/importer/mdx"
	"github.com/erwik/erwik/wiki/importer/report"
	"github.com/erwik/erwik/wiki/page"
)

// Place returns where a name of the source lies in the wiki. Below a prefix, a name may begin with "_".
func (inv *Inventory) Place(name string) string {
	if inv.Prefix != "" && strings.HasPrefix(name, page.ImportedFolder+"_") {
		name = strings.TrimPrefix(name, page.ImportedFolder)
	}
	return inv.Prefix + name
}

// NoteTarget records that links can lead to a name.
func (inv *Inventory) NoteTarget(name string) { inv.targets[strings.ToLower(name)] = true }

// note records the name that a page or file has in the wiki, for links.
func (inv *Inventory) note(s Item, isFile bool) {
	inv.NoteTarget(s.Name)
	inv.byFile[norm.NFC.String(s.File)] = s.Name
	if !isFile {
		inv.linkNames[s.File] = s.Name
		return
	}
	inv.linkNames[s.File] = page.FilesFolder + s.Name
	for end, more := strings.ToLower(s.Name), true; more; _, end, more = strings.Cut(end, "/") {
		inv.endings[end] = true
	}
}

// NameOf returns the name that a file of the source has in the wiki, or "".
func (inv *Inventory) NameOf(file string) string { return inv.byFile[norm.NFC.String(file)] }

// Renamed counts the files whose names in the wiki are not their paths, and those that are given.
func (inv *Inventory) Renamed(more []string) report.Group {
	var files []string
	for _, s := range inv.renamed {
		files = append(files, s.File)
	}
	files = append(files, more...)
	for _, s := range inv.Items() {
		if inv.moved[norm.NFC.String(s.File)] && !mdx.IsFile(s.File) {
			files = append(files, s.File)
		}
	}
	g, seen := report.Group{Reason: "renamed"}, map[string]bool{}
	for _, file := range files {
		if !seen[file] {
			g.Add(file + " to " + inv.NameOf(file))
		}
		seen[file] = true
	}
	return g
}

// LinkName is NameOf for a file as the source spells it. The name of an attachment begins with [page.FilesFolder].
func (inv *Inventory) LinkName(file string) (name string, ok bool) {
	name, ok = inv.linkNames[file]
	return name, ok
}

// Rename gives pages and attachments new names, by their files.
func (inv *Inventory) Rename(names map[string]string) {
	rename := func(list []Item, isFile bool) {
		for i, s := range list {
			if name, ok := names[s.File]; ok {
				list[i].Name = name
				inv.note(list[i], isFile)
			}
		}
	}
	rename(inv.Pages, false)
	rename(inv.Files, true)
	rename(inv.Withheld, true)
}

// Redirect makes the links to a file lead to a page. The file itself need not be imported.
func (inv *Inventory) Redirect(file, name string) { inv.note(Item{Name: name, File: file}, false) }

// MarkMoved records that the name of a file is not its path, so that the links in it and to it are rewritten.
func (inv *Inventory) MarkMoved(file string) { inv.moved[norm.NFC.String(file)] = true }
