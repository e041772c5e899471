package markdown

import "strings"

// A link that leads to no page and no file by a name goes by the titles of pages. An embed never does, because
// whoever may edit any page could then put text into another one.

// titleTarget returns the page whose title a link names, or "", and the heading behind that title.
func titleTarget(links Links, exists func(name string) bool, target string, wiki bool) (name, heading string) {
	if strings.HasPrefix(target, "/") {
		return "", ""
	}
	for title, heading := range readings(target) {
		if name := links.ByTitle(title, wiki); name != "" && exists(name) {
			return name, heading
		}
	}
	return "", ""
}

// titled is titleTarget for a link that has found nothing by name.
func (r Reference) titled(links Links) (name, heading string) {
	if r.Embed {
		return "", ""
	}
	return titleTarget(links, links.Exists, r.Target, r.Wiki)
}

// GoesByTitle reports whether a link reaches its page only by that page's title.
func (r Reference) GoesByTitle(links Links) bool {
	r = r.Meant(links)
	if name, _ := r.titled(links); name == "" {
		return false
	}
	_, byName := r.find(links)
	return !byName
}
