package manual

import (
	"cmp"
	"io/fs"
	"slices"
	"strings"
	"unicode"
)

const (
	// maxMatches is how many headings a search returns.
	maxMatches = 40
	// maxQueryBytes is the length above which a query finds nothing. No heading is that long.
	maxQueryBytes = 200
)

// Heading is the title of a guide, or the heading of one of its sections.
type Heading struct {
	Title   string // of the guide
	Text    string // of the section, without Markdown; empty for the guide's title
	Address string // as [Command] takes it
}

// String returns the heading with the title of its guide, as a list shows it.
func (h Heading) String() string {
	if h.Text == "" {
		return h.Title
	}
	return h.Title + ": " + h.Text
}

// Search returns the headings that match all words of query, and whether it has left some out. Headings that have all
// words themselves come before those that need their guide's title. Otherwise the order is that of the index, which
// puts guides before reference and internals.
func Search(files fs.FS, query string) (matches []Heading, more bool) {
	if len(query) > maxQueryBytes {
		return nil, false
	}
	stems := stemsOf(query)
	var weaker []Heading
	for _, part := range Contents(files) {
		for _, guide := range part.Guides {
			for _, heading := range headingsOf(files, guide.Topic) {
				switch {
				case !heading.matches(stems):
				case heading.hasAll(stems):
					matches = append(matches, heading)
				default:
					weaker = append(weaker, heading)
				}
			}
		}
	}
	matches = append(matches, weaker...)
	if len(matches) > maxMatches {
		return matches[:maxMatches], true
	}
	return matches, false
}

// matches reports whether each of stems begins a word of h or of its guide's title. A section needs one of them in its
// own heading, or a word of the title would list all sections of that guide.
func (h Heading) matches(stems []string) bool {
	hasOwn := false
	for _, stem := range stems {
		if !hasWord(h.String(), stem) {
			return false
		}
		hasOwn = hasOwn || h.Text == "" || hasWord(h.Text, stem)
	}
	return hasOwn
}

// hasAll reports whether each of stems begins a word of h, without the help of its guide's title.
func (h Heading) hasAll(stems []string) bool {
	own := cmp.Or(h.Text, h.Title)
	return !slices.ContainsFunc(stems, func(stem string) bool { return !hasWord(own, stem) })
}

// hasWord also reads text without its hyphens, so that "email" finds "E-mail".
func hasWord(text, stem string) bool {
	words := wordsOf(text + " " + strings.ReplaceAll(text, "-", ""))
	return slices.ContainsFunc(words, func(word string) bool { return strings.HasPrefix(word, stem) })
}

func wordsOf(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

// stemsOf returns the words of query without common endings, so that "upgrade" finds "Upgrading". Short words stay
// whole, or "https" would find "HTTP".
func stemsOf(query string) (stems []string) {
	const shortestStem = 5
	for _, word := range wordsOf(query) {
		for _, ending := range []string{"s", "ing", "e"} {
			if len(word)-len(ending) >= shortestStem {
				word = strings.TrimSuffix(word, ending)
			}
		}
		stems = append(stems, word)
	}
	return stems
}

// headingsOf returns the title and the headings of the guide about topic, or nil if there is no such guide.
func headingsOf(files fs.FS, topic string) (headings []Heading) {
	guide, err := fs.ReadFile(files, fileOf(files, topic))
	if err != nil {
		return nil
	}
	top := Heading{Address: Path + "/" + topic}
	for line, level := range linesOf(string(guide)) {
		if level == 0 {
			continue
		}
		text := strings.ReplaceAll(strings.TrimSpace(line[level:]), "`", "")
		if level == 1 {
			top.Title = text
			headings = append(headings, top)
			continue
		}
		headings = append(headings, Heading{Title: top.Title, Text: text, Address: top.Address + "#" + anchorOf(text)})
	}
	return headings
}
