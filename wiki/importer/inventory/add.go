package inventory

import (
	"errors"
	"io/fs"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/importer/mdx"
	"github.com/erwik/erwik/wiki/page"
)

// FS returns the tree.
func (inv *Inventory) FS() fs.FS { return inv.tree.FS }

// List returns the regular files of the tree, outside of .git.
func (inv *Inventory) List() (files []string, err error) {
	if inv.tree.Only != "" {
		return []string{inv.tree.Only}, nil
	}
	err = fs.WalkDir(inv.tree.FS, ".", func(path string, d fs.DirEntry, err error) error {
		switch {
		case !utf8.ValidString(path):
			inv.Report.Refuse(strconv.Quote(path), errors.New("skipped, because its name is not valid UTF-8; rename it"))
			if d.IsDir() {
				return fs.SkipDir
			}
			return nil
		case err != nil:
			return err
		case d.Name() == ".git": // a folder, or a file in a work tree
			if d.IsDir() {
				return fs.SkipDir
			}
			return nil
		case d.IsDir():
			return nil
		case !d.Type().IsRegular():
			inv.links.Add(path)
		default:
			files = append(files, path)
		}
		return nil
	})
	return files, err
}

// Add enters a file by its path, if it may be imported.
func (inv *Inventory) Add(file string) {
	if inv.Admit(file) {
		inv.Enter(file)
	}
}

// Admit reports whether a file may be imported, by its path. Otherwise it records why not.
func (inv *Inventory) Admit(file string) bool {
	switch {
	case folder.IsTemporary(file) && inv.CheckPlace(file) == nil:
		inv.temporary.Add(file)
	case !inv.MayPublish(file):
	case folder.PlaceholderOf(file) != "":
		inv.Report.Refuse(file, errors.New("skipped, because it is a cloud placeholder; download the file first"))
	default:
		return true
	}
	return false
}

// MayPublish is the part of Admit that keeps secrets out.
func (inv *Inventory) MayPublish(file string) bool {
	if err := inv.CheckPlace(file); err != nil {
		inv.Report.Refuse(file, err)
		return false
	}
	return !inv.LeavesOut(file)
}

// serverFile matches the files at the top of a site that a node serves by itself. Their names are reserved.
var serverFile = lazyregexp.New(`^(robots\.txt|sitemap\.xml|favicon\.[^/]*)$`)

// Enter lists a file that was admitted. A Markdown file becomes a page, and so does MDX if the source is a tree.
// Any other file becomes an attachment; a hidden one only if a page uses it. Hidden folders have no pages.
func (inv *Inventory) Enter(file string) {
	dir, _ := path.Split(file)
	bare := strings.TrimSuffix(file, filepath.Ext(file))
	switch {
	case page.IsPageFile(file) && !IsHidden(dir):
		inv.enterPage(file, bare, file)
	case IsHidden(file):
		inv.optional.addHidden(file)
	case serverFile.MatchString(file):
		inv.forServer.Add(file)
	case inv.isMDXPage(file):
		inv.MarkMoved(file)
		inv.enterPage(file, bare, bare+".md")
	default:
		name, err := page.FileNameOfDisk(file)
		if err != nil {
			inv.Report.Refuse(file, err)
			return
		}
		inv.EnterAttachment(file, string(name))
	}
}

// enterPage lists a file as the page of a Markdown file at another path, or at the same. bare is its path without the ending.
func (inv *Inventory) enterPage(file, bare, markdownFile string) {
	name, err := page.NameOfFile(markdownFile)
	if err != nil {
		inv.Report.Refuse(file, err)
		return
	}
	s := Item{Name: inv.Place(string(name)), File: file}
	inv.noteIfRenamed(s, bare)
	inv.EnterAs(s, false)
}

// EnterAttachment lists a file that was admitted as an attachment, whatever its type. The name lacks the prefix.
func (inv *Inventory) EnterAttachment(file, name string) {
	s := Item{Name: inv.Place(name), File: file}
	inv.noteIfRenamed(s, file)
	inv.EnterAs(s, true)
}

// EnterAs lists a file that may be published as a page or an attachment, under exactly the name of the item.
func (inv *Inventory) EnterAs(s Item, isAttachment bool) {
	inv.note(s, isAttachment)
	if isAttachment {
		inv.Files = append(inv.Files, s)
	} else {
		inv.Pages = append(inv.Pages, s)
	}
}

// noteIfRenamed records an item whose name is not the one that its path suggests.
func (inv *Inventory) noteIfRenamed(s Item, suggested string) {
	same, err := page.ParseName(inv.Prefix + suggested)
	if err != nil || string(same) != s.Name {
		inv.renamed = append(inv.renamed, s)
	}
}

// IsHidden reports whether a part of a path begins with a dot.
func IsHidden(file string) bool { return strings.HasPrefix(file, ".") || strings.Contains(file, "/.") }

// isMDXPage reports whether a file is MDX, and no Markdown file beside it takes its name.
func (inv *Inventory) isMDXPage(file string) bool {
	if !mdx.IsFile(file) || inv.tree == nil {
		return false
	}
	return inv.tree.Only != "" || !inv.tree.HasFile(strings.TrimSuffix(file, filepath.Ext(file))+".md")
}
