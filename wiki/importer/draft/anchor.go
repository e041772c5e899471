package draft

import (
	"strings"
	"unicode"
)

// DeadSections is the key of [Draft.Changes] for links that lead only to the top of their page.
const DeadSections = "targets of links to sections that their pages lack"

// IDOf returns an id to which the wiki's links can lead: they keep only these characters of a fragment.
func IDOf(words string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == ' ':
			return '-'
		case r == '-', r == '_', unicode.In(r, unicode.L, unicode.M, unicode.Nd):
			return r
		}
		return -1
	}, strings.ToLower(words))
}

// Anchor returns a token for a place that has a name, but no heading. Its id is [IDOf] the name.
func (d *Draft) Anchor(name string) string {
	name = strings.TrimSpace(d.Plain(name))
	if IDOf(name) == "" {
		return ""
	}
	d.Anchors = append(d.Anchors, name)
	return d.Inline(Verbatim(`<a id="`+IDOf(name)+`"></a>`), "")
}

// ResolveSections replaces the sections that links name by those that find returns, and counts the dead ones.
func (d *Draft) ResolveSections(find func(page, section string) (heading string, dead bool, err error)) {
	for i, t := range d.targets {
		if t.heading == "" || d.err != nil {
			continue
		}
		heading, dead, err := find(t.name, t.heading)
		d.Fail(err)
		d.targets[i].heading = heading
		if dead {
			d.Changes[DeadSections]++
		}
	}
}
