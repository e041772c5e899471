package dokuwiki

import (
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

var (
	// historyFile matches what only DokuWiki writes, from its folder of data on.
	historyFile = lazyregexp.New(`^(?:(?:media_)?meta/.+\.changes|attic/.+\.\d{9,11}\.txt(?:\.gz|\.bz2)?)$`)
	// settingsFile matches what only DokuWiki has, from the top of its installation on.
	settingsFile = lazyregexp.New(`^conf/(?:users\.auth|acl\.auth|dokuwiki)\.php$`)
	// privateFile matches the files with addresses of editors or with passwords, wherever they were copied.
	privateFile = lazyregexp.New(`(?:^|/)(?:(?:media_)?meta/.+\.changes|data/meta/.+\.meta|users\.auth\.php[^/]*)$`)
)

// The folders of DokuWiki's data, and those of its program.
const (
	dataFolders    = "pages attic meta media media_attic media_meta cache index locks log tmp"
	programFolders = "bin conf data inc lib vendor"
)

// Installations are the DokuWikis among other files. The zero value has none.
type Installations struct {
	folders map[string]bool // all of whose files belong to one; they end with a slash
	tops    map[string]bool // whose PHP files belong to one; "" is the top of all files
}

// FindInstallations recognizes DokuWikis at any depth, by the paths of all files alone.
func FindInstallations(files []string) Installations {
	in := Installations{folders: map[string]bool{}, tops: map[string]bool{}}
	hasPages, hasHistory := map[string]bool{}, map[string]bool{}
	for _, file := range files {
		for _, dir := range foldersAbove(file) {
			switch rest := file[len(dir):]; {
			case rest == "doku.php" && dir != "":
				in.folders[dir] = true
			case rest == "doku.php":
				in.addTop(dir, programFolders)
			case settingsFile.MatchString(rest):
				in.addTop(dir, "conf data")
			case historyFile.MatchString(rest):
				hasHistory[dir] = true
			case strings.HasPrefix(rest, "pages/") && strings.HasSuffix(rest, ".txt"):
				hasPages[dir] = true
			}
		}
	}
	for dir := range hasHistory {
		if !hasPages[dir] {
			continue
		}
		in.addTop(dir, dataFolders)
		if strings.HasSuffix("/"+dir, "/data/") {
			in.addTop(strings.TrimSuffix(dir, "data/"), "conf data")
		}
	}
	return in
}

func (in Installations) addTop(dir, folders string) {
	in.tops[dir] = true
	for name := range strings.FieldsSeq(folders) {
		in.folders[dir+name+"/"] = true
	}
}

// Holds reports whether a file belongs to a DokuWiki.
func (in Installations) Holds(file string) bool {
	above := foldersAbove(file)
	for _, dir := range above {
		if in.folders[dir] {
			return true
		}
	}
	return in.tops[above[len(above)-1]] && strings.HasSuffix(file, ".php") || privateFile.MatchString(file)
}

// foldersAbove returns "", "a/" and "a/b/" for "a/b/c".
func foldersAbove(file string) []string {
	folders := []string{""}
	for i, c := range file {
		if c == '/' {
			folders = append(folders, file[:i+1])
		}
	}
	return folders
}
