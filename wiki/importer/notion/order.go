package notion

import (
	"context"

	"github.com/erwik/erwik/wiki/importer/mdtext"
)

// NoteOrder reads the converted text of a file. Notion's menu has the subpages in the order in which a page links to
// them.
func (n *Export) NoteOrder(ctx context.Context, file, text string) error {
	p := n.byFile[file]
	if p == nil || len(n.children[p]) == 0 {
		return nil
	}
	byName := map[string]string{}
	for _, sameTitle := range n.children[p] {
		for _, child := range sameTitle {
			byName[n.inv.NameOf(child.file)] = child.file
		}
	}
	links, err := n.inv.LinksIn(ctx, text)
	p.subpages = nil
	for _, link := range links {
		for _, name := range mdtext.CandidatePaths(n.inv.NameOf(file), link.Target) {
			if child, ok := byName[name]; ok {
				p.subpages = append(p.subpages, child)
			}
		}
	}
	return err
}

// Sequence returns the files of the rows of databases, and of the subpages that NoteOrder has found.
func (n *Export) Sequence() (files []string) {
	for _, p := range n.pages {
		for _, row := range p.rows {
			files = append(files, row.file)
		}
		files = append(files, p.subpages...)
	}
	return files
}
