// Package subtree deletes a folder with its pages and files, and undoes that.
//
// A folder has no commit of its own, so each page and file gets an ordinary deletion.
package subtree

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/rename"
)

// maxDeleted is how many pages and files one deletion takes. Its undo saves them one by one.
const maxDeleted = 5000

// Folder is a folder and the page of its name, as one caller may use them. What the caller may not read is no part of it.
type Folder struct {
	Name  page.Name
	Wiki  rename.Wiki
	Store Store
	// IsDirectory means the folder as a drive shows it. The page of its name lies beside it then, and stays. All of its
	// files go, whoever uses them.
	IsDirectory bool
}

// Deletion is what deleting a folder would do.
type Deletion struct {
	Pages []page.Name
	Files int
	// Kept counts what the caller may not change, files in conflict, and files that a remaining page uses.
	Kept int

	steps   []page.Step
	folders []string // that would last while they are empty
}

// Plan finds what would be deleted.
func (f Folder) Plan(ctx context.Context) (*Deletion, error) {
	if err := f.Wiki.Links.Await(ctx); err != nil {
		return nil, err
	}
	d := &Deletion{}
	deleted := map[string]bool{}
	remains := func(name string) bool { return !deleted[name] }
	err := f.walk(func(name string, p storage.PathHeads) error {
		isFile := strings.HasPrefix(name, page.FilesFolder)
		switch {
		case !isLive(p.Heads), f.IsDirectory && name == string(f.Name):
			return nil
		case !f.Wiki.Readers.MayWrite(name), len(p.Heads) > storage.MaxParents,
			isFile && !f.IsDirectory && (differ(p.Heads) || slices.ContainsFunc(f.Wiki.Links.AllLinkers(name), remains)):
			d.Kept++
			return nil
		case len(d.steps) == maxDeleted:
			why := fmt.Sprintf("it holds more than %d pages and files; delete its parts", maxDeleted)
			return &page.EditError{Field: "folder", Why: why}
		case isFile:
			d.Files++
		default:
			d.Pages = append(d.Pages, page.Name(name))
		}
		deleted[name] = true
		d.steps = append(d.steps, page.Step{{Kind: storage.KindDelete, Path: p.Path, Parents: hashes(p.Heads)}})
		return nil
	})
	if err != nil {
		return d, err
	}
	folders, err := f.Wiki.Readers.Folders().Within(string(f.Name))
	for _, name := range folders {
		if f.Wiki.Readers.MayWrite(name) {
			d.folders = append(d.folders, name)
		} else {
			d.Kept++
		}
	}
	return d, err
}

// Digest differs for a deletion that would take other pages, or other versions of them.
func (d *Deletion) Digest() string {
	sum := sha256.New()
	for _, step := range d.steps {
		fmt.Fprintln(sum, step[0].Parents)
	}
	return fmt.Sprintf("%x", sum.Sum(nil))
}

// Delete saves a deletion, and returns its first commit, which [Folder.Restore] takes. That is also set if a later
// part fails, and nil if there were only empty folders. What was edited since the plan stays.
func (f Folder) Delete(ctx context.Context, d *Deletion, author string) (first *storage.Commit, err error) {
	if len(d.steps) > 0 || len(d.folders) == 0 {
		keep := func(int) (page.Step, error) { return nil, nil }
		first, err = f.Wiki.Pages.Move(ctx, editkind.FolderDeletion, author, summaryOf(f.Name), slices.Clone(d.steps), keep)
	}
	if err != nil {
		return first, err
	}
	return first, f.Wiki.Readers.Folders().Delete(context.WithoutCancel(ctx), d.folders...)
}

// summaryOf is the message of each commit that deletes a folder.
func summaryOf(folder page.Name) string { return editkind.FolderDeletionSummary(folder.Title()) }
