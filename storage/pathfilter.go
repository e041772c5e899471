package storage

import (
	"bytes"

	"github.com/erwik/erwik/storage/format"
)

// PathFilter selects paths.
type PathFilter interface {
	Has(path string) bool
	// MayHaveBelow reports false only if Has does so for all paths below a folder.
	MayHaveBelow(folder string) bool
}

// PathFilters selects the paths of pages and files that all its filters accept.
type PathFilters []PathFilter

func (filters PathFilters) has(path string) bool {
	for _, f := range filters {
		if !f.Has(path) {
			return false
		}
	}
	return format.ListedPath(path)
}

func (filters PathFilters) mayHaveBelow(folder string) bool {
	for _, f := range filters {
		if !f.MayHaveBelow(folder) {
			return false
		}
	}
	return format.ListedPath(folder + "/")
}

// folderSkipper lets a walk through the keys of heads jump over the folders in which nothing is wanted.
type folderSkipper struct {
	filters PathFilters
	entered []byte // the last wanted folder, with its slash
}

// keyAfterUnwanted returns where to go on if a key lies in an unwanted folder, and else nil.
func (s *folderSkipper) keyAfterUnwanted(key []byte) []byte {
	path := key[1:]
	folder := path[:bytes.LastIndexByte(path, '/')+1]
	known := 0
	for known < min(len(folder), len(s.entered)) && folder[known] == s.entered[known] {
		known++
	}
	for i := known; i < len(folder); i++ {
		if folder[i] == '/' && !s.filters.mayHaveBelow(string(folder[:i])) {
			return keyAfter(pathKey(nil, keyHeads, string(folder[:i+1])))
		}
	}
	s.entered = append(s.entered[:0], folder...)
	return nil
}
