package layout

import (
	"html/template"
	"strings"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// Onward renders the links below the text of the named page: to its subpages and files, and to the pages before and after it in
// the tree. They let a reader go on without the menu, which a phone hides. Like [Menu.HTML], the result depends only on
// the reader's rights and on [MenuState], and is empty if the template fails.
func (m Menu) Onward(name page.Name) template.HTML {
	previous, next := m.catalog.Adjacent(name, m.order().Of)
	show := screens.Onward{Chrome: &web.Chrome{}, Previous: m.linkTo(previous), Next: m.linkTo(next)}
	place := m.catalog.StandsFor(name)
	show.Files = m.FilesLink(place)
	if m.catalog.Count(place) > 0 {
		level := m.level(place, "")
		for i, child := range level.children {
			if child.Path != string(name) { // an index page is no subpage of its own
				show.Subpages = append(show.Subpages, level.branches[i])
			}
		}
		if level.next != "" {
			show.MoreURL = FolderURL(place)
		}
	}
	var html strings.Builder
	if err := screens.Write(&html, m.writer, show); err != nil {
		m.log.Error("links to subpages", "err", err)
		return ""
	}
	return template.HTML(html.String())
}

// FilesLink returns a link to the files in a folder, which says how many they are. It is nil if there are none.
func (m Menu) FilesLink(folder string) *web.Link {
	files := m.catalog.CountFiles(folder)
	if files == 0 {
		return nil
	}
	return &web.Link{URL: FilesURL(folder), Text: m.lang.T("%d files", files)}
}

// linkTo returns nil for an empty name.
func (m Menu) linkTo(name page.Name) *web.Link {
	if name == "" {
		return nil
	}
	return &web.Link{URL: server.PageURL(name), Text: m.titles.Of(name)}
}
