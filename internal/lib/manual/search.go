package manual

import (
	"cmp"
	"io/fs"
	"math"
	"regexp"
	"slices"
	"strings"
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
	inTitle   = 1.5
	// inGuide is the most that a word is worth for occurring in many sections of the same guide, which is then about it.
	inGuide = 1
)

// The shares of its worth that a word keeps.
const (
	// asSynonym is for another word with the same meaning.
	asSynonym = 0.4
	// inFinePrint is for the rules at the end of a guide, and for the lists of the reference.
	inFinePrint = 0.5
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
	isFinePrint          bool
	guide                string // its topic
	score                float64
	found                int // words of the query
}

// Searcher has the words of all sections of a manual. It is safe for concurrent use.
type Searcher struct{ sections []section }

// NewSearcher reads a whole manual, which takes about a tenth of a second.
func NewSearcher(files fs.FS) Searcher { return Searcher{allSections(files)} }

// Search returns the sections that have at least half of the words of query, the best first, and whether it has left
// some out. A word counts more the fewer sections have it, most in a heading, and less as a synonym. Tasks come before
// rules, and a guide that is about a word before one that only mentions it. Among equals, the order is that of the
// manual's contents.
func (x Searcher) Search(query string) (matches []Heading, more bool) {
	if len(query) > maxQueryBytes || len(stemsOf(query)) == 0 {
		return nil, false
	}
	return bestOf(slices.Clone(x.sections), query)
}

// allSections returns the sections of all guides, in the order of the index.
func allSections(files fs.FS) (sections []section) {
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
	return sections
}

// bestOf is [Searcher.Search] among sections, which it overwrites.
func bestOf(sections []section, query string) (matches []Heading, more bool) {
	stems := slices.Compact(slices.Sorted(slices.Values(stemsOf(query))))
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

// addScores adds what stem, or else its best synonym, is worth to each section that has it.
func addScores(sections []section, stem string) {
	worths, having := make([]float64, len(sections)), 0.0
	ofGuides := map[string]float64{}
	others := synonymsOf(stem)
	for i, s := range sections {
		worths[i] = s.worthOf(stem)
		if worths[i] > 0 {
			having++
		}
		for _, other := range others {
			worths[i] = max(worths[i], asSynonym*s.worthOf(other))
		}
		ofGuides[s.guide] += worths[i]
	}
	const (
		usualWorth = 4  // of a word, over all sections of a guide that is about it
		fewest     = 10 // added to having, so that a word of a single section does not outweigh all others
	)
	rarity := math.Log(1 + float64(len(sections))/(having+fewest))
	for i, s := range sections {
		sections[i].score += rarity * (worths[i] + inGuide*ofGuides[s.guide]/(ofGuides[s.guide]+usualWorth))
		if worths[i] > 0 {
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
	if s.isFinePrint {
		worth *= inFinePrint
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

// isList reports whether the page about topic lists the words of all guides, and explains no task.
func isList(topic string) bool { return topic == "cli" || topic == "limits" || topic == "glossary" }

// beginsRules reports whether heading begins the last part of a guide, after its tasks. In the API, that is the routes.
func beginsRules(heading string) bool {
	return heading == "Rules" || heading == "Exact rules" || heading == "Routes"
}

// linkTarget matches the address of a link, whose words are not those of the section.
var linkTarget = regexp.MustCompile(`\]\([^()]*\)`)

// sectionsOf returns the sections of a guide. The first has its title, and also the words of its row in the index.
func sectionsOf(files fs.FS, guide Guide) (sections []section) {
	text, _ := fs.ReadFile(files, fileOf(files, guide.Topic)) // a missing guide has no sections
	for line, level := range linesOf(string(text)) {
		words := strings.ReplaceAll(strings.TrimSpace(line[level:]), "`", "")
		switch {
		case level == 1:
			sections = append(sections, section{
				Title: words, Address: Path + "/" + guide.Topic, guide: guide.Topic, isFinePrint: isList(guide.Topic),
				title: stemsOf(words + " " + guide.Topic), heading: stemsOf(words), text: stemsOf(guide.About),
			})
		case len(sections) == 0:
		case level > 1:
			next := sections[0]
			next.Text, next.Address = words, next.Address+"#"+anchorOf(words)
			next.heading, next.text = stemsOf(words), nil
			next.isFinePrint = sections[len(sections)-1].isFinePrint || beginsRules(words)
			sections = append(sections, next)
		default:
			last := &sections[len(sections)-1]
			last.text = append(last.text, stemsOf(linkTarget.ReplaceAllString(words, ""))...)
		}
	}
	return sections
}
