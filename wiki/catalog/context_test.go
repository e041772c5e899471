package catalog_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/markdown"
)

// TestContextIsThatOfTheWholePage has many texts whose lines read differently when they stand alone.
func TestContextIsThatOfTheWholePage(t *testing.T) {
	filler := strings.Repeat("\n\nAnother paragraph.", 20)
	for i, text := range []string{
		"One *line* with [[Target]] in it.",
		"A paragraph\nwith [[Target]]\nin three lines.",
		"Windows\r\nhas [[Target]]\r\n\r\nand more.",
		"- one [[Else]]\n- two [[Target]]\n  goes on\n- three",
		"1. one\n\n        code\n\n    deep [[Target]]",
		"> quoted\n> [[Target]] and\nlazy",
		"| a | b |\n|---|---|\n| [[Target]] here | [[Else]] |",
		"[words][ref] and [[Target]][^1]\n\n[ref]: https://example.org\n\n[^1]: note",
		"Far from [its address][ref].\n\n[ref]: Target.md",
		"Before ![[Target]] after",
		"%% hidden\nstill %% shown [[Target]]",
		"<div>\n\n<a href=\"Target.md\">words</a> behind\n</div>",
		"---\nsee: \"[[Target]]\"\n---\ntext",
		"Heading [[Target]]\n===",
	} {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			_, pages := newCatalog(t)
			mustSave(t, pages, "Target", "text")
			mustSave(t, pages, "From", text+filler)
			c, _ := loaded(t, pages, nil)
			got, _, err := c.Backlinks(t.Context(), "Target", "", 10)
			if err != nil || len(got) != 1 {
				t.Fatalf("%q: %v, %v", text, got, err)
			}
			whole, err := markdown.New().Outline(t.Context(), []byte(text+filler))
			if err != nil {
				t.Fatal(err)
			}
			for _, link := range whole.Links {
				if want := whole.Context(link); strings.HasPrefix(link.Target, "Target") && got[0].Context != want {
					t.Errorf("%q: the context is %q, want %q", text, got[0].Context, want)
				}
			}
		})
	}
}
