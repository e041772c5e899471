package source

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestDesignNamesEveryPackage: the table under the heading Packages has each package in exactly one group.
func TestDesignNamesEveryPackage(t *testing.T) {
	const design = "docs/internals/design.md"
	_, section, _ := strings.Cut(readTop(t, design), "\n## Packages\n")
	section, _, _ = strings.Cut(section, "\n## ")

	mentions := map[string]int{}
	for _, s := range sources(t) {
		mentions[s.pkg()] = 0
	}
	for _, pattern := range packagePatternsIn(section) {
		folder, withAllBelow := strings.CutSuffix(pattern, "/...")
		found := false
		for pkg := range mentions {
			if pkg == folder || withAllBelow && within(pkg, folder) {
				mentions[pkg]++
				found = true
			}
		}
		if !found {
			t.Errorf("%s names %s, which matches no package", design, pattern)
		}
	}
	for _, pkg := range slices.Sorted(maps.Keys(mentions)) {
		if mentions[pkg] != 1 {
			t.Errorf("%s has the package %s in %d groups, want 1", design, pkg, mentions[pkg])
		}
	}
}

// packagePatternsIn reads a table whose first column has a folder, and whose second has patterns below that folder.
func packagePatternsIn(section string) (patterns []string) {
	row := regexp.MustCompile("(?m)^\\| `([^`]+)` \\|([^|]+)")
	code := regexp.MustCompile("`([^`]+)`")
	for _, cells := range row.FindAllStringSubmatch(section, -1) {
		for _, name := range code.FindAllStringSubmatch(cells[2], -1) {
			patterns = append(patterns, path.Join(cells[1], name[1]))
		}
	}
	return patterns
}
