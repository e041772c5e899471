package docx

import (
	"path"
	"strings"

	"github.com/beevik/etree"
)

// usualPrefixes are those of Word, by the ends of their namespaces. Strict documents have the same without the year.
var usualPrefixes = map[string]string{
	"wordprocessingml/main":        "w",
	"drawingml/main":               "a",
	"officeDocument/math":          "m",
	"officeDocument/relationships": "r",
}

func usualPrefix(namespace string) string {
	dir, last := path.Split(strings.Replace(namespace, "/2006/", "/", 1))
	return usualPrefixes[path.Base(dir)+"/"+last]
}

// normalizePrefixes gives a part the prefixes by which this package knows elements. Libraries choose others.
func normalizePrefixes(root *etree.Element) {
	renamed, declared := map[string]string{}, map[string]string{}
	visit := func(e *etree.Element) bool {
		for _, a := range e.Attr {
			if a.Space == "xmlns" && usualPrefix(a.Value) != "" {
				renamed[a.Key], declared[usualPrefix(a.Value)] = usualPrefix(a.Value), a.Value
			}
		}
		if e == root && usualPrefix(attribute(e, "xmlns")) == "w" {
			renamed[""], declared["w"] = "w", attribute(e, "xmlns")
		}
		if usual, ok := renamed[e.Space]; ok {
			e.Space = usual
		}
		for i, a := range e.Attr {
			if usual, ok := renamed[a.Space]; ok && a.Space != "" {
				e.Attr[i].Space = usual
			}
		}
		return true
	}
	visit(root)
	walk(root, visit)
	for prefix, namespace := range declared {
		root.CreateAttr("xmlns:"+prefix, namespace)
	}
}
