// Package property reads and changes the properties of a page, which are its front matter in YAML or TOML, and knows
// the names that have a meaning: for the place in the tree, the language, reviews and the archive.
package property

import (
	"bytes"
	"math"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/text/language"

	"github.com/erwik/erwik/internal/lib/frontmatter"
)

// maxBytes is how much of the front matter is read.
const maxBytes = 64 << 10

// setting matches a name and a value of one word, with or without quotes and a comment.
var setting = regexp.MustCompile(`^["']?(\w+)["']?\s*[:=]\s*["']?([\w.+-]+)["']?\s*(?:#.*)?$`)

// values returns the values of a page by their names in lower case.
func values(text []byte) map[string]string {
	matter := text[:frontmatter.Length(text)]
	var found map[string]string
	for line := range bytes.Lines(matter[:min(len(matter), maxBytes)]) {
		if line[0] == '[' { // a table of TOML
			break
		}
		match := setting.FindSubmatch(bytes.TrimRight(line, " \t\r\n"))
		if match == nil {
			continue
		}
		if found == nil {
			found = map[string]string{}
		}
		found[strings.ToLower(string(match[1]))] = string(match[2])
	}
	return found
}

// Weight returns the number by which a page is sorted in its folder, under any of the names that site generators use.
func Weight(text []byte) (weight float64, found bool) {
	all := values(text)
	for _, name := range []string{"order", "weight", "nav_order", "sidebar_position"} {
		if value, found := all[name]; found {
			weight, err := strconv.ParseFloat(value, 64)
			if err == nil && !math.IsNaN(weight) && !math.IsInf(weight, 0) {
				return weight, true
			}
		}
	}
	return 0, false
}

// Language returns the language that a page declares by lang, as a tag of BCP 47, or "".
func Language(text []byte) string {
	value, found := values(text)["lang"]
	if !found {
		return ""
	}
	tag, err := language.Parse(value)
	if err != nil {
		return ""
	}
	return tag.String()
}
