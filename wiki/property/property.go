// Package property reads and changes the properties of a page, which are its front matter in YAML or TOML, and knows
// the names that have a meaning: for the place in the tree, the language, reviews and the archive.
package property

import (
	"math"
	"strconv"

	"golang.org/x/text/language"
)

// Weight returns the number by which a page is sorted in its folder, under any of the names that site generators use.
func (f FrontMatter) Weight() (weight float64, found bool) {
	for _, name := range []string{"order", "weight", "nav_order", "sidebar_position"} {
		weight, err := strconv.ParseFloat(f.Find(name).first(), 64)
		if err == nil && !math.IsNaN(weight) && !math.IsInf(weight, 0) {
			return weight, true
		}
	}
	return 0, false
}

// Language returns the language that a page declares by lang, as a tag of BCP 47, or "".
func Language(text []byte) string {
	tag, err := language.Parse(Read(text).Find("lang").first())
	if err != nil {
		return ""
	}
	return tag.String()
}
