package markdown

import (
	"reflect"
	"testing"
)

func TestOutline(t *testing.T) {
	text := "---\ntags: [bike, \"#shop\"]\naliases:\n- Velo\nby: \"[[Ann|A]]\"\n---\n# Bikes & more\n\n" +
		"See [[Repair#Tyres|tyres]], [the *list*](../Parts%20list.md#top) and ![[chain.png|300]].\n\n" +
		"| a | b |\n|---|---|\n| [[Price\\|cost]] | [x](<Big wheel>) |\n\n[ref]: /Docs/A.md 'T'\n\nUse [ref], [web](https://example.com) or `[[code]]`.\n"
	o, err := New().Outline(t.Context(), []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	if embedding, err := New().Outline(t.Context(), []byte("Come by: ![[Hours]]")); err != nil || len(embedding.Links) != 1 || embedding.Context(embedding.Links[0]) != "Come by: Hours" {
		t.Errorf("links %+v (%v)", embedding.Links, err)
	}
	if o.Title != "Bikes & more" || !reflect.DeepEqual(o.Properties.Tags, []string{"bike", "shop"}) || !reflect.DeepEqual(o.Properties.Aliases, []string{"Velo"}) {
		t.Errorf("title %q, properties %+v", o.Title, o.Properties)
	}
	type link struct {
		target, written, context string
		wiki                     bool
	}
	var got []link
	for _, l := range o.Links {
		got = append(got, link{l.Target, text[l.Start:l.End], o.Context(l), l.Wiki})
	}
	const line = "See tyres, the list and ." // the name of a picture is no word of the text
	want := []link{
		{"Ann", "Ann", "", true},
		{"Repair#Tyres", "Repair#Tyres", line, true},
		{"../Parts list.md", "../Parts%20list.md", line, false},
		{"chain.png", "chain.png", line, true},
		{"Price", "Price", "cost", true},
		{"Big wheel", "Big wheel", "x", false},
		{"/Docs/A.md", "/Docs/A.md", "Use ref, web or [[code]].", false},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v\nwant %+v", got, want)
	}
}

func TestTextHasNoMarkup(t *testing.T) {
	for text, want := range map[string]string{
		"a <b>bold</b> <a href='Home'>link</a>":                     "a bold link\n",
		"<div><b>one</b> <a href='Home'>fish &amp; chips</a></div>": "one fish & chips\n",
		"`<b>` stays": "<b> stays\n",
	} {
		o, err := New().Outline(t.Context(), []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if got := o.Text(); got != want {
			t.Errorf("%q: text %q, not %q", text, got, want)
		}
	}
}
