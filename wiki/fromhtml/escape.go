package fromhtml

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/JohannesKaufmann/html-to-markdown/v2/marker"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// Until the text is complete, escapeMark stands before each character that can have a
// meaning in Markdown, and less and more stand for < and >. The tree of a source has none
// of them.
const (
	escapeMark = string(marker.MarkerEscaping) // the converter knows this one
	less, more = '\uF003', '\uF004'
)

// mark sets the marks in a text, and unmarked takes them back.
var (
	mark     = strings.NewReplacer(marks...)
	unmarked = strings.NewReplacer(string(less), "<", string(more), ">", escapeMark, "")
)

// marks are pairs of a character and what replaces it.
var marks = func() []string {
	pairs := []string{"<", string(less), ">", string(more)}
	for _, c := range "\\`*_[]#~=%-+.)!&|{^$:" {
		pairs = append(pairs, string(c), escapeMark+string(c))
	}
	return pairs
}()

// entity matches what a browser would decode.
var entity = lazyregexp.New(`^(#\d{1,7}|#[xX][0-9a-fA-F]{1,6}|[A-Za-z][A-Za-z0-9]{1,30});`)

// colons matches what makes the colon before it an emoji, a property or an admonition.
var colons = lazyregexp.New(`^(:(\s|$|` + escapeMark + `:)|[a-z+-][\w` + escapeMark + `+-]*:)`)

// escape replaces the marks by backslashes where the next character would have a meaning.
func escape(source string) string {
	var b strings.Builder
	b.Grow(len(source))
	begin := true // only spaces, numbers and marks of lists since the last line break
	before := '\n'
	for i := 0; i < len(source); {
		r, size := utf8.DecodeRuneInString(source[i:])
		marked := r == marker.MarkerEscaping
		if i += size; marked {
			if r, size = utf8.DecodeRuneInString(source[i:]); size == 0 {
				break
			}
			i += size
		}
		rest := strings.TrimPrefix(source[i:], escapeMark)
		after, _ := utf8.DecodeRuneInString(rest)
		if rest == "" {
			after = '\n'
		}
		switch {
		case r == less:
			r, marked = '<', unicode.IsLetter(after) || after == '/' || after == '!' || after == '?'
		case r == more:
			r, marked = '>', begin
		case marked && r == '$': // a formula would show the backslashes and markup in it
			inside, _, closed := strings.Cut(source[i:], "$")
			marked = closed && !unicode.IsSpace(after) && !strings.Contains(inside, "\n\n")
		case marked && r == ':':
			marked = colons.MatchString(rest[:min(len(rest), 60)])
		case marked:
			marked = hasMeaning(r, before, after, begin) || r == '&' && entity.MatchString(rest[:min(len(rest), 40)])
		}
		if marked {
			b.WriteByte('\\')
		}
		b.WriteRune(r)
		begin = r == '\n' || begin && strings.ContainsRune(" >-*+.)0123456789", r)
		before = r
	}
	return b.String()
}

// hasMeaning reports whether a character of a text would be read as Markdown. begin means
// that it may begin a block.
func hasMeaning(r, before, after rune, begin bool) bool {
	spaceAfter := unicode.IsSpace(after)
	switch r {
	case '[', '`':
		return true
	case '\\':
		return unicode.IsPunct(after) || unicode.IsSymbol(after) || spaceAfter || after == less || after == more
	case '*':
		return !spaceAfter || !unicode.IsSpace(before) || begin
	case '_':
		return !spaceAfter && !isWord(before) || !unicode.IsSpace(before) && !isWord(after)
	case '~':
		return !spaceAfter || !unicode.IsSpace(before)
	case '%':
		return after == '%'
	case '=':
		return after == '=' || begin
	case '#':
		return begin && (spaceAfter || after == '#') || unicode.IsLetter(after) && (unicode.IsSpace(before) || before == '(')
	case '-':
		return begin && before != '-' && (spaceAfter || after == '-')
	case '+':
		return begin && spaceAfter
	case '.', ')':
		return begin && unicode.IsDigit(before) && spaceAfter
	case '!':
		return after == '[' || begin && after == '!'
	case '{':
		return true
	case '^':
		return !isWord(before) && !spaceAfter
	}
	return false
}

func isWord(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
