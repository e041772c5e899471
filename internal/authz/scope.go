package authz

import (
	"crypto/sha256"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
)

// Scope is an immutable set of folders. A folder includes the page of its name, and all pages and files
// below it. The nil scope has everything.
type Scope struct {
	borders map[string]bool // folders that differ from their parents → whether they are inside
	key     string
}

// NewScope returns the scope in which the longest matching folder decides. "" is the whole wiki, which is
// inside by default.
func NewScope(folders map[string]bool) *Scope {
	s, sum := &Scope{borders: map[string]bool{}}, sha256.New()
	for _, folder := range slices.Sorted(maps.Keys(folders)) { // parents first
		if inside := folders[folder]; inside != s.Has(folder) {
			s.borders[folder] = inside
			fmt.Fprintf(sum, "%s\x00", folder)
		}
	}
	if len(s.borders) == 0 {
		return nil
	}
	s.key = string(sum.Sum(nil))
	return s
}

// Has reports whether a folder, a page or a file named below "-/files/" is inside.
func (s *Scope) Has(name string) bool {
	if s == nil {
		return true
	}
	for folder := range Folders(name) {
		if inside, found := s.borders[folder]; found {
			return inside
		}
	}
	return true
}

// MayHaveBelow reports false if nothing below a folder is inside.
func (s *Scope) MayHaveBelow(folder string) bool {
	if s.Has(folder) {
		return true
	}
	for border, isInside := range s.borders {
		if isInside && Contains(folder, border) {
			return true
		}
	}
	return false
}

// OutsidePart returns the outermost folder of a page or path below which nothing is inside, or "". A list can jump over it.
func (s *Scope) OutsidePart(name string) string {
	for i := range len(name) {
		if name[i] == '/' && !s.MayHaveBelow(name[:i]) {
			return name[:i]
		}
	}
	return ""
}

// Empty reports whether nothing is inside.
func (s *Scope) Empty() bool { return !s.Has("") && len(s.borders) == 1 }

// Key is equal for equal scopes, and empty for the nil scope. It is for caches, and not to be shown.
func (s *Scope) Key() string {
	if s == nil {
		return ""
	}
	return s.key
}

// Borders yields the folders that differ from their parents, and whether they are inside.
func (s *Scope) Borders() iter.Seq2[string, bool] {
	if s == nil {
		s = &Scope{}
	}
	return maps.All(s.borders)
}

// Edges returns the sorted strings at which [Scope.Has] can change, for the names of pages in the order of their bytes.
// It is the same for all names from one edge on, and before the next.
func (s *Scope) Edges() (edges []string) {
	for folder := range s.Borders() {
		edges = append(edges, folder, folder+"\x00", folder+"/", folder+"0") // "0" follows the slash
	}
	slices.Sort(edges)
	return edges
}

// TopFolder returns the outermost of the [Folders] of a name, apart from the root.
func TopFolder(name string) string {
	top, _, _ := strings.Cut(strings.TrimPrefix(name, "-/files/"), "/")
	return top
}

// Folders yields the folders that include a page or file: its own name first, and "" last.
func Folders(name string) iter.Seq[string] {
	return func(yield func(string) bool) {
		folder := strings.TrimPrefix(name, "-/files/")
		for yield(folder) && folder != "" {
			folder = folder[:max(0, strings.LastIndexByte(folder, '/'))]
		}
	}
}
