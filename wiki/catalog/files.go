package catalog

import (
	"strings"

	"github.com/erwik/erwik/wiki/page"
)

// This file knows which files lie in which folder. It has no deleted ones, so a list never reads past them.

// FileChild is a file in a folder, or a subfolder with files.
type FileChild struct {
	Name     string // its last part
	IsFolder bool
	Files    int // how many lie below a folder
}

// FileChildren lists one whole level of the files in a folder, in no order that readers expect. The empty folder is the
// root. It does not look into subfolders.
func (c *Catalog) FileChildren(folder string) (all []FileChild) {
	prefix := strings.TrimPrefix(folder+"/", "/")
	start := page.FilesFolder + prefix
	c.mu.RLock()
	defer c.mu.RUnlock()
	for from := start; ; {
		subfolder := ""
		c.files.AscendGreaterOrEqual(&entry{name: from}, func(e *entry) bool {
			rest, isInside := strings.CutPrefix(e.name, start)
			if !isInside {
				return false
			}
			name, _, isBelow := strings.Cut(rest, "/")
			if isBelow {
				subfolder = name
			} else if !c.hides(e) {
				all = append(all, FileChild{Name: name})
			}
			return !isBelow
		})
		if subfolder == "" {
			return all
		}
		if files := c.filesBelow(prefix + subfolder); files > 0 {
			all = append(all, FileChild{Name: subfolder, IsFolder: true, Files: files})
		}
		from = start + subfolder + "/\xff" // no name has this byte
	}
}

// CountFiles returns how many files lie in a folder and below. The empty folder is the root.
func (c *Catalog) CountFiles(folder string) int {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.filesBelow(folder)
}

// countFile adds n to all folders of a file. The caller holds the lock.
func (c *Catalog) countFile(e *entry, n int) {
	for folder := bare(e.name); folder != ""; {
		folder = page.Name(folder).Folder()
		c.fileFolders[folder] += n
		if c.fileFolders[folder] == 0 {
			delete(c.fileFolders, folder)
		}
	}
}
