package rename

import (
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

// isParted reports whether file, if it stays, has more readers than its moved page, or is an original that the page leaves.
func (p *plan) isParted(file NamedFile) bool {
	renamed := p.names[file.Of]
	isReunited := original.Is(strings.TrimPrefix(file.Name, page.FilesFolder), renamed)
	return p.readers.Widens(renamed, file.Name) || file.IsOriginal && !file.IsContested && !isReunited
}
