package property

import (
	"iter"
	"slices"
	"strings"
	"unicode"

	"github.com/erwik/erwik/internal/lib/calendar"
	"github.com/erwik/erwik/internal/lib/clip"
	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// docs/reference/limits.md lists these limits of a [Summary].
const (
	maxKept      = 50      // properties
	maxKeptValue = 500     // bytes
	maxKeptBytes = 4 << 10 // of all names and values
)

// Separators within [Summary.Packed]. Names and values have no control characters.
const (
	beforeValue    = "\x1f"
	behindProperty = "\x1e"
)

// Summary is what the catalog keeps of the properties of each page. It takes one allocation, or none without properties.
type Summary struct {
	Packed   string        // see [Summary.All]
	Review   calendar.Date // see [Review.Due]
	Archived bool
	IsCut    bool // some property or value is missing; one that is only shortened ends in "…"
}

// Summary returns the properties that have plain values, as far as they fit. Technical ones are the first to be left out.
func (f FrontMatter) Summary() Summary {
	s := Summary{Review: f.Review().Due, Archived: f.IsArchived(), IsCut: f.IsCut}
	var packed []byte
	kept := 0
	for _, technical := range []bool{false, true} {
		for _, p := range f.All {
			if p.IsNested || p.IsTechnical() != technical {
				continue
			}
			values, isWhole := packValues(p.Values, maxKeptBytes-len(packed)-len(p.Name))
			fits := kept < maxKept && len(p.Name) <= maxName
			if fits && values != "" {
				packed = append(packed, oneLine(p.Name)+values+behindProperty...)
				kept++
			}
			isLost := !isWhole || !fits && values != ""
			s.IsCut = s.IsCut || isLost && !technical
		}
	}
	s.Packed = string(packed)
	return s
}

// packValues joins the values that are not blank, as far as they fit into room bytes.
func packValues(values []string, room int) (packed string, isWhole bool) {
	var b strings.Builder
	for _, value := range withLinksApart(values) {
		value = oneLine(value)
		if len(value) > maxKeptValue {
			value = clip.To(value, maxKeptValue) + "…"
		}
		if value == "" {
			continue
		}
		if b.Len()+len(value) > room {
			return b.String(), false
		}
		b.WriteString(beforeValue + value)
	}
	return b.String(), true
}

// withLinksApart splits each value that is nothing but several links, as in "[[Acme]], [[Beta]]".
func withLinksApart(values []string) (all []string) {
	for _, value := range values {
		if strings.Count(value, "[[") > 1 && strings.Trim(wikilink.ReplaceAllString(value, ""), ",;，、 ") == "" {
			all = append(all, wikilink.FindAllString(value, -1)...)
		} else {
			all = append(all, value)
		}
	}
	return all
}

var wikilink = lazyregexp.New(`\[\[[^\[\]]+\]\]`)

func oneLine(text string) string {
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || unicode.IsControl(r) }), " ")
}

// All yields the names and values of the properties.
func (s Summary) All() iter.Seq2[string, []string] {
	return func(yield func(string, []string) bool) {
		for packed := range strings.SplitSeq(s.Packed, behindProperty) {
			name, values, found := strings.Cut(packed, beforeValue)
			if found && !yield(name, strings.Split(values, beforeValue)) {
				return
			}
		}
	}
}

// Values returns the values of a property, by [SameName].
func (s Summary) Values(name string) []string {
	for packed := range strings.SplitSeq(s.Packed, behindProperty) {
		if written, values, found := strings.Cut(packed, beforeValue); found && SameName(written, name) {
			return strings.Split(values, beforeValue)
		}
	}
	return nil
}

// Owners returns who keeps the page current, without marks. "ann, bob" names two, and "Smith, Ann" perhaps one, so a
// value with commas stands beside its parts.
func (s Summary) Owners() (all []string) {
	for _, value := range append(s.Values(OwnerName), s.Values(ownersName)...) {
		all = append(all, Plain(value))
		parts := strings.FieldsFunc(strings.ReplaceAll(value, " @", ","), func(r rune) bool { return strings.ContainsRune(",;，、", r) })
		for i := 0; len(parts) > 1 && i < len(parts); i++ {
			all = append(all, Plain(parts[i]))
		}
	}
	return all
}

// Page is a page as lists by properties see it.
type Page struct {
	Name, Title string
	Tags        []string // also those in its text
	InConflict  bool     // the properties are those of one of its versions
	Summary
}

// Values is [Summary.Values], except that four names also stand for what the wiki has found out: the title, the tags,
// and the owners and the date of the next review under any of their names.
func (p *Page) Values(name string) []string {
	switch {
	case SameName(name, TitleName):
		return []string{p.Title}
	case SameName(name, TagsName) && len(p.Tags) > 0:
		return p.Tags
	}
	values := p.Summary.Values(name)
	switch {
	case values == nil && SameName(name, OwnerName):
		return p.Summary.Values(ownersName)
	case p.Review != 0 && SameName(name, ReviewName) && !slices.ContainsFunc(values, p.isDayOfReview):
		return []string{p.Review.String()}
	}
	return values
}

func (s Summary) isDayOfReview(value string) bool {
	day, _ := calendar.Parse(Plain(value)) // zero if it is none
	return day == s.Review
}
