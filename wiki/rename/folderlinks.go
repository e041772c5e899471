package rename

import (
	"context"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// This file rewrites what names a folder: links that find no page, and the line "in:" of tables.

// TableFolder is what the line "in:" of a table means.
type TableFolder struct {
	Name         string // empty for the whole wiki
	OnlyChildren bool
	Typed        string // the value without brackets and star
	IsRelative   bool   // Typed begins at Place
	Place        string // the table's page, or the folder for which that stands
}

// isInFolder reports whether a name is that of the folder that is renamed, or lies in it.
func (r *Relinker) isInFolder(name string) bool {
	return r.folder.From != "" && authz.Contains(r.folder.From, name)
}

// afterMove returns the name that a folder has after the move.
func (r *Relinker) afterMove(folder string) string {
	if !r.isInFolder(folder) {
		return folder
	}
	return r.folder.To + folder[len(r.folder.From):]
}

// leadsToFolder is leads for a link that finds no page and no file. The names are empty if it needs no change.
func (r *Relinker) leadsToFolder(l markdown.Reference, from, renamed page.Name) (was, want string, still bool) {
	if from == renamed && r.folder.From == "" {
		return "", "", true
	}
	was = l.Folder(r.preview.Before(from))
	if was == "" {
		return "", "", true
	}
	want = r.afterMove(was)
	name, exists := l.Find(r.preview.After(renamed))
	if name == want || !exists && l.Folder(r.preview.After(renamed)) == want {
		return "", "", true
	}
	return was, want, false
}

// pagesWithTables returns the writable pages that do not move, and have a table that the move concerns.
func (r *Relinker) pagesWithTables() (pages []string) {
	if r.folder.From == "" {
		return nil
	}
	for holder, tables := range r.preview.Tables() {
		changes := func(written string) bool {
			value, _ := r.tableAfter(written, holder)
			return value != written
		}
		if r.names[string(holder)] == "" && r.preview.MayWrite(holder) && slices.ContainsFunc(tables, changes) {
			pages = append(pages, string(holder))
		}
	}
	return pages
}

// rewriteTables returns the text of the page holder with tables that list the same folders after the move. may is asked
// about each name that would be written.
func (r *Relinker) rewriteTables(ctx context.Context, text []byte, holder page.Name, may func(folder string) bool) ([]byte, error) {
	if r.folder.From == "" {
		return text, nil
	}
	outline, err := r.markdown.Outline(ctx, text)
	if err != nil {
		return nil, err
	}
	var changed []byte
	last := 0
	for _, table := range outline.Tables {
		value, folder := r.tableAfter(table.Written, holder)
		if value != table.Written && may(folder) {
			changed = append(append(changed, text[last:table.Start]...), value...)
			last = table.Start + len(table.Written)
		}
	}
	if changed = append(changed, text[last:]...); len(changed) > page.MaxText {
		return text, nil
	}
	return changed, nil
}

// tableAfter returns how the value of "in:" is written after the move, and the folder that it then means.
func (r *Relinker) tableAfter(written string, holder page.Name) (value, folder string) {
	in := markdown.Unquote(written)
	t, err := r.preview.TableFolder(in, holder)
	if err != nil { // the table shows that
		return written, ""
	}
	folder = r.afterMove(t.Name)
	if r.stillMeans(t, folder) {
		return written, folder
	}
	value = folder
	if folder == "" || strings.HasPrefix(t.Typed, "/") || strings.ContainsAny(folder[:1], `["'`) {
		value = "/" + folder
	}
	if strings.HasPrefix(in, "[[") && !strings.ContainsAny(value, "[]|#%") {
		value = "[[" + value + "]]"
	}
	if t.OnlyChildren {
		value = strings.TrimSuffix(value, "/") + "/*"
	}
	if in != written {
		value = strconv.Quote(value)
	}
	return value, folder
}

// stillMeans reports whether a table lists a folder after the move, as it is written.
func (r *Relinker) stillMeans(t TableFolder, folder string) bool {
	typed, place := strings.Trim(t.Typed, "/"), r.afterMove(t.Place)
	switch {
	case t.IsRelative:
		return path.Join("/", place, t.Typed) == "/"+folder
	case typed == t.Name:
		return typed == folder
	case authz.Contains(r.folder.To, typed): // it becomes a full name
		return typed == folder
	case place == t.Place && folder == t.Name:
		return true
	}
	return folder == path.Join(place, typed) || folder == path.Join(page.Name(place).Folder(), typed)
}
