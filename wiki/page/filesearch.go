package page

import (
	"strings"

	"github.com/erwik/erwik/internal/lib/collate"
)

// nameQuery is the words that the name of a file must contain, in any order.
type nameQuery []string

// nameSeparators are what people put between the words of a file's name, or leave out.
var nameSeparators = strings.NewReplacer("-", "", "_", "", "\u2010", "", "\u2011", "")

func newNameQuery(text string) nameQuery {
	return strings.Fields(collate.StripAccents(strings.ToLower(text)))
}

func (q nameQuery) matches(name FileName) bool {
	if len(q) == 0 {
		return true
	}
	folded := collate.StripAccents(strings.ToLower(string(name)))
	joined := nameSeparators.Replace(folded)
	for _, word := range q {
		if strings.Contains(folded, word) {
			continue
		}
		if bare := nameSeparators.Replace(word); bare == "" || !strings.Contains(joined, bare) {
			return false
		}
	}
	return true
}
