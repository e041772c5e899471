package markdown

import (
	"fmt"
	"testing"
)

// TestOutlineHasThePropertiesThatThePageShows covers what the search, tags and renames go by.
func TestOutlineHasThePropertiesThatThePageShows(t *testing.T) {
	const want = "[a] [Port] [Plan]"
	for _, text := range []string{
		"---\ntags: [a]\nalias: Port\nsee: \"[[Plan]]\"\nowner: @ann\n---\n",
		"---\n\n  tags: [a]\n  alias: Port\n  see: \"[[Plan]]\"\n\n---\n",
		"+++\ntags = [\"a\"]\nalias = \"Port\"\nsee = \"[[Plan]]\"\ngrid = [[1]]\n[[menu]]\n[[menu]]\n+++\n",
		"+++\ntags = [\"a\"]\nalias = \"Port\"\nsee = '''\n[[Plan]]\n'''\n+++\n",
	} {
		o, err := New().Outline(t.Context(), []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		var links []string
		for _, l := range o.Links {
			links = append(links, text[l.Start:l.End])
		}
		if got := fmt.Sprint(o.Tags(), o.Properties.Aliases, links); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

func TestTagsAndLinksOfConditions(t *testing.T) {
	for text, want := range map[string]string{
		"---\ntags: [edge case, \"#a #b\", \"c, d\", \"#e\"]\n---\n": `["edge case" "a" "b" "c" "d" "e"] []`,
		"---\ntags: a b\n---\n": `["a" "b"] []`,
		"```pages\nin: [[Clients]]\nwhere: [a = [[Acme]],\n  b = [[Due: May|x]]]\nshow: [[No]]\n```\n": `[] ["Acme" "Due: May"]`,
		"> ```pages\n> where:\n>   - a != [[Acme]]\n> ```\n\n```\nwhere: a = [[Code]]\n```\n":          `[] ["Acme"]`,
	} {
		o, err := New().Outline(t.Context(), []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		var links []string
		for _, l := range o.Links {
			links = append(links, text[l.Start:l.End]+o.Context(l))
		}
		if got := fmt.Sprintf("%q %q", o.Tags(), links); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}
