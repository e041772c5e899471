package markdown

import "testing"

func TestTrim(t *testing.T) {
	for name, want := range map[string]string{"Plan.md": "Plan", "a/Plan.MD": "a/Plan", "Plan.md.md": "Plan.md", "Plan.mdx": "Plan.mdx", "": ""} {
		if got := TrimMDSuffix(name); got != want {
			t.Errorf("%q gives %q, want %q", name, got, want)
		}
	}
}
