package rename

import (
	"fmt"

	"github.com/erwik/erwik/wiki/page"
)

// maxMoved is how many pages and files a folder may hold that moves.
const maxMoved = 50_000

// planNames finds the new names of all pages and files that move.
func (p *plan) planNames() error {
	from, to := p.from, p.to
	name, err := page.ParseName(from)
	if err != nil {
		return err
	}
	live := p.wiki.Pages.IsLive(name)
	if live {
		p.names[from] = to
	}
	p.isFolder = !live || from != p.From
	if p.isFolder {
		if err := p.movedBelow(from+"/", to+"/"); err != nil {
			return err
		}
	}
	if len(p.names) == 0 {
		return fmt.Errorf("move %q: %w", p.From, page.ErrNoPage)
	}
	return nil
}

// movedBelow finds the new names of all pages and files in a folder.
func (p *plan) movedBelow(from, to string) error {
	enter := func(prefix, name string) error {
		p.names[prefix+name] = prefix + to + name[len(from):]
		if len(p.names) > maxMoved {
			return &page.EditError{Field: "from", Why: fmt.Sprintf("the folder holds more than %d pages and files; move its parts", maxMoved)}
		}
		return nil
	}
	for after := ""; ; {
		list, next, err := p.wiki.Pages.Pages(from, after, page.MaxList)
		if err != nil {
			return err
		}
		for _, found := range list {
			if err := enter("", string(found.Name)); err != nil {
				return err
			}
		}
		if after = next; next == "" {
			break
		}
	}
	for after := ""; ; {
		list, next, err := p.wiki.Pages.Files(from, after, page.MaxList)
		if err != nil {
			return err
		}
		for _, f := range list {
			if err := enter(page.FilesFolder, string(f.Name)); err != nil {
				return err
			}
		}
		if after = next; next == "" {
			return nil
		}
	}
}
