package importer

import (
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/wiki/page"
)

// place returns where a name of the source lies in the wiki. Below a prefix, a name may begin with "_".
func (f *sourceFolder) place(name string) string {
	if f.prefix != "" && strings.HasPrefix(name, page.ImportedFolder+"_") {
		name = strings.TrimPrefix(name, page.ImportedFolder)
	}
	return f.prefix + name
}

func (f *sourceFolder) noteTarget(name string) { f.targets[strings.ToLower(name)] = true }

// note records the name that a page or file has in the wiki, for links.
func (f *sourceFolder) note(s source, isFile bool) {
	f.noteTarget(s.name)
	f.byFile[norm.NFC.String(s.file)] = s.name
	if !isFile {
		f.web.setName(s.file, s.name)
		return
	}
	f.web.setName(s.file, page.FilesFolder+s.name)
	for end, more := strings.ToLower(s.name), true; more; _, end, more = strings.Cut(end, "/") {
		f.endings[end] = true
	}
}

// nameOf returns the name that a file of the source has in the wiki, or "".
func (f *sourceFolder) nameOf(file string) string { return f.byFile[norm.NFC.String(file)] }

// renamedGroup counts the files whose names in the wiki are not their paths.
func (f *sourceFolder) renamedGroup() Group {
	var files []string
	for _, s := range f.renamed {
		files = append(files, s.file)
	}
	files = append(files, f.web.files...)
	for _, s := range slices.Concat(f.pages, f.files) {
		if f.moved[norm.NFC.String(s.file)] && !isMDX(s.file) {
			files = append(files, s.file)
		}
	}
	g, seen := Group{Reason: "renamed"}, map[string]bool{}
	for _, file := range files {
		if !seen[file] {
			g.add(file + " to " + f.nameOf(file))
		}
		seen[file] = true
	}
	return g
}
