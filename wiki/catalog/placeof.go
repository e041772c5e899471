package catalog

import (
	"path"
	"strings"

	"github.com/erwik/erwik/wiki/catalog/stamp"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/rename"
)

// PlaceOf returns the name of the page that a link to a missing page creates. That is its target, unless more
// people could read it there than the linking page: then it lies beside that page.
func (c *Catalog) PlaceOf(from, target page.Name) page.Name { return c.placeOf(from, target, nil) }

// placeOf also adds the names on which the answer depends to some inputs.
func (c *Catalog) placeOf(from, target page.Name, inputs *stamp.Inputs) page.Name {
	readers, err := c.Readers.Plan()
	if err != nil || !readers.Widens(string(from), string(target)) {
		return target
	}
	inputs.Add(stamp.Heads, string(target))
	inputs.Add(stamp.Names, topKey(string(target)))
	if c.pages.Holds(target) {
		return target
	}
	if top, _, hasFolder := strings.Cut(string(target), "/"); hasFolder && c.Count(top) > 0 {
		return target // the author has chosen a folder
	}
	beside, err := page.ParseName(path.Join(rename.FolderBeside(readers, from), string(target)))
	if err != nil {
		return target
	}
	return beside
}

// placeOfFile returns the name under which a link offers to upload its missing file. That is the literal one, unless
// more people could read it there than the page: then it lies below the page, where the link finds it by its end.
func (l *links) placeOfFile(target string, literal page.FileName) page.FileName {
	if !l.catalog.Readers.Widens(string(l.from), literal.Shown()) {
		return literal
	}
	if top, _, hasFolder := strings.Cut(target, "/"); hasFolder {
		l.trace.Targets.Add(stamp.Names, topKey(target))
		if l.catalog.Count(top) > 0 {
			return literal // the author has chosen a folder
		}
	}
	below, err := page.ParseFileName(string(l.from) + "/" + target)
	if err != nil { // also for a target that begins with "/" or ".", which names its place
		return literal
	}
	return below
}
