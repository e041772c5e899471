package mergecheck

import (
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

var bracketed = lazyregexp.New(`\[(\^?)([^\[\]\n]+)\]`)

// usesOf counts how often each label stands in a text outside of code, its definition included.
func usesOf(text string) map[name]int {
	uses := map[name]int{}
	for _, l := range linesOf(text) {
		if l.inCode {
			continue
		}
		for _, found := range bracketed.FindAllStringSubmatch(l.text, -1) {
			n := name{"link", strings.ToLower(found[2])}
			if found[1] != "" {
				n.kind = "footnote"
			}
			uses[n]++
		}
	}
	return uses
}

// body returns what a footnote or link is defined as.
func (d definition) body(text string) string {
	_, body, _ := strings.Cut(d.of(text), "]:")
	return strings.TrimSpace(body)
}

// brokenCitations finds footnotes and links that one side has cited, while the other has removed or renumbered them.
func (m Merge) brokenCitations() []finding {
	if !strings.Contains(m.Base, "]:") {
		return nil
	}
	inResult, bodies := byName(m.Result), map[string]bool{}
	for _, d := range definitionsOf(m.Result) {
		bodies[d.body(m.Result)] = true
	}
	before := usesOf(m.Base)
	var found []finding
	for _, side := range []string{m.A, m.B} {
		uses, own := usesOf(side), byName(side)
		for _, d := range definitionsOf(m.Base) {
			if uses[d.name] <= before[d.name] || len(own[d.name]) == 0 {
				continue
			}
			meant, now := own[d.name][0].body(side), inResult[d.name]
			switch {
			case len(now) == 0:
				found = append(found, finding{warning: "one edit cites " + d.name.String() + ", which the other has removed or renamed"})
			case now[0].body(m.Result) != meant && bodies[meant] && len(now) == 1:
				found = append(found, finding{warning: "one edit cites " + d.name.String() + ", which the other has given to another source"})
			}
		}
	}
	return found
}
