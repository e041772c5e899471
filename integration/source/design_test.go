package source

import (
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestDesignNamesEveryPackage: under the heading Packages, each subheading is a folder, and the first cell of each
// row has packages below that folder.
func TestDesignNamesEveryPackage(t *testing.T) {
	text, err := os.ReadFile("../../docs/internals/design.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(text), "\n## Packages\n")
	section, _, _ = strings.Cut(section, "\n## ")
	named := packagesIn(section)

	existing := map[string]bool{}
	for _, s := range sources(t) {
		existing[s.pkg()] = true
	}
	for _, pkg := range slices.Sorted(maps.Keys(existing)) {
		if !named[pkg] {
			t.Errorf("docs/internals/design.md lacks the package %s", pkg)
		}
	}
	for _, pkg := range slices.Sorted(maps.Keys(named)) {
		if !existing[pkg] {
			t.Errorf("docs/internals/design.md names the package %s, which does not exist", pkg)
		}
	}
}

func packagesIn(section string) map[string]bool {
	code := regexp.MustCompile("`([^`]+)`")
	named, folder := map[string]bool{}, ""
	for line := range strings.Lines(section) {
		if strings.HasPrefix(line, "### ") {
			folder = strings.Trim(code.FindString(line), "`")
		}
		row, isRow := strings.CutPrefix(line, "| ")
		if !isRow {
			continue
		}
		cell, _, _ := strings.Cut(row, "|")
		for _, name := range code.FindAllStringSubmatch(cell, -1) {
			named[path.Join(folder, name[1])] = true
		}
	}
	return named
}
