package gitmain

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/filesize"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// Main leaves out a file while readers see a large version of it. That follows from the manifest alone, so a node
// needs none of its bytes. This file keeps a push from harming what its author could not see.

// maxLeftNamed bounds the large files that the report of one push names.
const maxLeftNamed = 5

func isLarge(v *page.FileVersion) bool {
	return v != nil && v.Manifest != nil && filesize.IsLarge(v.Manifest.Size)
}

// checkLarge refuses edits of a file that has a large version now.
func (m *Main) checkLarge(edits []edit) error {
	for _, e := range edits {
		name, isFile := page.FileOfPath(e.path)
		if !isFile {
			continue
		}
		f, err := m.cfg.Pages.File(name)
		if err != nil {
			return err
		}
		if isLarge(f.Shown) || slices.ContainsFunc(f.Versions, isLarge) {
			return fmt.Errorf("%s: the wiki has a file of this name above 64 MiB, which git does not carry. "+
				"Choose another name, or change that file in the browser or with 'erwik file'", name.Disk())
		}
	}
	return nil
}

// withoutLarge returns the heads of a file that a push may replace. A large version that has come after checkLarge
// thus stays, as one side of a conflict.
func withoutLarge(store *storage.Store, heads []storage.Head) (kept []storage.Head, err error) {
	for _, h := range heads {
		if h.Kind == storage.KindFile {
			manifest, err := manifestOf(store, h.Hash)
			if err != nil && !errors.Is(err, storage.ErrErased) {
				return nil, err
			}
			if err == nil && filesize.IsLarge(manifest.Size) {
				continue
			}
		}
		kept = append(kept, h)
	}
	return kept, nil
}

// reportLeftLarge names the large files below the pages that edits delete or rename.
func (m *Main) reportLeftLarge(edits []edit, report func(string)) error {
	var left []string
	for _, e := range edits {
		name, isPage := page.NameOfPath(e.path)
		if !isPage || !e.blob.IsZero() || len(left) >= maxLeftNamed {
			continue
		}
		files, _, err := m.cfg.Pages.Files(string(name)+"/", "", page.MaxList)
		if err != nil {
			return err
		}
		for _, f := range files {
			if isLarge(f.Shown) && !slices.Contains(left, string(f.Name)) {
				left = append(left, string(f.Name))
			}
		}
	}
	if len(left) > 0 {
		report("warning: files above 64 MiB are not in git, so they keep their names and readers. Use 'erwik file mv' or 'erwik file rm' for: " +
			strings.Join(left[:min(len(left), maxLeftNamed)], ", "))
	}
	return nil
}
