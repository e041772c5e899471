package importer

import "testing"

func TestUsesComponents(t *testing.T) {
	for text, want := range map[string]bool{
		"# A\n\nimport Video from 'player'\n\n<Video />\n":        true,
		"---\nid: a\n---\n\nimport { Note } from './Note'\n":      true,
		"import React from 'react'\n\nis how a file begins.\n":    false,
		"---\nid: a\n---\n```\nimport A from './A'\n<A />\n```\n": false,
	} {
		if got := usesComponents(text); got != want {
			t.Errorf("%q: %t", text, got)
		}
	}
}
