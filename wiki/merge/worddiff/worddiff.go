// Package worddiff compares two texts word by word. Words count before the spaces between them, so that no word is
// taken for removed and added again just to keep some spaces.
package worddiff

import (
	"context"
	"slices"
	"strings"
	"unicode"
	"unicode/utf16"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/merge"
)

const (
	// maxSteps bounds the work of one comparison. After them, the remaining differences are coarse.
	maxSteps = 1 << 25
	// maxWithoutLines is how many tokens are compared without matching whole lines first.
	maxWithoutLines = 400
)

// Split cuts a text into tokens: words, runs of spaces, and line breaks. In a script without spaces, each character
// is a word.
func Split(text string) []string {
	var tokens []string
	start, last := 0, ' '
	for at, r := range text {
		if at > 0 && (standsAlone(r) || standsAlone(last) || unicode.IsSpace(r) != unicode.IsSpace(last)) {
			tokens = append(tokens, text[start:at])
			start = at
		}
		last = r
	}
	if start < len(text) {
		tokens = append(tokens, text[start:])
	}
	return tokens
}

func standsAlone(r rune) bool { return r == '\n' || IsUnspaced(r) }

// IsUnspaced reports whether a character is of Chinese or Japanese text, which has no spaces between its words.
func IsUnspaced(r rune) bool {
	return r >= 0x3000 && (r < 0x3100 || r >= 0xFF00 && r < 0xFFA0 || unicode.Is(unicode.Han, r))
}

// IsWord reports whether a token is neither spaces nor a line break.
func IsWord(token string) bool { return strings.TrimSpace(token) != "" }

// span is the tokens from one index up to another.
type span struct{ from, to int }

// cutter returns the parts of some tokens that one pass of the comparison matches.
type cutter func(tokens []string, within span) []span

func lines(tokens []string, within span) (parts []span) {
	from := within.from
	for i := from; i <= within.to; i++ {
		if i < within.to && tokens[i] != "\n" {
			continue
		}
		if slices.ContainsFunc(tokens[from:i], IsWord) {
			parts = append(parts, span{from, i})
		}
		from = i + 1
	}
	return parts
}

func single(wanted func(token string) bool) cutter {
	return func(tokens []string, within span) (parts []span) {
		for i := within.from; i < within.to; i++ {
			if wanted(tokens[i]) {
				parts = append(parts, span{i, i + 1})
			}
		}
		return parts
	}
}

type aligner struct {
	ctx      context.Context
	old, new []string
	kept     []int
	budget   int
}

// Align returns which token of old each token of new is, or -1. Its only error is that of ctx.
func Align(ctx context.Context, old, new []string) ([]int, error) {
	a := &aligner{ctx: ctx, old: old, new: new, kept: slices.Repeat([]int{-1}, len(new)), budget: maxSteps}
	isSpace := func(token string) bool { return token != "\n" && !IsWord(token) }
	isBreak := func(token string) bool { return token == "\n" }
	passes := []cutter{lines, single(IsWord), single(isBreak), single(isSpace)}
	if len(old)+len(new) <= maxWithoutLines {
		passes = passes[1:]
	}
	return a.kept, a.align(span{0, len(old)}, span{0, len(new)}, passes)
}

// align matches the parts of the first pass, and leaves what lies between them to the next.
func (a *aligner) align(old, new span, passes []cutter) error {
	for old.from < old.to && new.from < new.to && a.old[old.from] == a.new[new.from] {
		a.kept[new.from] = old.from
		old.from++
		new.from++
	}
	if len(passes) == 0 || old.from == old.to || new.from == new.to {
		return nil
	}
	oldParts, newParts := passes[0](a.old, old), passes[0](a.new, new)
	kept, err := merge.Kept(a.ctx, asLines(a.old, oldParts), asLines(a.new, newParts), &a.budget)
	if err != nil {
		return err
	}
	for n, o := range kept {
		if o < 0 {
			continue
		}
		was, is := oldParts[o], newParts[n]
		if err := a.align(span{old.from, was.from}, span{new.from, is.from}, passes[1:]); err != nil {
			return err
		}
		for i := range is.to - is.from {
			a.kept[is.from+i] = was.from + i
		}
		old.from, new.from = was.to, is.to
	}
	return a.align(old, new, passes[1:])
}

// asLines writes each part as a line. No page holds a NUL byte, so that can stand for a line break.
func asLines(tokens []string, parts []span) string {
	var b strings.Builder
	for _, part := range parts {
		for _, token := range tokens[part.from:part.to] {
			b.WriteString(strings.Replace(token, "\n", "\x00", 1))
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// Changes returns the changes from old to new, both valid UTF-8. Its only error is that of ctx.
func Changes(ctx context.Context, old, new string) ([]api.TextChange, error) {
	if old == new {
		return nil, nil
	}
	before, after := Split(old), Split(new)
	kept, err := Align(ctx, before, after)
	if err != nil {
		return nil, err
	}
	var changes []api.TextChange
	at, oldDone, newDone := 0, 0, 0
	for n, o := range append(kept, len(before)) {
		if o < 0 {
			continue
		}
		removed, added := strings.Join(before[oldDone:o], ""), strings.Join(after[newDone:n], "")
		if removed != added {
			changes = append(changes, replacement(at, removed, added))
		}
		at += Units(removed)
		if o < len(before) {
			at += Units(before[o])
		}
		oldDone, newDone = o+1, n+1
	}
	return changes, nil
}

// replacement leaves out the characters with which both texts begin or end.
func replacement(at int, removed, added string) api.TextChange {
	old, new := []rune(removed), []rune(added)
	for len(old) > 0 && len(new) > 0 && old[0] == new[0] {
		at += utf16.RuneLen(old[0])
		old, new = old[1:], new[1:]
	}
	for len(old) > 0 && len(new) > 0 && old[len(old)-1] == new[len(new)-1] {
		old, new = old[:len(old)-1], new[:len(new)-1]
	}
	return api.TextChange{From: at, To: at + Units(string(old)), Insert: string(new)}
}

// Units returns the length of a text in UTF-16 code units, in which an [api.TextChange] counts.
func Units(text string) (n int) {
	for _, r := range text {
		n += utf16.RuneLen(r)
	}
	return n
}
