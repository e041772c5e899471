package erase

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/original"
	"github.com/erwik/erwik/operate/erase/selection"
	"github.com/erwik/erwik/storage"
)

// This file names the files that may repeat an affected page in a form that cannot be searched. It erases none of them.

// maxNamedFiles bounds a list of files that an admin has to go through.
const maxNamedFiles = 1000

// packedFormat matches the documents and archives whose bytes do not show their text.
var packedFormat = regexp.MustCompile(`(?i)\.(pdf|(doc|dot|xls|ppt|pps|vsd)[xmb]?|od[tspg]|rtf|pages|numbers|key|epub|one|msg|eml|zip|7z|rar|t?gz|bz2|xz|zst)$`)

// documents holds the paths of files that outlast an erasure.
type documents struct{ originals, below map[string]bool }

// documentNotes names the originals of the pages that lose revisions to selected, and the documents below these pages.
// For a text, it also names the documents that have it.
func (s *Service) documentNotes(ctx context.Context, selected *selection.Selection) (all []i18n.Message, _ error) {
	found := documents{originals: map[string]bool{}, below: map[string]bool{}}
	for _, path := range selected.Paths() {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if err := s.findDocuments(found, selected, path); err != nil {
			return nil, err
		}
	}
	if selected.Phrase() != "" {
		inside, err := s.lookInside(ctx, selected)
		if err != nil {
			return nil, err
		}
		all = s.insideNotes(inside)
		// The others stay suspect even if search has read them, since it skips pictures and embedded files.
		maps.DeleteFunc(found.below, func(path string, _ bool) bool { return inside.having[path] })
	}
	if len(found.originals) > 0 {
		all = append(all, i18n.Format("the pages may have been imported from these documents, which keep their text until you erase them: %s",
			s.longList(found.originals)))
	}
	if len(found.below) > 0 && selected.Kind != api.ErasePage { // which names all that lies below
		all = append(all, i18n.Format("these documents lie below the pages, and not all of their text can be searched; look into them: %s",
			s.longList(found.below)))
	}
	return all, nil
}

// findDocuments adds to found those of the page at path, under any of its names. The path of a file has none.
func (s *Service) findDocuments(found documents, selected *selection.Selection, path string) error {
	if !strings.HasSuffix(path, storage.PageSuffix) {
		return nil
	}
	names, err := s.cfg.Wiki.PageNames(path)
	if err != nil {
		return err
	}
	for _, name := range names {
		files, err := s.lastingVersions(selected, name, isPacked)
		if err != nil {
			return err
		}
		for file := range files {
			switch {
			case original.Is(file, names...):
				found.originals[file] = true
			case strings.HasPrefix(file, name+"/"):
				found.below[file] = true
			}
		}
	}
	return nil
}

// lastingVersions returns, by path, the revisions of files that neither selected nor an earlier erasure takes. It looks at
// the paths that begin with prefix, and that isWanted accepts. Deleted files count, since their revisions can be read.
func (s *Service) lastingVersions(selected *selection.Selection, prefix string, isWanted func(path string) bool) (map[string][]storage.Hash, error) {
	const batch = 1000
	versions := map[string][]storage.Hash{}
	lasts := func(r storage.Revision) bool {
		return r.Kind == storage.KindFile && !r.Erased && !slices.Contains(selected.At(r.Path), r.Hash)
	}
	for after := ""; ; {
		files, err := s.cfg.Store.Files(prefix, after, batch)
		if err != nil || len(files) == 0 {
			return versions, err
		}
		for _, file := range files {
			after = file.Path
			if !isWanted(file.Path) {
				continue
			}
			revisions, err := s.cfg.Store.Revisions(file.Path)
			if err != nil {
				return nil, err
			}
			for _, r := range revisions {
				if lasts(r) {
					versions[file.Path] = append(versions[file.Path], r.Hash)
				}
			}
		}
	}
}

// longList names up to maxNamedFiles of paths, and counts the rest.
func (s *Service) longList(paths map[string]bool) string {
	names := s.namesOf(paths)
	if more := len(names) - maxNamedFiles; more > 0 {
		names = append(names[:maxNamedFiles], fmt.Sprintf("… (+%d)", more))
	}
	return strings.Join(names, ", ")
}
