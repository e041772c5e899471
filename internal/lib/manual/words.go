package manual

import (
	"slices"
	"strings"
	"unicode"
)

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
	case "an", "and", "are", "as", "at", "be", "by", "can", "do", "does", "erwik", "for", "from", "has", "have", "how", "if", "in", "into", "is",
		"it", "its", "my", "of", "on", "or", "set", "that", "the", "to", "up", "was", "what", "when", "where", "which", "who", "why", "with",
		"without":
		return true
	}
	return false
}

// stemOf removes common endings, so that "upgrade" finds "Upgrading", "copy" finds "copies", and "run" finds "Running".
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
	switch last := len(word) - 1; {
	case last < shortestStem:
	case word[last] == 'y':
		return word[:last] + "i"
	case word[last] == word[last-1] && unicode.IsLetter(rune(word[last])):
		return word[:last]
	}
	return word
}

// synonyms has a line for each thing that readers call by several names.
const synonyms = `
add create make new
add insert put
attach upload
attachment file
authentication credential token login
bookmark favourite favorite
cluster mesh
collaborative together
configure configuration setting
copy duplicate
corrupt damage broken
cron schedule
delete remove erase
disable suspend
downgrade rollback
download export
edit update change save
formula math equation
history revision version
migrate move import
mobile phone
notify notification watch subscribe
office site city
old earlier previous
permission right access
picture image photo screenshot
private closed restrict confidential
restore recover undo revert
run deploy
user account people colleague
`

// synonymsOf returns the other stems that may mean the same as stem.
func synonymsOf(stem string) (others []string) {
	for line := range strings.Lines(synonyms) {
		if stems := stemsOf(line); slices.Contains(stems, stem) {
			others = append(others, slices.DeleteFunc(stems, func(s string) bool { return s == stem })...)
		}
	}
	return others
}
