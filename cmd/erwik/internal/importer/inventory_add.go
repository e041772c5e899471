package importer

import (
	"errors"
	"io/fs"
	"path/filepath"
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/page"
)

// list returns the regular files of the tree, outside of .git.
func (f *sourceFolder) list() (files []string, err error) {
	if f.tree.only != "" {
		return []string{f.tree.only}, nil
	}
	err = fs.WalkDir(f.tree.FS, ".", func(path string, d fs.DirEntry, err error) error {
		switch {
		case !utf8.ValidString(path):
			f.refused = append(f.refused, &refusal{strconv.Quote(path), errors.New("skipped, because its name is not valid UTF-8; rename it")})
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
			f.links.add(path)
		default:
			files = append(files, path)
		}
		return nil
	})
	return files, err
}

// add enters a file by its path. A Markdown file becomes a page, and so do HTML and MDX if the
// source is a folder. Any other file becomes an attachment.
func (f *sourceFolder) add(path string) {
	name, written := path, path
	err := f.checkPlace(path)
	list := &f.files
	switch {
	case err != nil:
	case folder.IsTemporary(path):
		f.temporary.add(path)
		return
	case f.dokuWikis.Holds(path):
		f.installed.add(path)
		return
	case folder.PlaceholderOf(path) != "":
		err = errors.New("skipped, because it is a cloud placeholder; download the file first")
	case f.web.exported && attached.MatchString(path) && (isHTML(path) || page.IsPageFile(path)):
		if page.IsPageFile(path) { // no attachment may be named like a page's file
			name += ".txt"
		}
	case page.IsPageFile(path):
		var n page.Name
		n, err = page.NameOfFile(path)
		name, written, list = string(n), strings.TrimSuffix(path, filepath.Ext(path)), &f.pages
	case strings.HasPrefix(path, ".") || strings.Contains(path, "/."):
		f.reserve.addHidden(path)
		return
	case f.isMDXPage(path):
		var n page.Name
		written = strings.TrimSuffix(path, filepath.Ext(path))
		n, err = page.NameOfFile(written + ".md")
		name, list = string(n), &f.pages
		f.moved[norm.NFC.String(path)] = true
	case f.web.names != nil && isHTML(path):
		f.web.files = append(f.web.files, path)
		return
	default:
		var n page.FileName
		n, err = page.FileNameOfDisk(path)
		name = string(n)
	}
	if err != nil {
		f.refused = append(f.refused, &refusal{path, err})
		return
	}
	s := source{name: f.place(name), file: path}
	f.note(s, list == &f.files)
	if same, err := page.ParseName(f.prefix + written); err != nil || string(same) != s.name {
		f.renamed = append(f.renamed, s)
	}
	*list = append(*list, s)
}

// isMDXPage reports whether a file is MDX, and no Markdown file beside it takes its name.
func (f *sourceFolder) isMDXPage(file string) bool {
	if !isMDX(file) || f.tree == nil {
		return false
	}
	return f.tree.only != "" || !f.tree.hasFile(strings.TrimSuffix(file, filepath.Ext(file))+".md")
}
