package generator

import (
	"path"
	"regexp"
	"strings"
)

// hasLoader matches the settings of collections as Astro has them since version 5.
var hasLoader = regexp.MustCompile(`\bloader\s*:`)

// inspectAstro skips the names that begin with "_". Below src/pages, that goes for files and folders, and so it does in
// a collection without a loader. The usual pattern of a loader, which Starlight has too, skips only files.
func inspectAstro(site readFile) (rules, error) {
	loadsFolders := false
	for _, name := range names("src/content.config src/content/config", scriptEndings) {
		text, _, err := site(name)
		if err != nil {
			return rules{}, err
		}
		loadsFolders = loadsFolders || hasLoader.MatchString(text)
	}
	skips := func(file string) bool {
		isContent := strings.HasPrefix(file, "src/content/")
		if isContent && loadsFolders {
			return strings.HasPrefix(path.Base(file), "_")
		}
		return (isContent || strings.HasPrefix(file, "src/pages/")) && strings.Contains(file, "/_")
	}
	return rules{holdsBack: flaggedVerdict, skips: skips}, nil
}
