// This file unites two texts that people have typed into one base: it keeps what either has added, and drops what
// either has removed. Unlike a merge it never fails, so a person has to ask for its result.

package worddiff

import (
	"context"
	"slices"
	"strings"
	"unicode/utf8"
)

// UnionTexts are two versions and their base.
type UnionTexts struct {
	Base, A, B string
	// Share is set if both versions hold some typed text that the base lacks. Without it, equal words are a coincidence.
	Share bool
}

// edit is a version as it differs from the base.
type edit struct {
	keeps []bool     // each token of the base
	added [][]string // before each token of the base, and behind the last
}

func editOf(ctx context.Context, base []string, text string) (edit, error) {
	tokens := Split(text)
	kept, err := Align(ctx, base, tokens)
	if err != nil {
		return edit{}, err
	}
	e := edit{keeps: make([]bool, len(base)), added: make([][]string, len(base)+1)}
	next := 0
	for i, old := range kept {
		if old < 0 {
			e.added[next] = append(e.added[next], tokens[i])
			continue
		}
		e.keeps[old] = true
		next = old + 1
	}
	return e, nil
}

// Union returns the union. Its only error is that of ctx.
func Union(ctx context.Context, t UnionTexts) (string, error) {
	base := Split(t.Base)
	a, err := editOf(ctx, base, t.A)
	if err != nil {
		return "", err
	}
	b, err := editOf(ctx, base, t.B)
	if err != nil {
		return "", err
	}
	out := &writer{ctx: ctx, share: t.Share}
	for i := range len(base) + 1 {
		out.beforeText = i < len(base) && base[i] != "\n"
		if err := out.both(a.added[i], b.added[i]); err != nil {
			return "", err
		}
		if i < len(base) && a.keeps[i] && b.keeps[i] {
			out.write(base[i])
		}
	}
	return strings.Join(out.tokens, ""), nil
}

// writer collects the tokens of a union.
type writer struct {
	ctx    context.Context
	share  bool
	tokens []string
	// beforeText is set if the base's line goes on behind the present place.
	beforeText bool
}

// write puts a space between two words that would run together.
func (w *writer) write(tokens ...string) {
	for _, token := range tokens {
		if len(w.tokens) > 0 && needsSpaces(token) && needsSpaces(w.tokens[len(w.tokens)-1]) {
			w.tokens = append(w.tokens, " ")
		}
		w.tokens = append(w.tokens, token)
	}
}

func needsSpaces(token string) bool {
	first, _ := utf8.DecodeRuneInString(token)
	return IsWord(token) && !IsUnspaced(first)
}

func (w *writer) beginsLine() bool { return len(w.tokens) == 0 || w.tokens[len(w.tokens)-1] == "\n" }

// both writes what the versions have added at one place, and what they share of it once.
func (w *writer) both(a, b []string) error {
	if slices.Equal(a, b) {
		w.write(a...)
		return nil
	}
	if !w.share || len(a) == 0 || len(b) == 0 {
		w.inTurn(a, b)
		return nil
	}
	runs, err := sharedRuns(w.ctx, a, b, w.beginsLine())
	if err != nil {
		return err
	}
	doneA, doneB := 0, 0
	for _, r := range runs {
		w.between(a[doneA:r.a], b[doneB:r.b])
		w.write(a[r.a : r.a+r.length]...)
		doneA, doneB = r.a+r.length, r.b+r.length
	}
	w.between(a[doneA:], b[doneB:])
	return nil
}

// between writes what follows shared text. One version may end that in the middle of a word, which the other completes.
func (w *writer) between(a, b []string) {
	first, second := slices.IndexFunc(a, IsWord), slices.IndexFunc(b, IsWord)
	if first >= 0 && first == second && slices.Equal(a[:first], b[:second]) {
		switch {
		case isUnfinished(a[first:], b[second]):
			a = a[first+1:]
		case isUnfinished(b[second:], a[first]):
			b = b[second+1:]
		}
	}
	w.inTurn(a, b)
}

// isUnfinished reports whether some tokens begin with a part of a word, and their line ends there.
func isUnfinished(tokens []string, word string) bool {
	endsLine := len(tokens) == 1 || tokens[1] == "\n"
	return endsLine && len(tokens[0]) < len(word) && strings.HasPrefix(word, tokens[0])
}

// inTurn writes two insertions. The first lines of both belong to the present line, so that neither is torn from it.
func (w *writer) inTurn(a, b []string) {
	switch {
	case len(a) == 0 || len(b) == 0:
		w.write(slices.Concat(a, b)...)
	case !slices.ContainsFunc(a, IsWord):
		w.write(b...)
	case !slices.ContainsFunc(b, IsWord):
		w.write(a...)
	case w.beginsLine():
		w.wholeLines(a, b)
	default:
		restOfA, restOfB := lineEnd(a), lineEnd(b)
		w.write(slices.Concat(a[:restOfA], b[:restOfB])...)
		w.write(joinLines(a[restOfA:], b[restOfB:])...)
	}
}

// wholeLines writes two insertions at the start of a line. One that ends its last line goes first.
func (w *writer) wholeLines(a, b []string) {
	if a[len(a)-1] != "\n" && b[len(b)-1] == "\n" {
		a, b = b, a
	}
	w.write(a...)
	if !w.beforeText && a[len(a)-1] != "\n" && b[0] != "\n" && IsWord(a[len(a)-1]) {
		w.write("\n")
	}
	w.write(b...)
}

// joinLines joins two lists that each are empty or begin with a line break. It adds no empty line between them.
func joinLines(a, b []string) []string {
	if len(a) > 0 && len(b) > 0 && a[len(a)-1] == "\n" {
		a = a[:len(a)-1]
	}
	return slices.Concat(a, b)
}

func lineEnd(tokens []string) int {
	if at := slices.Index(tokens, "\n"); at >= 0 {
		return at
	}
	return len(tokens)
}
