package catalog

import (
	"fmt"
	"maps"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/internal/preamble"
	"github.com/erwik/erwik/wiki/page"
)

// maxFindings is how many displaced names doctor lists.
const maxFindings = 50

// displacement says that access rules put one page or file in the place of another.
type displacement struct{ preferred, usual string }

// Findings lists the pages in which access rules change an embed, a picture or the macros. It hides no name.
func (c *Catalog) Findings() []api.Finding {
	var texts []string
	for d, pages := range c.whole.displacements() {
		slices.Sort(pages)
		text := fmt.Sprintf("%s is used instead of %s, which others can write, in %s",
			d.preferred, d.usual, words.List(slices.Compact(pages)))
		texts = append(texts, text)
	}
	slices.Sort(texts)
	if more := len(texts) - maxFindings; more > 0 {
		texts = append(texts[:maxFindings], "the same holds for "+words.Count(more, "more name"))
	}
	const advice = "check that this is meant; in an embed, a whole name that begins with / leaves no doubt"
	return api.Map(texts, func(text string) api.Finding {
		return api.Finding{Level: api.LevelNote, About: "embeds", Text: text, Do: advice}
	})
}

// displacements returns the pages that each displacement concerns.
func (c *Catalog) displacements() map[displacement][]string {
	writers := c.followRules()
	if writers == nil {
		return nil
	}
	found := map[displacement][]string{}
	for _, e := range c.mayBeDisplaced() {
		for _, d := range c.displacedIn(e, writers) {
			found[d] = append(found[d], e.name)
		}
	}
	return found
}

func (c *Catalog) mayBeDisplaced() []*entry {
	c.readGraph()
	defer c.mu.RUnlock()
	if len(c.byEnd[preamble.Name]) > 1 {
		return slices.DeleteFunc(slices.Collect(maps.Values(c.byName)), (*entry).isFile)
	}
	return slices.Collect(maps.Keys(c.contested))
}

func (c *Catalog) displacedIn(e *entry, writers route.Writers) (all []displacement) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	compare := func(preferred, usual string) {
		if preferred != usual {
			all = append(all, displacement{preferred, usual})
		}
	}
	name := page.Name(e.name)
	compare(preamble.Of(name, c.index.exists, writers), preamble.Of(name, c.index.exists, nil))
	if !c.contested[e] {
		return all
	}
	ruled, unruled := c.indexedLinks(e, writers), c.indexedLinks(e, nil)
	for _, l := range e.links {
		if l.embed {
			preferred, _ := l.reference().Find(ruled)
			usual, _ := l.reference().Find(unruled)
			compare(preferred, usual)
		}
	}
	return all
}
