package rename

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/page"
)

// FilesElsewhere implements [authz.Belongings].
func (f BelongingsFinder) FilesElsewhere(ctx context.Context, name string, rules authz.Rulebook) ([]authz.Belonging, error) {
	if err := f.Wiki.Links.Await(ctx); err != nil {
		return nil, err
	}
	var files []authz.Belonging
	for _, file := range f.filesOf(name) {
		if bare(file).Folder() != name {
			files = append(files, authz.Belonging{Name: file, Of: name, Fixable: f.canMove(rules, file, name, name)})
		}
	}
	return files, nil
}

func (f BelongingsFinder) filesOf(name string) []string { return LiveFilesOf(f.Wiki, page.Name(name)) }

// canMove reports whether a file may go below a page, on the word of somebody who decides about a folder.
func (f BelongingsFinder) canMove(rules authz.Rulebook, file, name, folder string) bool {
	if bare(file).Folder() == name || !f.Wiki.Readers.MayWrite(file) || !f.Wiki.Readers.MayWrite(name) {
		return false
	}
	// Any writer of the page can name any file. So only one that is as open as the page's folder gets more readers.
	if len(gainers(rules, file, name)) > 0 && len(gainers(rules, file, page.Name(name).Folder())) > 0 {
		return false
	}
	needsItToo := func(other string) bool {
		change := rules.Compare(name, other)
		return other != name && (!authz.Contains(folder, other) || change.From != change.To)
	}
	if slices.ContainsFunc(f.Wiki.Links.AllLinkers(file), needsItToo) {
		return false
	}
	current, err := f.Wiki.Pages.File(page.FileName(bare(file)))
	return err == nil && !current.Conflict
}

// MoveFiles implements [authz.Belongings]. A file of several pages goes below the first.
func (f BelongingsFinder) MoveFiles(ctx context.Context, author string, files []authz.Belonging) ([]string, error) {
	readers, err := f.Wiki.Readers.Plan()
	if err != nil {
		return nil, err
	}
	names, taken := map[string]string{}, map[string]bool{}
	isFree := func(target, of string) bool {
		change := readers.Compare(of, target)
		return !taken[target] && !f.Wiki.Pages.Exists(target) && change.From == change.To
	}
	for _, file := range files {
		if !file.Fixable || names[file.Name] != "" {
			continue
		}
		target := nameBelow(file, 1)
		for number := 2; !isFree(target, file.Of); number++ {
			target = nameBelow(file, number)
		}
		names[file.Name], taken[target] = target, true
	}
	if len(names) == 0 {
		return nil, nil
	}
	if err := Files(ctx, f.Wiki, author, names); err != nil {
		return nil, err
	}
	return slices.Sorted(maps.Keys(taken)), nil
}

// nameBelow returns a name for a file below its page. From the second on, they are numbered as the editor does it.
func nameBelow(file authz.Belonging, number int) string {
	title := path.Base(file.Name)
	if number > 1 {
		ending := path.Ext(title)
		title = fmt.Sprintf("%s-%d%s", strings.TrimSuffix(title, ending), number, ending)
	}
	return page.FilesFolder + file.Of + "/" + title
}
