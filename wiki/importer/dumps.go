package importer

import (
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/report"
)

// dumpFormat describes an export that gives no pages. As attachments, its files would show all texts to every reader.
type dumpFormat struct {
	product string
	file    string             // the name of the file with the texts
	sign    *lazyregexp.Regexp // what that file has near its start or its end
	beside  []string           // the other files and folders of the export
	instead string             // the export to choose
}

var dumpFormats = []dumpFormat{
	{
		product: "Confluence", file: "entities.xml", sign: lazyregexp.New(`<hibernate-generic\b`),
		beside: []string{"exportDescriptor.properties", "attachments", "plugin-data"}, instead: "the space as HTML",
	},
	{
		product: "BookStack", file: "data.json", sign: lazyregexp.New(`(?s)"exported_at"\s*:.*"instance"\s*:|"instance"\s*:.*"exported_at"\s*:`),
		beside: []string{"files"}, instead: "them as Markdown or as contained web files",
	},
}

// signWindow is how many bytes at each end of a file are searched for the sign of a dump.
const signWindow = 4096

// excludeDumps makes inv leave out each raw dump among files, with the files that belong to it.
func excludeDumps(inv *inventory.Inventory, files []string) error {
	for _, file := range files {
		at := slices.IndexFunc(dumpFormats, func(f dumpFormat) bool { return f.file == path.Base(file) })
		if at < 0 {
			continue
		}
		ends, err := readEnds(inv, file)
		if err != nil && !report.IsRefusal(err) {
			return fmt.Errorf("read %s: %w", file, err)
		}
		if format := dumpFormats[at]; format.sign.Match(ends) || err != nil && format.hasPartBeside(file, files) {
			inv.Exclude(format.exclusion(file))
		}
	}
	return nil
}

// hasPartBeside reports whether files has another part of the export around dump. That is the only evidence if dump
// itself is damaged or too large to be read.
func (f dumpFormat) hasPartBeside(dump string, files []string) bool {
	return slices.ContainsFunc(files, func(file string) bool { return f.isBeside(dump, file) })
}

// isBeside reports whether file is one of the other parts of the export whose texts are in dump.
func (f dumpFormat) isBeside(dump, file string) bool {
	dir, _ := path.Split(dump)
	below, isBelow := strings.CutPrefix(file, dir)
	top, _, _ := strings.Cut(below, "/")
	return isBelow && slices.Contains(f.beside, top)
}

// exclusion returns the rule for the export whose texts are in the file dump.
func (f dumpFormat) exclusion(dump string) inventory.Exclusion {
	return inventory.Exclusion{
		Matches: func(file string) bool { return file == dump || f.isBeside(dump, file) },
		Reason:  "raw export of " + f.product,
		Warning: fmt.Sprintf("%s is a raw export of %s, which gives no pages. It is left out, since it may hold restricted texts. "+
			"To get the pages, export %s. To attach the raw files anyway, run erwik import with --with-private", dump, f.product, f.instead),
		Optional: true,
	}
}

// readEnds returns the first and the last signWindow bytes of file.
func readEnds(inv *inventory.Inventory, file string) ([]byte, error) {
	content, size, err := inv.Open(file)
	if err != nil {
		return nil, err
	}
	defer content.Close()
	start := io.NewSectionReader(content, 0, signWindow)
	end := io.NewSectionReader(content, max(signWindow, size-signWindow), signWindow)
	return io.ReadAll(io.MultiReader(start, end))
}
