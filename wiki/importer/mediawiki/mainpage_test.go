package mediawiki

import (
	"testing"
)

func TestMainPage(t *testing.T) {
	pages := pageOf("Main Page", revisionOf(1, "#REDIRECT [[Tür]]")) + pageOf("Tür", revisionOf(1, "a")) +
		pageOf("Help:A b/Tür", revisionOf(1, "b"))
	for base, name := range map[string]string{
		"": "Tür",
		"https://example.org/wiki/Help:A_b/T%C3%BCr":       "Help/A b/Tür",
		"https://example.org/index.php?title=Help:A_b/Tür": "Help/A b/Tür",
	} {
		w, _ := read(t, dumpOf("<siteinfo><base>"+base+"</base></siteinfo>", pages))
		want(t, w.StartPage, name)
	}
}
