package blockmerge

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/merge"
)

// parts are those of a container. A quotation has only a body.
type parts struct {
	first, body, last string
	syntax            syntax // of the body
}

// open returns the parts of a block that holds others.
func (x syntax) open(b *block) (p parts, isContainer bool) {
	p.syntax = x
	switch {
	case b.kind == quotation && x.quotes < maxQuotes:
		p.body = b.text
		p.syntax.quotes++
		return p, true
	case b.kind == fenced:
		p.first, p.body = firstLine(b.text), b.content
	case b.kind == frontMatter:
		p.first = firstLine(b.text)
		p.body = b.text[len(p.first) : len(b.text)-len(lastLine(b.text))]
	default:
		return p, false
	}
	p.last = b.text[len(p.first)+len(p.body):]
	p.syntax.isCode = true
	return p, true
}

// mergeText merges a block that both sides have changed.
func (m *merger) mergeText(n *node, isSure bool) {
	var first, body, last [3]string
	inner := m.options
	for s, b := range n.in {
		p, isContainer := m.syntax.open(b)
		if !isContainer || b.kind != n.in[base].kind {
			n.texts = new(m.mergeLine(n, isSure && !b.isFused))
			return
		}
		first[s], body[s], last[s], inner.syntax = p.first, p.body, p.last, p.syntax
	}
	inner.isSet = inner.isSet || n.in[base].kind == frontMatter
	merged := m.merge(body, inner)
	for _, f := range merged.findings {
		f.isDefinite = f.isDefinite && isSure
		m.findings = append(m.findings, f)
	}
	first, last = m.mergeWords(first, false), m.mergeWords(last, false)
	n.texts = new([3]string)
	for s := range n.texts {
		n.texts[s] = first[s] + merged.texts[s] + last[s]
	}
}

// mergeLine merges a block that holds no others. It returns the result in favor of each text.
func (m *merger) mergeLine(n *node, isSure bool) [3]string {
	texts := [3]string{n.in[sideA].text, n.in[sideB].text, n.in[base].text}
	if m.syntax.isCode && !m.isSet { // the order of a function's arguments matters, unlike that of a page's tags
		return m.mergeWords(texts, isSure)
	}
	if united, isUnited := uniteSeries(texts); isUnited {
		m.sameLine = true
		return agreed(united).texts
	}
	if !m.isBase && mixesItem(n) {
		m.report(SameWords, n.in[base], isSure)
		return texts
	}
	return m.mergeWords(texts, isSure)
}

// mergeWords lets version 1 merge the texts of one block. It returns the result in favor of each.
func (m *merger) mergeWords(texts [3]string, isSure bool) [3]string {
	if !m.spend(stepsOfPair + len(texts[sideA]) + len(texts[sideB]) + len(texts[base])) {
		return texts
	}
	r, err := merge.Three(m.ctx, texts[base], texts[sideA], texts[sideB])
	if err != nil {
		return texts
	}
	m.sameLine = m.sameLine || r.SameLine
	if !r.Clean() {
		m.findings = append(m.findings, Finding{Cause: SameWords, Text: texts[base], isDefinite: isSure})
	}
	var a, b, old strings.Builder
	for _, section := range r.Sections {
		a.WriteString(section.Text + section.A)
		b.WriteString(section.Text + section.B)
		old.WriteString(section.Text)
		if section.Conflict {
			old.WriteString(m.standIn(section.Base, section.A, section.B))
		}
	}
	return [3]string{a.String(), b.String(), old.String()}
}

// standIn returns what a merged base has in place of a conflict: the old text. But that may be a guess from the last
// level of bases, which would then spoil all levels above. So if just one side's text is new, that counts.
func (m *merger) standIn(old, a, b string) string {
	isInherited := func(lines string) bool {
		return slices.ContainsFunc(m.ancestors, func(text string) bool {
			return m.spend(len(text)/bytesPerStep) && hasLines(withLineEnd(text), lines)
		})
	}
	switch isOldA, isOldB := isInherited(a), isInherited(b); {
	case isOldA == isOldB:
		return old
	case isOldA:
		return b
	}
	return a
}

func hasLines(text, lines string) bool {
	return strings.HasPrefix(text, lines) || strings.Contains(text, "\n"+lines)
}

// text returns the merged text of a block that the favored side keeps.
func (n *node) text(favored side) string {
	a, b := n.in[sideA], n.in[sideB]
	switch {
	case n.texts != nil:
		return n.texts[favored]
	case n.contested:
		return n.in[favored].text
	case a == nil || b != nil && b.isChanged():
		return b.text
	}
	return a.text
}
