package report

import (
	"bytes"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"
	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// word is a word as it was written, and the form in which it is compared.
type word struct{ text, key string }

// split returns the words of a text: runs of letters and digits, and the characters that stand alone.
func split(text string) (words []word) {
	var run strings.Builder
	end := func() {
		if run.Len() > 0 {
			words = append(words, word{run.String(), strings.ToLower(run.String())})
			run.Reset()
		}
	}
	for _, r := range norm.NFC.String(text) {
		switch {
		case unicode.In(r, unicode.Cf, unicode.Variation_Selector): // invisible, such as a soft hyphen
		case standsAlone(r):
			end()
			run.WriteRune(r)
			end()
		case unicode.In(r, unicode.Letter, unicode.Number, unicode.Mark):
			run.WriteRune(r)
		default:
			end()
		}
	}
	end()
	return words
}

// standsAlone reports whether a character counts as a word: a sign such as ≤ or ☒, or one of a script without
// spaces. The signs of ASCII do not, since markup is made of them.
func standsAlone(r rune) bool {
	return r > unicode.MaxASCII && unicode.In(r, unicode.Symbol, unicode.Han, unicode.Hiragana, unicode.Katakana)
}

// withinWord are the elements that may begin or end in the middle of a word.
var withinWord = []atom.Atom{
	atom.A, atom.Abbr, atom.B, atom.Bdi, atom.Big, atom.Cite, atom.Code, atom.Del, atom.Dfn, atom.Em, atom.I, atom.Ins, atom.Kbd,
	atom.Mark, atom.S, atom.Samp, atom.Small, atom.Span, atom.Strong, atom.Sub, atom.Sup, atom.Tt, atom.U, atom.Var, atom.Wbr,
}

// apartClass matches the classes of such elements that are never part of a word.
var apartClass = lazyregexp.New(`\b(math|formula|footnote-ref)\b`)

// textOf returns the text of a rendered page. The descriptions of its pictures come last.
func textOf(page []byte) string {
	var text, descriptions strings.Builder
	var apart atom.Atom // the open element of apartClass
	for z := html.NewTokenizer(bytes.NewReader(page)); z.Next() != html.ErrorToken; {
		t := z.Token()
		for _, a := range t.Attr {
			switch {
			case a.Key == "alt":
				descriptions.WriteString(" " + a.Val)
			case a.Key == "class" && apartClass.MatchString(a.Val):
				apart = t.DataAtom
			}
		}
		switch {
		case t.Type == html.TextToken:
			text.WriteString(t.Data)
		case t.DataAtom == atom.Input:
			text.WriteString(boxOf(t))
		case t.DataAtom == apart || !slices.Contains(withinWord, t.DataAtom):
			text.WriteByte(' ')
		}
		if t.Type == html.EndTagToken && t.DataAtom == apart {
			apart = 0
		}
	}
	return text.String() + descriptions.String()
}

// boxOf returns the sign for which the check box of a task stands.
func boxOf(input html.Token) string {
	if slices.ContainsFunc(input.Attr, func(a html.Attribute) bool { return a.Key == "checked" }) {
		return "☒"
	}
	return "☐"
}
