package manual

import (
	"cmp"
	"io/fs"
	"math"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

const (
	// maxMatches is how many sections a search returns.
	maxMatches = 20
	// maxQueryBytes is the length above which a query finds nothing.
	maxQueryBytes = 200
)

// What a word of the query is worth in each place. In the text, it is worth less than 1, however often it occurs.
const (
	inHeading = 1.5
	inTitle   = 0.75
	// inReference is the share of its score that a section of the reference gets, which lists the words of all guides.
	inReference = 0.7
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

// section is a heading with the text up to the next one. Its words are stems.
type section struct {
	Heading
	title, heading, text []string
	isReference          bool
	score                float64
	found                int // words of the query
}

// Search returns the sections that have at least half of the words of query, the best first, and whether it has left
// some out. A word counts more the fewer sections have it, and most in a heading. Among equals, the order is that of
// the index. There is no index of words: reading the whole manual takes about a tenth of a second.
func Search(files fs.FS, query string) (matches []Heading, more bool) {
	stems := slices.Compact(slices.Sorted(slices.Values(stemsOf(query))))
	if len(query) > maxQueryBytes || len(stems) == 0 {
		return nil, false
	}
	var sections []section
	for _, part := range Contents(files) {
		for _, guide := range part.Guides {
			sections = append(sections, sectionsOf(files, guide)...)
		}
	}
	for _, task := range Tasks(files) { // the index says in a reader's words what these sections are for
		if i := slices.IndexFunc(sections, func(s section) bool { return s.Address == task.Address }); i >= 0 {
			sections[i].heading = slices.Concat(sections[i].heading, stemsOf(task.Aim))
		}
	}
	for _, stem := range stems {
		addScores(sections, stem)
	}
	sections = slices.DeleteFunc(sections, func(s section) bool { return 2*s.found < len(stems) })
	slices.SortStableFunc(sections, func(a, b section) int { return cmp.Compare(b.rank(), a.rank()) })
	for _, s := range sections[:min(len(sections), maxMatches)] {
		matches = append(matches, s.Heading)
	}
	return matches, len(sections) > maxMatches
}

// rank favors the sections that have more of the words.
func (s section) rank() float64 { return s.score * float64(s.found) }

// addScores adds what stem is worth to each section that has it.
func addScores(sections []section, stem string) {
	worth, having := make([]float64, len(sections)), 0
	for i, s := range sections {
		if worth[i] = s.worthOf(stem); worth[i] > 0 {
			having++
		}
	}
	rarity := math.Log(1 + float64(len(sections))/float64(max(having, 1)))
	for i := range sections {
		if worth[i] > 0 {
			sections[i].score += rarity * worth[i]
			sections[i].found++
		}
	}
}

func (s section) worthOf(stem string) float64 {
	// As in BM25, repeating a word adds less and less, and a long text must repeat it more often.
	const usualLength = 80
	count := float64(countOf(s.text, stem))
	worth := count / (count + 0.5 + 0.5*float64(len(s.text))/usualLength)
	if countOf(s.heading, stem) > 0 {
		worth += inHeading + 1/float64(len(s.heading)) // a short heading is about little else
	} else if countOf(s.title, stem) > 0 {
		worth += inTitle
	}
	if s.isReference {
		worth *= inReference
	}
	return worth
}

// countOf counts the words that are stem, or begin with it unless it is short: "forgot" finds "forgotten", but "log"
// does not find "login".
func countOf(words []string, stem string) (count int) {
	const shortestPrefix = 5
	for _, word := range words {
		if word == stem || len(stem) >= shortestPrefix && strings.HasPrefix(word, stem) {
			count++
		}
	}
	return count
}

// stemsOf returns the stems of the words in text that say what it is about. A word with hyphens also counts without
// them, so that "email" finds "E-mail".
func stemsOf(text string) (stems []string) {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '-' }
	for compound := range strings.FieldsFuncSeq(strings.ToLower(text), isSeparator) {
		compound = strings.Trim(compound, "-")
		if strings.Contains(compound, "-") {
			stems = append(stems, stemOf(strings.ReplaceAll(compound, "-", "")))
		}
		for word := range strings.SplitSeq(compound, "-") {
			if len(word) > 1 && !isFiller(word) {
				stems = append(stems, stemOf(word))
			}
		}
	}
	return stems
}

func isFiller(word string) bool {
	switch word {
	case "an", "and", "are", "as", "at", "be", "by", "can", "do", "does", "for", "from", "has", "have", "how", "if", "in", "into", "is",
		"it", "its", "my", "of", "on", "or", "set", "that", "the", "to", "up", "was", "what", "when", "where", "which", "who", "why", "with",
		"without":
		return true
	}
	return false
}

// stemOf removes common endings, so that "upgrade" finds "Upgrading".
func stemOf(word string) string {
	const shortestStem = 3
	if word == "https" {
		return word // no plural
	}
	for _, ending := range []string{"s", "ing", "ed", "e"} {
		if len(word)-len(ending) >= shortestStem {
			word = strings.TrimSuffix(word, ending)
		}
	}
	return word
}

// linkTarget matches the address of a link, whose words are not those of the section.
var linkTarget = regexp.MustCompile(`\]\([^()]*\)`)

// sectionsOf returns the sections of a guide. The first has its title, and also the words of its row in the index.
func sectionsOf(files fs.FS, guide Guide) (sections []section) {
	file := fileOf(files, guide.Topic)
	text, _ := fs.ReadFile(files, file) // a missing guide has no sections
	for line, level := range linesOf(string(text)) {
		words := strings.ReplaceAll(strings.TrimSpace(line[level:]), "`", "")
		switch {
		case level == 1:
			sections = append(sections, section{
				Title: words, Address: Path + "/" + guide.Topic, isReference: strings.HasPrefix(file, "reference/"),
				title: stemsOf(words), heading: stemsOf(words), text: stemsOf(guide.About),
			})
		case len(sections) == 0:
		case level > 1:
			next := sections[0]
			next.Text, next.Address = words, next.Address+"#"+anchorOf(words)
			next.heading, next.text = stemsOf(words), nil
			sections = append(sections, next)
		default:
			last := &sections[len(sections)-1]
			last.text = append(last.text, stemsOf(linkTarget.ReplaceAllString(words, ""))...)
		}
	}
	return sections
}
