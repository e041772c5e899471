package js

import (
	"golang.org/x/text/collate"
	"golang.org/x/text/language"
	"golang.org/x/text/unicode/norm"
)

// collation holds the arguments of localeCompare that the driver obeys.
type collation struct {
	locale, sensitivity string
	numeric             bool
}

func (c collation) collator() *collate.Collator {
	var options []collate.Option
	if c.numeric {
		options = append(options, collate.Numeric)
	}
	switch c.sensitivity {
	case "base":
		options = append(options, collate.Loose)
	case "accent":
		options = append(options, collate.IgnoreCase)
	case "case":
		options = append(options, collate.IgnoreDiacritics)
	}
	return collate.New(language.Make(c.locale), options...)
}

// comparer keeps its last collator, because a sort asks for the same one each time.
type comparer struct {
	last     collation
	collator *collate.Collator
}

// compare is the native part of localeCompare in extras.js.
func (c *comparer) compare(a, b, locale string, numeric bool, sensitivity string) int {
	wanted := collation{locale: locale, sensitivity: sensitivity, numeric: numeric}
	if c.collator == nil || c.last != wanted {
		c.last, c.collator = wanted, wanted.collator()
	}
	return c.collator.CompareString(norm.NFD.String(a), norm.NFD.String(b))
}
