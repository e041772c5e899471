package oldwiki

import (
	"cmp"
	"context"
	"strings"

	"github.com/erwik/erwik/wiki/importer/draft"
	"github.com/erwik/erwik/wiki/importer/pandoc"
	"github.com/erwik/erwik/wiki/markdown"
)

// sections has what a link must name in the wiki, by the IDs that the sections of a page have in the source.
type sections map[string]string

// findSection returns the heading or id in the wiki for a section that a link names. As in the source, the links of
// old revisions lead to current pages.
func (c *Converter) findSection(ctx context.Context, session *pandoc.Session, name, written string) (heading string, dead bool, err error) {
	p := c.pages[name]
	if p == nil { // the link shows that the page is missing
		return written, false, nil
	}
	all, known := c.sections.Get(p)
	if !known {
		if all, err = c.readSections(ctx, session, p); err != nil {
			return "", false, err
		}
		c.sections.Put(p, all, (len(all)+1)*entrySize)
	}
	heading = all[c.wiki.Markup.SectionID(written, 0)]
	return cmp.Or(heading, written), heading == "", nil
}

// readSections converts a page, and pairs the ids that the wiki gives its headings with those of the source.
func (c *Converter) readSections(ctx context.Context, session *pandoc.Session, p *Page) (sections, error) {
	source, err := c.wiki.Source(p)
	if err != nil || p.Language != "" {
		return nil, err
	}
	d, body := c.draft(ctx, session, p, source)
	text, err := d.Markdown(body)
	if err != nil && !isRefusal(err) {
		return nil, err
	}
	outline, err := c.renderer.Outline(ctx, []byte(text))
	if err != nil {
		return nil, err
	}
	markup := c.wiki.Markup
	all := sections{}
	repeats := map[string]int{}
	for _, h := range outline.Headings {
		first := markup.SectionID(h.Text, 0)
		id := first
		for all[id] != "" {
			repeats[first]++
			id = markup.SectionID(h.Text, repeats[first])
		}
		all[id] = nameOf(h)
	}
	for _, name := range append(d.Anchors, "top") { // browsers know that one in every page
		id := markup.SectionID(name, 0)
		all[id] = cmp.Or(all[id], draft.IDOf(name))
	}
	return all, nil
}

// nameOf returns how a link names a heading: by its words, unless they lead elsewhere or are markup.
func nameOf(h markdown.Heading) string {
	if draft.IDOf(h.Text) != h.ID || strings.ContainsAny(h.Text, "#^[]|%\\`$<>") {
		return h.ID
	}
	return h.Text
}
