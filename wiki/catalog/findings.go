package catalog

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/wiki/page"
)

// maxFindings is how many names of one kind doctor lists.
const maxFindings = 50

// displacement says that access rules put one page or file in the place of another.
type displacement struct{ preferred, usual string }

// Findings lists the pages that may not show what their authors meant, or whose files lie open. It hides no name, and reads no page.
func (c *Catalog) Findings() []api.Finding {
	return slices.Concat(c.embedFindings(), c.whole.barFindings(), c.whole.belongingsFinder().Findings())
}

// barFindings lists the pages that show an absolute value where TeX would show a norm.
func (c *Catalog) barFindings() []api.Finding {
	c.mu.RLock()
	defer c.mu.RUnlock()
	var names []string
	c.ordered.Ascend(func(e *entry) bool {
		if e.bars {
			names = append(names, e.name)
		}
		return true
	})
	if len(names) == 0 {
		return nil
	}
	if more := len(names) - maxFindings; more > 0 {
		names = append(names[:maxFindings], "and "+words.Count(more, "more page"))
	}
	return []api.Finding{{
		Level: api.LevelNote, About: "formulas",
		Text: `in a table's formula, \| is one bar, although TeX makes two of it: ` + strings.Join(names, ", "),
		Do:   `write \Vert for a norm, or \vert for one bar; either ends this note`,
	}}
}

// embedFindings lists the pages in which access rules change an embed, a picture or the macros.
func (c *Catalog) embedFindings() []api.Finding {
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
	if len(c.byEnd[page.PreambleName]) > 1 {
		return slices.DeleteFunc(slices.Collect(maps.Values(c.byName)), (*entry).isFile)
	}
	return slices.Collect(maps.Keys(c.contested))
}

func (c *Catalog) displacedIn(e *entry, writers authz.Writers) (all []displacement) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	compare := func(preferred, usual string) {
		if preferred != usual {
			all = append(all, displacement{preferred, usual})
		}
	}
	name := page.Name(e.name)
	compare(page.PreambleOf(name, c.index.exists, writers), page.PreambleOf(name, c.index.exists, nil))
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
