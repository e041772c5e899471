package rename

import (
	"fmt"
	"path"
	"strings"

	"github.com/erwik/erwik/wiki/page"
)

// maxMoved is how many pages and files a folder may hold that moves.
const maxMoved = 50_000

// parseTarget reads the new name of a request. That of a file may lack [page.FilesFolder].
func parseTarget(to string, isFile bool) (string, error) {
	if isFile {
		name, err := page.ParseFileName(strings.TrimPrefix(to, page.FilesFolder))
		return string(name), err
	}
	name, err := page.ParseName(strings.TrimSuffix(to, "/"))
	return string(name), err
}

// planOneFile is planNames for a file that moves alone.
func (p *plan) planOneFile() error {
	name, err := page.ParseFileName(p.from)
	if err != nil {
		return err
	}
	if !p.wiki.Pages.FileLive(name) {
		return fmt.Errorf("move %q: %w", name, page.ErrNoFile)
	}
	if p.wiki.Pages.FileLive(page.FileName(p.to)) {
		return fmt.Errorf("move %q to %q: %w", name, p.to, &page.EditError{Field: "to", Why: "a file has this name already"})
	}
	return p.enter(name.Shown(), page.FilesFolder+p.to)
}

// planNames finds the new names of all pages and files that move.
func (p *plan) planNames() error {
	if p.isFile {
		return p.planOneFile()
	}
	from, to := p.from, p.to
	name, err := page.ParseName(from)
	if err != nil {
		return err
	}
	live := p.wiki.Pages.IsLive(name) && !p.LeavesPage
	if live {
		p.names[from] = to
	}
	p.isFolder = !live || from != p.From
	hasSubpages, err := p.hasSubpages(from)
	if err != nil {
		return err
	}
	p.isWhole = p.isFolder || !hasSubpages && !p.LeavesFiles
	if p.isFolder {
		err = p.movedBelow(from+"/", to+"/")
	} else {
		err = p.planOwnFiles(owner{from: from, to: to, now: from})
	}
	if err == nil && p.isWhole {
		err = p.planEmptyFolders()
	}
	if err != nil {
		return err
	}
	if len(p.names)+len(p.folders) == 0 {
		return fmt.Errorf("move %q: %w", p.From, page.ErrNoPage)
	}
	return nil
}

// planEmptyFolders finds the new names of the folders that last while they are empty.
func (p *plan) planEmptyFolders() error {
	folders, err := p.wiki.Readers.Folders().Within(p.from)
	if err != nil {
		return err
	}
	p.folders = map[string]string{}
	for _, folder := range folders {
		renamed, err := page.ParseName(Pair{p.from, p.to}.Apply(folder))
		if err != nil {
			return err
		}
		p.folders[folder] = string(renamed)
	}
	return nil
}

// movedBelow finds the new names of all pages and files in a folder.
func (p *plan) movedBelow(from, to string) error {
	err := eachBelow(p.wiki.Pages.Pages, from, func(found page.Listed) error {
		return p.enter(string(found.Name), to+string(found.Name[len(from):]))
	})
	if err != nil {
		return err
	}
	return eachBelow(p.wiki.Pages.Files, from, func(f *page.File) error {
		return p.enter(f.Name.Shown(), page.FilesFolder+to+string(f.Name[len(from):]))
	})
}

// enter notes the new name of a page or file.
func (p *plan) enter(old, renamed string) error {
	p.names[old] = renamed
	p.take(renamed)
	if len(p.names) > maxMoved {
		return &page.EditError{Field: "from", Why: fmt.Sprintf("the folder holds more than %d pages and files; move its parts", maxMoved)}
	}
	return nil
}

// take notes that a name is planned for a page or file.
func (p *plan) take(name string) {
	if p.taken == nil {
		p.taken = map[string]bool{}
	}
	p.taken[name] = true
}

// freeName returns the wanted name, or the first with a number that is neither planned nor in use. A name with a rule
// of its own is in use.
func (p *plan) freeName(wanted string) string {
	name := wanted
	for number := 2; p.taken[name] || p.wiki.Pages.Exists(name) || p.readers.HasRule(name); number++ {
		name = numbered(wanted, number)
	}
	return name
}

// numbered returns a name with a number, as the editor gives it to a second upload.
func numbered(name string, number int) string {
	ending := ""
	if isFile(name) {
		ending = path.Ext(name)
	}
	return fmt.Sprintf("%s-%d%s", strings.TrimSuffix(name, ending), number, ending)
}

// hasSubpages reports whether the mover sees a page below a name.
func (p *plan) hasSubpages(name string) (bool, error) {
	for after := ""; ; {
		found, next, err := p.wiki.Pages.Pages(name+"/", after, 1)
		if err != nil || len(found) > 0 || next == "" {
			return len(found) > 0, err
		}
		after = next
	}
}

// eachBelow visits the live pages or files of a list whose names have a prefix. It stops at the first error.
func eachBelow[T any](list func(prefix, after string, limit int) ([]T, string, error), prefix string, visit func(T) error) error {
	for after := ""; ; {
		part, next, err := list(prefix, after, page.MaxList)
		if err != nil {
			return err
		}
		for _, item := range part {
			if err := visit(item); err != nil {
				return err
			}
		}
		if after = next; next == "" {
			return nil
		}
	}
}
