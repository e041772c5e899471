package rename

import (
	"context"
	"maps"
	"path"
	"slices"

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
	opens := len(gainers(rules, file, name)) > 0
	needsItToo := func(other string) bool {
		change := rules.Compare(name, other)
		if !opens {
			return len(change.Gain) > 0
		}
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
	p := &plan{Request: Request{Author: author}, wiki: f.Wiki, readers: readers, names: map[string]string{}}
	for _, file := range files {
		if !file.Fixable || p.names[file.Name] != "" {
			continue
		}
		if err := p.enter(file.Name, p.freeName(page.FilesFolder+path.Join(file.Of, path.Base(file.Name)))); err != nil {
			return nil, err
		}
	}
	if len(p.names) == 0 {
		return nil, nil
	}
	if err := p.saveFiles(ctx); err != nil {
		return nil, err
	}
	return slices.Sorted(maps.Values(p.names)), nil
}

// Spelling implements [authz.Belongings].
func (f BelongingsFinder) Spelling(ctx context.Context, folder string) (string, error) {
	if err := f.Wiki.Links.Await(ctx); err != nil {
		return "", err
	}
	others := f.Spellings(folder)
	if len(others) == 0 || slices.Contains(others, folder) {
		return folder, nil
	}
	return slices.Min(others), nil
}
