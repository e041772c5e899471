package togethersim

import (
	"slices"
	"unicode"
	"unicode/utf16"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/team/together/changeset"
)

// Each letter of a run is written once, so the judge can count it. A word is one letter, until somebody types another
// into it. Most are Hangul, which has spaces between its words; some are Chinese, and take two UTF-16 units.
const firstLetter, firstChinese = '가', 0x20000

// author makes the edits of a run, and remembers them for the judge.
type author struct {
	byCharacter      bool // also types and deletes within words
	written, deleted map[rune]bool
}

func (a *author) newLetter(chinese bool) string {
	letter := firstLetter + rune(len(a.written))
	if chinese {
		letter = firstChinese + rune(len(a.written))
	}
	a.written[letter] = true
	return string(letter)
}

// edit returns one change of a text. Half of all are at its end.
func (a *author) edit(text string, random int) changeset.Set {
	letters := []rune(text)
	kind, at := random%20, random/64%(len(letters)+1)
	from, to, insert := at, at, ""
	switch {
	case kind < 4:
		if at == len(letters) || !unicode.IsLetter(letters[at]) {
			return nil
		}
		a.deleted[letters[at]] = true
		to++
		if isWord := (at == 0 || !unicode.IsLetter(letters[at-1])) && to < len(letters); isWord && letters[to] == ' ' {
			to++
		}
	case kind < 10:
		from, to, insert = len(letters), len(letters), a.newLetter(false)+"."[:random/32%2]+"\n"
	case kind < 14:
		from = max(0, len(letters)-1)
		to, insert = from, " "+a.newLetter(false)+"."[:random/32%2]
	case a.byCharacter && kind < 19:
		insert = a.newLetter(kind == 18)
	default:
		for from > 0 && !unicode.IsSpace(letters[from-1]) {
			from--
		}
		to, insert = from, a.newLetter(false)+" "
	}
	place := func(i int) int { return len(utf16.Encode(letters[:i])) }
	return changeset.Set{api.TextChange{From: place(from), To: place(to), Insert: insert}}
}

func countLetters(text string) map[rune]int {
	counts := map[rune]int{}
	for _, r := range text {
		if unicode.IsLetter(r) {
			counts[r]++
		}
	}
	return counts
}

func hasDouble(text string) bool {
	for _, count := range countLetters(text) {
		if count > 1 {
			return true
		}
	}
	return false
}

// judge returns what is wrong with a text that should hold all edits.
func (a *author) judge(text string) string {
	counts := countLetters(text)
	for letter := range a.written {
		if counts[letter] == 0 && !a.deleted[letter] {
			return "lost"
		}
	}
	if hasDouble(text) {
		return "doubled"
	}
	return ""
}

func (a *author) hasDeleted(text string) bool {
	return slices.ContainsFunc([]rune(text), func(r rune) bool { return a.deleted[r] })
}

// resolve is a careful person, who keeps each letter of each version, and drops what one version has deleted. They
// notice nothing that is wrong within a version.
func (a *author) resolve(versions []string) string {
	text := []rune(versions[0])
	for _, version := range versions[1:] {
		before, at, gap := countLetters(string(text)), 0, ' '
		for _, r := range version {
			switch {
			case unicode.IsSpace(r):
				gap = r
			case !unicode.IsLetter(r):
			case before[r] > 0:
				before[r]--
				at = slices.Index(text, r) + 1
			default:
				text = slices.Insert(text, at, gap, r)
				at += 2
			}
		}
	}
	return string(slices.DeleteFunc(text, func(r rune) bool {
		lacksIt := func(version string) bool { return !slices.Contains([]rune(version), r) }
		return a.deleted[r] && slices.ContainsFunc(versions, lacksIt)
	}))
}
