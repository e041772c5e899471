package importer

import (
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/mdx"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/report"
	"github.com/erwik/erwik/wiki/page"
)

// place returns where a name of the source lies in the wiki. Below a prefix, a name may begin with "_".
func (inv *inventory) place(name string) string {
	if inv.Prefix != "" && strings.HasPrefix(name, page.ImportedFolder+"_") {
		name = strings.TrimPrefix(name, page.ImportedFolder)
	}
	return inv.Prefix + name
}

// noteTarget records that links can lead to a name.
func (inv *inventory) noteTarget(name string) { inv.targets[strings.ToLower(name)] = true }

// note records the name that a page or file has in the wiki, for links.
func (inv *inventory) note(s source, isFile bool) {
	inv.noteTarget(s.name)
	inv.byFile[norm.NFC.String(s.file)] = s.name
	if !isFile {
		inv.linkNames[s.file] = s.name
		return
	}
	inv.linkNames[s.file] = page.FilesFolder + s.name
	for end, more := strings.ToLower(s.name), true; more; _, end, more = strings.Cut(end, "/") {
		inv.endings[end] = true
	}
}

// nameOf returns the name that a file of the source has in the wiki, or "".
func (inv *inventory) nameOf(file string) string { return inv.byFile[norm.NFC.String(file)] }

// Renamed counts the files whose names in the wiki are not their paths, and those that are given.
func (inv *inventory) Renamed(more []string) report.Group {
	var files []string
	for _, s := range inv.renamed {
		files = append(files, s.file)
	}
	files = append(files, more...)
	for _, s := range inv.Items() {
		if inv.moved[norm.NFC.String(s.file)] && !mdx.IsFile(s.file) {
			files = append(files, s.file)
		}
	}
	g, seen := report.Group{Reason: "renamed"}, map[string]bool{}
	for _, file := range files {
		if !seen[file] {
			g.Add(file + " to " + inv.nameOf(file))
		}
		seen[file] = true
	}
	return g
}

// LinkName is NameOf for a file as the source spells it. The name of an attachment begins with [page.FilesFolder].
func (inv *inventory) LinkName(file string) (name string, ok bool) {
	name, ok = inv.linkNames[file]
	return name, ok
}

// Rename gives pages and attachments new names, by their files.
func (inv *inventory) Rename(names map[string]string) {
	rename := func(list []source, isFile bool) {
		for i, s := range list {
			if name, ok := names[s.file]; ok {
				list[i].name = name
				inv.note(list[i], isFile)
			}
		}
	}
	rename(inv.Pages, false)
	rename(inv.Files, true)
}

// Redirect makes the links to a file lead to a page. The file itself need not be imported.
func (inv *inventory) Redirect(file, name string) { inv.note(source{name: name, file: file}, false) }

// MarkMoved records that the name of a file is not its path, so that the links in it and to it are rewritten.
func (inv *inventory) MarkMoved(file string) { inv.moved[norm.NFC.String(file)] = true }
