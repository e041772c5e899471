package mediawiki

import (
	"strconv"
	"strings"
)

// variable returns the value of a magic word that depends only on the page and the site.
func (e *expansion) variable(name string) (value string, known bool) {
	switch word, shown, _ := strings.Cut(name, ":"); word {
	case "DEFAULTSORT", "DEFAULTSORTKEY", "DEFAULTCATEGORYSORT":
		return "", true
	case "DISPLAYTITLE":
		if !strings.EqualFold(spaced(shown), e.page.text) {
			e.changes[lostTitles]++
		}
		return "", true
	}
	text := e.page.text
	parts := strings.Split(text, "/")
	switch name {
	case "!":
		return "|", true
	case "=":
		return "=", true
	case "SITENAME":
		return e.name, true
	case "NAMESPACE":
		return e.folders[e.page.namespace], true
	case "NAMESPACENUMBER":
		return strconv.Itoa(e.page.namespace), true
	case "TALKSPACE": // it has the odd number after that of its subject
		return e.folders[e.page.namespace|1], true
	case "SUBJECTSPACE":
		return e.folders[e.page.namespace&^1], true
	case "PAGENAME":
		return text, true
	case "FULLPAGENAME":
		return strings.Join(e.parts(e.page), ":"), true
	case "ROOTPAGENAME":
		return parts[0], true
	case "BASEPAGENAME":
		return strings.Join(parts[:max(1, len(parts)-1)], "/"), true
	case "SUBPAGENAME":
		return parts[len(parts)-1], true
	}
	return "", false
}
