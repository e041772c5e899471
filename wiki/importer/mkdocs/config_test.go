package mkdocs

import (
	"fmt"
	"testing"
)

const settings = `site_url: !ENV SITE
docs_dir: !ENV [DOCS, 'text']
format: !!python/name:a.b ''
slugify: !!python/object/apply:a.c {kwds: {case: lower}}
boats: &boats
  - b/index.md
  - 2024: b\old.md
nav:
  - a.md
  - Boats: *boats
  - More:
      - Shop: !ENV [SHOP, "https://example.org"]
`

func TestParse(t *testing.T) {
	c, err := parse(settings)
	if err != nil {
		t.Fatal(err)
	}
	const want = "text[{ a.md} {Boats b/index.md} {2024 b/old.md} {Shop https://example.org} {More }]"
	if got := fmt.Sprint(c.docsDir, c.nav); got != want {
		t.Error(got)
	}
	for _, broken := range []string{"", "- a", "nav: [", "nav: &a [*a]"} {
		if _, err := parse(broken); err == nil {
			t.Errorf("%q gives no error", broken)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(settings)
	f.Fuzz(func(t *testing.T, source string) {
		if c, err := parse(source); err == nil && (c.docsDir == "" || len(c.nav) > maxEntries) {
			t.Errorf("%d entries in %q", len(c.nav), c.docsDir)
		}
	})
}
