package mediawiki

import (
	"net/url"
	"strings"
)

// mainPage returns the name in the wiki of the page whose address the dump gives as its base, or "".
func (s *Site) mainPage() string {
	for _, written := range append(titlesIn(s.base), "Main Page") {
		if p := s.pages[s.follow(link{title: s.title(written)}).title]; p != nil {
			return p.Name
		}
	}
	return ""
}

// titlesIn returns the titles that an address may hold. A dump does not say where in the path they begin.
func titlesIn(address string) []string {
	u, err := url.Parse(strings.TrimSpace(address))
	if err != nil {
		return nil
	}
	titles := []string{u.Query().Get("title")}
	for i, r := range u.Path {
		if r == '/' {
			titles = append(titles, u.Path[i+1:])
		}
	}
	return titles
}
