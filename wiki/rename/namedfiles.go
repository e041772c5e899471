package rename

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/original"
	"github.com/erwik/erwik/wiki/page"
)

// NamedFile is a file that belongs to a page by its name, so that the page need not link to it.
type NamedFile struct {
	Name string // begins with [page.FilesFolder]
	Of   string // the page
	// IsOriginal says that the page was converted from it; see [original.Is].
	IsOriginal bool
	// IsContested says that another page has taken the name by which it belongs. It may be that page's, and must not move.
	IsContested bool
}

// NamedFilesOf returns the live originals of the page called name, and the files that its renames have left behind: those
// that lie directly below an earlier name, unless a page has that name now or links to them.
func NamedFilesOf(w Wiki, name string) ([]NamedFile, error) {
	names, err := w.Pages.OldNames(name)
	if err != nil {
		return nil, err
	}
	names = append(names, name)
	var files []NamedFile
	for _, at := range names {
		isTaken := at != name && w.Pages.Exists(at)
		isVacant := at != name && !isTaken
		err := eachBelow(w.Pages.Files, at, func(f *page.File) error {
			isBelow := page.Name(f.Name).Folder() == at
			if !isBelow && original.PageBeside(string(f.Name)) != at {
				return nil
			}
			file := NamedFile{Name: f.Name.Shown(), Of: name, IsOriginal: original.Is(string(f.Name), names...), IsContested: isTaken}
			if file.IsOriginal || isVacant && len(w.Links.AllLinkers(file.Name)) == 0 {
				files = append(files, file)
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return files, nil
}

// namedFiles returns the [NamedFilesOf] the page that the request names, and of the other pages that lose readers.
func (p *plan) namedFiles() ([]NamedFile, error) {
	var all []NamedFile
	for _, pair := range p.pairs() {
		isConcerned := pair.From == p.from || p.readers.Widens(pair.To, pair.From)
		if !isConcerned || strings.HasPrefix(pair.From, page.FilesFolder) {
			continue
		}
		files, err := NamedFilesOf(p.wiki, pair.From)
		if err != nil {
			return nil, err
		}
		all = append(all, files...)
	}
	return all, nil
}

// planOriginals finds new names, below their pages, for the originals among files. WithFiles takes them along. Those that
// would lose readers are also added to attachments, which maps old names to new ones.
func (p *plan) planOriginals(files []NamedFile, attachments map[string]string) {
	taken := map[string]bool{}
	for _, target := range slices.AppendSeq(slices.Collect(maps.Values(p.names)), maps.Values(attachments)) {
		taken[target] = true
	}
	for _, file := range files {
		if !file.IsOriginal || p.names[file.Name] != "" {
			continue
		}
		target, isAttachment := attachments[file.Name]
		if !isAttachment {
			target = page.FilesFolder + path.Join(p.names[file.Of], path.Base(file.Name))
		}
		if !isAttachment && taken[target] || !p.canTakeAlong(file, target) {
			continue
		}
		taken[target] = true
		if p.WithFiles {
			p.names[file.Name] = target
		}
		if p.readers.Widens(target, file.Name) {
			attachments[file.Name] = target
		}
	}
}

// canTakeAlong reports whether file can move to target without failing the page's move, and without a question. It must
// gain no reader, since an original may have text that was taken out of its page.
func (p *plan) canTakeAlong(file NamedFile, target string) bool {
	if file.IsContested || p.isLinkedByOthers(file.Name) || p.readers.Widens(file.Name, target) {
		return false
	}
	if checkWrite(p.readers, Pair{file.Name, target}) != nil {
		return false
	}
	name := page.FileName(strings.TrimPrefix(file.Name, page.FilesFolder))
	_, err := p.planFile(name, strings.TrimPrefix(target, page.FilesFolder))
	return err == nil
}

// isParted reports whether file, if it stays, has more readers than its moved page, or is an original that the page leaves.
func (p *plan) isParted(file NamedFile) bool {
	renamed := p.names[file.Of]
	isReunited := original.Is(strings.TrimPrefix(file.Name, page.FilesFolder), renamed)
	return p.readers.Widens(renamed, file.Name) || file.IsOriginal && !file.IsContested && !isReunited
}
