package mergecheck

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/wiki/merge"
)

// Choices returns the result of m with a conflict wherever one of two texts should go.
func Choices(m Merge) merge.Result { return withChoices(m.Result, m.findings()) }

// Relabel returns side A of m with new labels for those footnotes and links that side B defines, too.
func Relabel(m Merge) string {
	clashes := m.clashes()
	if len(clashes) == 0 {
		return m.A
	}
	renamed, inBase, taken := m.A, byName(m.Base), usesOf(m.A+m.B)
	for _, c := range clashes[:min(len(clashes), MaxWarnings)] {
		if c.name.kind != "property" && inBase[c.name] == nil {
			label := freeLabel(c.name, taken)
			taken[name{c.name.kind, label}]++
			renamed = rename(renamed, c.name, label)
		}
	}
	return renamed
}

// freeLabel returns a label like that of n, which has no use yet.
func freeLabel(n name, taken map[name]int) string {
	prefix := n.label + "-"
	if _, err := strconv.ParseInt(n.label, 10, 64); err == nil {
		prefix = ""
	}
	for number := 2; ; number++ {
		if label := prefix + strconv.Itoa(number); taken[name{n.kind, label}] == 0 {
			return label
		}
	}
}

// rename changes a label in its definition and its uses, but not in code.
func rename(text string, n name, to string) string {
	label := `(?i:` + regexp.QuoteMeta(n.label) + `)`
	uses := regexp.MustCompile("`[^`]*`" + `|\[\^` + label + `\]`)
	replace := func(string) string { return "[^" + to + "]" }
	if n.kind == "link" {
		uses = regexp.MustCompile("`[^`]*`" + `|\[\[[^\]]*\]\]|\]?\[` + label + `\](\[[^\]]*\]|[(:])?`)
		replace = func(use string) string { return renameLink(use, to) }
	}
	var renamed strings.Builder
	for _, l := range linesOf(text) {
		changed := uses.ReplaceAllStringFunc(l.text, func(use string) string {
			if l.inCode || use[0] == '`' {
				return use
			}
			return replace(use)
		})
		renamed.WriteString(changed + text[l.to:min(l.to+1, len(text))])
	}
	return renamed.String()
}

// renameLink changes the label in one of the forms [label]:, [words][label], [label][] and [label].
func renameLink(use, to string) string {
	words, rest, _ := strings.Cut(use[1:], "]")
	switch {
	case strings.HasPrefix(use, "[["):
		return use
	case use[0] == ']':
		return "][" + to + "]" + rest
	case rest == ":":
		return "[" + to + "]:"
	case rest == "" || rest == "[]":
		return "[" + words + "][" + to + "]"
	}
	return use // the label is the words of another link
}

// withChoices makes a conflict of the lines from the first to the second text of each finding.
func withChoices(text string, findings []finding) merge.Result {
	slices.SortStableFunc(findings, func(x, y finding) int { return cmp.Compare(x.a.cover(x.b).from, y.a.cover(y.b).from) })
	var result merge.Result
	done := 0
	for _, f := range findings {
		place := f.a.cover(f.b)
		if place.from < done { // before the choice is made, which may copy most of the page
			continue
		}
		lines := wholeLines(text, place)
		choice := f.choice(text, lines)
		if !choice.Conflict || lines.from < done {
			continue
		}
		result.Sections = append(result.Sections, merge.Section{Text: text[done:lines.from]}, choice)
		result.Conflicts++
		done = min(lines.to+1, len(text))
	}
	result.Sections = append(result.Sections, merge.Section{Text: text[done:]})
	return result
}

// choice returns the two versions of the lines of a finding. If there are none, it is no conflict.
func (f finding) choice(text string, lines span) merge.Section {
	if f.lineA != "" {
		return merge.Section{Conflict: true, A: f.lineA, B: f.lineB}
	}
	isApart := f.a.to <= f.b.from || f.b.to <= f.a.from
	if f.a == f.b || !isApart {
		return merge.Section{}
	}
	return merge.Section{Conflict: true, A: cutOut(text, lines, f.b), B: cutOut(text, lines, f.a)}
}

// wholeLines widens a span to its lines, without the last line break.
func wholeLines(text string, s span) span {
	rest, _, _ := strings.Cut(text[s.to:], "\n")
	return span{strings.LastIndex(text[:s.from], "\n") + 1, s.to + len(rest)}
}

// cutOut returns some lines without a part of them, and without the space that separated it.
func cutOut(text string, lines, part span) string {
	before, after := text[lines.from:part.from], text[part.to:lines.to]
	switch {
	case before == "":
		after = strings.TrimLeft(strings.TrimLeft(after, " "), "\n")
	case after == "":
		before = strings.TrimRight(before, " \n")
	default:
		before = strings.TrimRight(before, " ")
	}
	return before + after + "\n"
}
