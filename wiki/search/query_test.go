package search

import (
	"strings"
	"testing"
)

// FuzzQuery: any query parses or is refused, and a snippet has no markup but its marks.
func FuzzQuery(f *testing.F) {
	for _, seed := range []string{`-in:"a b" #c --d`, "- \" tag: C++", "<b>ﾊﾞ\u00ad\xff how is it", "如何用docker备份，도서관 ข้อมูล"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		q, err := parse(text)
		if err != nil {
			return
		}
		marks := map[string]int{}
		for i, p := range q.parts {
			for _, term := range p.terms {
				marks[term], marks[stemPrefix(term, stem(term))+"x"] = i, i
			}
		}
		if snippet := newMarker(q, marks).snippet(text).html; strings.Count(snippet, "<") != 2*strings.Count(snippet, "<mark>") {
			t.Errorf("snippet %q", snippet)
		}
	})
}
