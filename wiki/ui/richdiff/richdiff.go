// Package richdiff marks the differences between two rendered texts with the elements del and ins.
//
// It compares the trees level by level, so that lists and tables keep their shape. Rendering hides some of the source,
// such as comments and the targets of links. So the result is checked against the words that changed in the source.
package richdiff

import (
	"context"
	"html/template"
	"slices"
	"strings"
)

// MaxBytes is the longest source, and the longest HTML, that is compared.
const MaxBytes = 256 << 10

// Text is one version of a page. Its HTML must be safe already.
type Text struct{ Source, HTML []byte }

// Result is empty if the texts look the same, or are too long or too deep to be compared.
type Result struct {
	// Parts are the changed blocks, with one unchanged block on either side.
	Parts []template.HTML
	// Incomplete says that the source may have changes that Parts do not show.
	Incomplete bool
}

// comparison writes the marked text.
type comparison struct {
	out            strings.Builder
	removed, added map[string]int // how often each word was marked
	unsure         bool           // a marked row may have pushed cells out of their columns
}

// Compare compares two versions. Its only error is that of ctx.
func Compare(ctx context.Context, before, after Text) (Result, error) {
	old, oldFits := parse(before)
	now, nowFits := parse(after)
	if !oldFits || !nowFits {
		return Result{}, nil
	}
	c := &comparison{removed: map[string]int{}, added: map[string]int{}}
	parts := c.blocks(ctx, old, now)
	if len(parts) == 0 {
		return Result{}, ctx.Err()
	}
	return Result{Parts: parts, Incomplete: c.unsure || !c.covers(ctx, before.Source, after.Source)}, ctx.Err()
}

// blocks compares the top level, and leaves out long stretches without a change.
func (c *comparison) blocks(ctx context.Context, old, now []*node) (parts []template.HTML) {
	endPart := func() {
		if c.out.Len() > 0 {
			parts = append(parts, template.HTML(c.out.String()))
		}
		c.out.Reset()
	}
	for i, r := range align(ctx, old, now) {
		same := r.same
		if i > 0 && len(same) > 0 {
			c.keep(same[:1])
			same = same[1:]
		}
		if !r.changes() {
			break
		}
		if len(same) > 1 {
			endPart()
			same = same[len(same)-1:]
		}
		c.keep(same)
		c.replace(ctx, r.removed, r.added)
	}
	endPart()
	return parts
}

func (c *comparison) keep(nodes []*node) {
	for _, n := range nodes {
		c.out.WriteString(n.start)
		c.keep(n.children)
		c.out.WriteString(n.end)
	}
}

// maxLookahead is how far the counterpart of a removed element is looked for.
const maxLookahead = 20

// replace writes one change. An element with a counterpart of the same tag and attributes is compared with that.
func (c *comparison) replace(ctx context.Context, removed, added []*node) {
	done := 0
	for i, old := range removed {
		at := slices.IndexFunc(added[:min(len(added), maxLookahead)], old.corresponds)
		if at < 0 {
			continue
		}
		c.mark(removed[done:i], "del", c.removed)
		c.mark(added[:at], "ins", c.added)
		c.within(ctx, old, added[at])
		done, added = i+1, added[at+1:]
	}
	c.mark(removed[done:], "del", c.removed)
	c.mark(added, "ins", c.added)
}

// within writes an element with the changes to its content. Cells are paired by their columns, not by their words.
func (c *comparison) within(ctx context.Context, old, now *node) {
	c.unsure = c.unsure || old.spansRows || now.spansRows
	c.out.WriteString(old.start)
	if old.isRow && len(old.children) == len(now.children) {
		for i, cell := range old.children {
			c.within(ctx, cell, now.children[i])
		}
	} else {
		for _, r := range align(ctx, old.children, now.children) {
			c.keep(r.same)
			c.replace(ctx, r.removed, r.added)
		}
	}
	c.out.WriteString(old.end)
}

// mark wraps nodes in an element, and counts their words. Blocks have it inside, since a list or table allows no other.
func (c *comparison) mark(nodes []*node, tag string, words map[string]int) {
	for len(nodes) > 0 {
		inline := slices.IndexFunc(nodes, func(n *node) bool { return n.isBlock })
		if inline == 0 {
			c.out.WriteString(nodes[0].start)
			c.mark(nodes[0].children, tag, words)
			c.out.WriteString(nodes[0].end)
			nodes = nodes[1:]
			continue
		}
		if inline < 0 {
			inline = len(nodes)
		}
		c.out.WriteString("<" + tag + ">")
		c.keep(nodes[:inline])
		c.out.WriteString("</" + tag + ">")
		count(nodes[:inline], words)
		nodes = nodes[inline:]
	}
}

func count(nodes []*node, words map[string]int) {
	for _, n := range nodes {
		words[n.word]++
		count(n.children, words)
	}
}

// covers reports whether each change of the source was marked. In doubt, it says no.
func (c *comparison) covers(ctx context.Context, before, after []byte) bool {
	for _, r := range align(ctx, wordsOf(string(before)), wordsOf(string(after))) {
		removed, added := withoutMarkup(r.removed), withoutMarkup(r.added)
		onlyMarkup := r.changes() && len(removed)+len(added) == 0
		if onlyMarkup || !take(removed, c.removed) || !take(added, c.added) {
			return false
		}
	}
	return true
}

// withoutMarkup leaves out the signs that show as the format of the words beside them.
func withoutMarkup(words []*node) []*node {
	return slices.DeleteFunc(slices.Clone(words), func(n *node) bool { return strings.Trim(n.word, " \t\r\n#*_-|>`~[]") == "" })
}

// take subtracts words from the marked ones, and reports whether those had them all.
func take(words []*node, marked map[string]int) bool {
	for _, n := range words {
		if marked[n.word] == 0 {
			return false
		}
		marked[n.word]--
	}
	return true
}
