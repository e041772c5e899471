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

// folderSkipper lets a walk through keys pass over the folders in which nothing is wanted.
type folderSkipper struct {
	filters  PathFilters
	entered  []byte // the last wanted folder, with its slash
	unwanted []byte // the last other folder, with its slash
}

// visit reports whether a path lies in an unwanted folder, and remembers the folder.
func (s *folderSkipper) visit(path []byte) (isUnwanted bool) {
	folder := path[:bytes.LastIndexByte(path, '/')+1]
	known := 0
	for known < min(len(folder), len(s.entered)) && folder[known] == s.entered[known] {
		known++
	}
	for i := known; i < len(folder); i++ {
		if folder[i] == '/' && !s.filters.mayHaveBelow(string(folder[:i])) {
			s.unwanted = append(s.unwanted[:0], folder[:i+1]...)
			return true
		}
	}
	s.entered = append(s.entered[:0], folder...)
	return false
}

// keyAfterUnwanted returns where to go on if a key of heads lies in an unwanted folder, and else nil.
func (s *folderSkipper) keyAfterUnwanted(key []byte) []byte {
	if !s.visit(key[1:]) {
		return nil
	}
	return keyAfter(pathKey(nil, keyHeads, string(s.unwanted)))
}

// isStillUnwanted reports whether a path lies in the last unwanted folder that was visited. It asks no filter.
func (s *folderSkipper) isStillUnwanted(path []byte) bool {
	return len(s.unwanted) > 0 && bytes.HasPrefix(path, s.unwanted)
}
