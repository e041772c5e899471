package markdown

import "testing"

func TestAddTitle(t *testing.T) {
	for text, want := range map[string]string{
		"Text\n":                   "Text\n",
		"# Plan\n\n## A\n":         "# Plan\n\n## A\n",
		"# A\n\n## B\n":            "# Plan\n\n## A\n\n### B\n",
		"# *Plan*\n\n# A\n":        "# *Plan*\n\n## A\n",
		"# Plan\n\n- # A\n\n#\n":   "# Plan\n\n- ## A\n\n##\n",
		"A\n===\n\nB\n---\nText\n": "# Plan\n\n## A\n\n### B\nText\n",
	} {
		got, err := New().AddTitle(t.Context(), text, "Plan", "Plan")
		if err != nil || got != want {
			t.Errorf("%q: got %q and %v, want %q", text, got, err, want)
		}
	}
}
