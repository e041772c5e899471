package ignore

import (
	"slices"
	"strings"

	"github.com/go-git/go-git/v5/plumbing/format/gitignore"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// end closes each path and pattern. go-git lets a pattern also match all that lies below a match, so that "!docs/" would
// take back "*.key" for the files in docs. With this last segment, which no name equals, it matches only the path itself.
const end = "\x00"

// pattern is a line of a list of ignored files.
type pattern struct {
	glob       gitignore.Pattern
	isNegated  bool
	isForDirs  bool
	isAnchored bool // otherwise it matches a name at any depth
}

// innerStars matches stars that are no whole segment. git takes them as one.
var innerStars = lazyregexp.New(`\*{2,}`)

// parse returns the patterns in the text of a .gitignore.
func parse(text string) (patterns []pattern) {
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, "\r\n")
		if trimmed := strings.TrimRight(line, " "); trimmed != line && strings.HasSuffix(trimmed, `\`) {
			line = trimmed + " "
		} else {
			line = trimmed
		}
		if line != "" && line[0] != '#' {
			patterns = append(patterns, parseLine(line))
		}
	}
	return patterns
}

func parseLine(line string) (p pattern) {
	line, p.isNegated = strings.CutPrefix(line, "!")
	line, p.isForDirs = strings.CutSuffix(line, "/")
	if name, found := strings.CutPrefix(line, "**/"); found && !strings.Contains(name, "/") {
		line = name
	}
	p.isAnchored = strings.Contains(line, "/")
	line = strings.ReplaceAll(line, "[!", "[^") // go-git knows only Go's spelling
	segments := strings.Split(line, "/")
	for i, segment := range segments {
		if segment != "**" {
			segments[i] = innerStars.ReplaceAllString(segment, "*")
		}
	}
	line = "/" + strings.Join(segments, "/")
	for _, allBelow := range []string{"/**/*", "/**"} { // go-git would also match the folder, or only its first level
		if folder, found := strings.CutSuffix(line, allBelow); found {
			line = folder + "/*/**"
			break
		}
	}
	p.glob = gitignore.ParsePattern(line+"/"+end, nil)
	return p
}

// matches reports whether p is about path, whose segments begin at the folder of its list.
func (p pattern) matches(path []string, isDir bool) bool {
	if p.isForDirs && !isDir {
		return false
	}
	if !p.isAnchored {
		path = path[len(path)-1:]
	}
	return p.glob.Match(slices.Concat(path, []string{end}), false) != gitignore.NoMatch
}
