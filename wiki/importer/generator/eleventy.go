package generator

import (
	"encoding/json"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
)

// dataEndings are those of the data files of a page or folder. The earlier ones count more.
const dataEndings = ".11tydata.js .11tydata.cjs .11tydata.mjs .11tydata.json .json"

// draftFlag is what data files say about the property draft.
type draftFlag struct{ isSet, isDraft bool }

// inspectEleventy follows the data cascade. The first to set draft decides: the front matter, the data files of the page,
// or those of its folders, from the nearest one up.
func inspectEleventy(site readFile) (rules, error) {
	known := map[string]draftFlag{} // by the paths of data files, without their endings
	holdsBack := func(p *sitePage) verdict {
		if p.isTrue("draft") || p.isFalse("draft") {
			return flaggedVerdict(p)
		}
		for _, stem := range dataStems(p.file) {
			flag, found := known[stem]
			if !found {
				flag = readDraftFlag(site, stem)
				known[stem] = flag
			}
			if flag.isSet {
				return verdict{isDraft: flag.isDraft}
			}
		}
		return verdict{}
	}
	return rules{holdsBack: holdsBack}, nil
}

// dataStems returns "a/b/c", "a/b/b" and "a/a" for "a/b/c.md".
func dataStems(file string) []string {
	stems := []string{strings.TrimSuffix(file, path.Ext(file))}
	for dir := path.Dir(file); dir != "."; dir = path.Dir(dir) {
		stems = append(stems, path.Join(dir, path.Base(dir)))
	}
	return stems
}

// readDraftFlag reads the data files at stem. One that cannot be read may say that its pages are drafts, so they are.
func readDraftFlag(site readFile, stem string) draftFlag {
	for ending := range strings.FieldsSeq(dataEndings) {
		text, _, err := site(stem + ending)
		var object map[string]json.RawMessage
		isJSON := json.Unmarshal([]byte(text), &object) == nil
		if err != nil || !isJSON && draftInAnyLanguage.MatchString(text) {
			return draftFlag{isSet: true, isDraft: true}
		}
		if value, found := object["draft"]; found {
			isFalsy := slices.Contains([]string{"false", "null", "0", `""`}, string(value))
			return draftFlag{isSet: true, isDraft: !isFalsy}
		}
	}
	return draftFlag{}
}

// readEleventyIgnore reads a path or glob on each line. Unlike in a .gitignore, each begins at the folder of the list,
// and "!" takes nothing back.
func readEleventyIgnore(list string) (rules, error) {
	var patterns []*regexp.Regexp
	for line := range strings.Lines(list) {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' || line[0] == '!' {
			continue
		}
		pattern, err := eleventyPattern(line)
		if err != nil {
			return rules{}, fmt.Errorf("%q: %w", line, err)
		}
		patterns = append(patterns, pattern)
	}
	skips := func(file string) bool {
		return slices.ContainsFunc(patterns, func(pattern *regexp.Regexp) bool { return pattern.MatchString(file) })
	}
	return rules{skips: skips}, nil
}

// These turn the signs of a glob, once it is quoted, into those of a regular expression.
var (
	wildcards = strings.NewReplacer(`\*\*/`, "(?:.*/)?", `\*\*`, ".*", `\*`, "[^/]*", `\?`, "[^/]", `\[!`, "[^", `\[\^`, "[^", `\[`, "[", `\]`, "]")
	braces    = regexp.MustCompile(`\\\{[^{}]*\\\}`)
	choices   = strings.NewReplacer(`\{`, "(?:", `\}`, ")", ",", "|")
)

// eleventyPattern matches the paths that equal line or fit it as a glob, and all below them.
func eleventyPattern(line string) (*regexp.Regexp, error) {
	literal := regexp.QuoteMeta(strings.TrimPrefix(path.Clean("/"+line), "/"))
	glob := wildcards.Replace(braces.ReplaceAllStringFunc(literal, choices.Replace))
	return regexp.Compile("^(?:" + literal + "|" + glob + ")(?:/|$)")
}
