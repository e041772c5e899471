package rename

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// filesSummary has no names, because the old addresses may have more readers than the new ones.
const filesSummary = "moved attachments below their page"

// saveFiles saves a plan in which only files get new names, and changes the links to them.
func (p *plan) saveFiles(ctx context.Context) (err error) {
	p.links, p.updated, p.broken = NewRelinker(p.wiki, p.names), map[page.Name]bool{}, map[page.Name]bool{}
	p.links.isUnasked = true
	concerned := append(slices.Sorted(maps.Keys(p.names)), p.links.LinkingPages()...)
	planStep := func(i int) (page.Step, error) { return p.planDrafts(ctx, concerned[i]) }
	steps := make([]page.Step, len(concerned))
	for i := range steps {
		steps[i], err = planStep(i)
		if err != nil {
			return err
		}
	}
	_, err = p.wiki.Pages.Move(ctx, editkind.Move, p.Author, filesSummary, steps, planStep)
	return err
}

// LiveFilesOf returns the present names of the files that a page shows or links to, sorted.
func LiveFilesOf(w Wiki, name page.Name) []string {
	var files []string
	for _, file := range w.Links.LinkedFiles(name) {
		if !w.Pages.Exists(string(file)) {
			file = w.Pages.RenamedTo(file)
		}
		if file != "" {
			files = append(files, string(file))
		}
	}
	slices.Sort(files)
	return slices.Compact(files)
}

// leftBehind returns the files that do not move, although they lie below the page, or do not follow a change of its readers.
// It adds those of named that the move parts from their pages.
func (p *plan) leftBehind(named []NamedFile) []string {
	left := slices.Clone(p.ownFiles)
	for _, file := range named {
		if p.isParted(file) {
			left = append(left, file.Name)
		}
	}
	differ := func(a, b string) bool { return p.readers.Widens(a, b) || p.readers.Widens(b, a) }
	for _, pair := range p.pairs() {
		if !differ(pair.From, pair.To) {
			continue
		}
		for _, file := range LiveFilesOf(p.wiki, page.Name(pair.From)) {
			if differ(pair.To, file) {
				left = append(left, file)
			}
		}
	}
	left = slices.DeleteFunc(left, func(file string) bool { return p.names[file] != "" })
	return sortedBare(left)
}

// sortedBare returns names of pages and files as people write them, each once.
func sortedBare(names []string) []string {
	var all []string
	for _, name := range names {
		all = append(all, strings.TrimPrefix(name, page.FilesFolder))
	}
	slices.Sort(all)
	return slices.Compact(all)
}
