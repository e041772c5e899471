package rename

import (
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/page"
)

// This file plans which files follow a page. It serves a move that somebody has asked for, before its first commit, and
// one that a push or a synced folder has made, after its last.

// owner is a page that moves, or has moved, from one name to another. now is the one of them that it has.
type owner struct{ from, to, now string }

// hasMoved says that nobody was asked about the page's files.
func (o owner) hasMoved() bool { return o.now == o.to }

// planOwnFiles takes the files along that lie below a page which moves without its folder. It notes those that stay.
func (p *plan) planOwnFiles(o owner) error {
	hasSubpages, err := p.hasSubpages(o.from)
	if err != nil {
		return err
	}
	return eachBelow(p.wiki.Pages.Files, o.from+"/", func(f *page.File) error {
		file := f.Name.Shown()
		if p.names[file] != "" || !p.isOwnFile(o, file, hasSubpages) {
			return nil
		}
		target := p.freeName(Pair{o.from, o.to}.Apply(file))
		if p.LeavesFiles || !p.canMove(file, target) || o.hasMoved() && !p.harmsNobody(file, target) {
			p.ownFiles = append(p.ownFiles, file)
			return nil
		}
		return p.enter(file, target)
	})
}

// isOwnFile reports whether a file below a page's old name belongs to the page.
func (p *plan) isOwnFile(o owner, file string, hasSubpages bool) bool {
	linkers := p.wiki.Links.AllLinkers(file)
	switch {
	case hasSubpages && bare(file).Folder() != o.from:
		return false
	case slices.Contains(linkers, o.now):
		return true
	case o.hasMoved() && p.wiki.Pages.Exists(o.from): // another page has taken the name
		return false
	case !hasSubpages && p.readers.HasRule(o.from): // the rule goes, and would leave the file with other readers
		return true
	case len(linkers) > 0:
		return false
	}
	// Whoever renames a note in a folder sees the directory beside it, and has left that alone.
	return !o.hasMoved() || p.readers.Widens(o.to, file)
}

// planAttachments finds places below a page for the files elsewhere that it uses, and that have more readers than it.
func (p *plan) planAttachments(o owner, files []string) error {
	for _, file := range files {
		if p.names[file] != "" || !p.readers.Narrows(file, o.to) || p.readers.HasRule(file) {
			continue
		}
		target := p.freeName(page.FilesFolder + path.Join(o.to, path.Base(file)))
		if !p.canMove(file, target) || !p.harmsNobody(file, target) {
			continue
		}
		if err := p.enter(file, target); err != nil {
			return err
		}
	}
	return nil
}

// planFilesElsewhere takes the originals of a page along. If the page loses readers, so do the other files that belong to
// it by their names, and those that it uses. It returns the [NamedFilesOf] the page.
func (p *plan) planFilesElsewhere(o owner) ([]NamedFile, error) {
	named, err := NamedFilesOf(p.wiki, o.now)
	if err != nil {
		return nil, err
	}
	var closing []string
	for _, file := range named {
		if file.IsContested || p.names[file.Name] != "" {
			continue
		}
		closing = append(closing, file.Name)
		target := page.FilesFolder + path.Join(o.to, path.Base(file.Name))
		isWanted := file.IsOriginal && !p.LeavesFiles && !o.hasMoved() && p.freeName(target) == target
		// An original must gain no reader, since it may have text that was taken out of its page.
		if isWanted && !p.isLinkedByOthers(file.Name) && p.canMove(file.Name, target) && !p.readers.Widens(file.Name, target) {
			if err := p.enter(file.Name, target); err != nil {
				return nil, err
			}
		}
	}
	if p.LeavesAttachments || !p.readers.Narrows(o.from, o.to) {
		return named, nil
	}
	return named, p.planAttachments(o, append(LiveFilesOf(p.wiki, page.Name(o.now)), closing...))
}

// canMove reports whether a file can get a new name without failing the move of its page.
func (p *plan) canMove(file, target string) bool {
	if !p.wiki.Readers.MayWrite(file) || !p.wiki.Readers.MayWrite(target) {
		return false
	}
	_, err := p.planFile(page.FileName(bare(file)), strings.TrimPrefix(target, page.FilesFolder))
	return err == nil
}

// harmsNobody reports whether a file can move without a question: it gains no reader, and no page that uses it loses it.
func (p *plan) harmsNobody(file, target string) bool {
	return !p.readers.Widens(file, target) && p.servesAllLinkers(file, target)
}

// servesAllLinkers reports whether no page that uses a file loses it by a move, even one that the mover may not read.
func (p *plan) servesAllLinkers(file, target string) bool {
	if !p.readers.Narrows(file, target) {
		return true
	}
	return !slices.ContainsFunc(p.wiki.Links.AllLinkers(file), func(linker string) bool {
		if renamed := p.names[linker]; renamed != "" {
			return p.readers.Widens(target, renamed)
		}
		return p.readers.Narrows(linker, target)
	})
}

// isLinkedByOthers reports whether a page that does not move links to a file, even a hidden page.
func (p *plan) isLinkedByOthers(file string) bool {
	return slices.ContainsFunc(p.wiki.Links.AllLinkers(file), func(name string) bool { return p.names[name] == "" })
}
