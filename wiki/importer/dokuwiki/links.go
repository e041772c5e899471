package dokuwiki

import (
	"cmp"
	"html"
	"net/url"
	"path"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
	"github.com/erwik/erwik/wiki/importer/oldwiki"
	"github.com/erwik/erwik/wiki/page"
)

var (
	externalTarget = lazyregexp.New(`(?i)^(?:[a-z0-9.+-]+://|mailto:)`)
	mailAddress    = lazyregexp.New(`^[^\s@:]+@[\w.-]+\.\w+$`)
	prefixed       = lazyregexp.New(`(?s)^([\w.-]+)>(.*)`)
	pictureLabel   = lazyregexp.New(`^\{\{([^}]+)\}\}$`)
	anchorCall     = lazyregexp.New(`^anchor:([^:.|]+)(?::(.*))?$`) // with its name and its words
	mediaWidth     = lazyregexp.New(`\d+`)
)

// link returns the HTML for what stands between [[ and ]].
func (c *conversion) link(inside string) string {
	target, label, _ := strings.Cut(inside, "|")
	target, label = strings.TrimSpace(target), strings.TrimSpace(label)
	if picture := pictureLabel.FindStringSubmatch(label); picture != nil {
		return c.linkTo(target, c.embed(picture[1]))
	}
	return c.linkTo(target, html.EscapeString(label))
}

// linkTo returns the HTML of a link. Its label is HTML, and may be empty.
func (c *conversion) linkTo(target, label string) string {
	other := prefixed.FindStringSubmatch(target)
	switch {
	case externalTarget.MatchString(target):
		return draft.Link(strings.ReplaceAll(target, " ", "%20"), cmp.Or(label, html.EscapeString(target)))
	case mailAddress.MatchString(target):
		return draft.Link("mailto:"+target, cmp.Or(label, html.EscapeString(target)))
	case other != nil:
		return c.prefixedLink(other[1], other[2], label)
	case strings.HasPrefix(target, `\\`): // a share of Windows
		return strings.TrimSpace(label + " " + c.d.Code(target))
	}
	return c.pageLink(target, label)
}

// prefixedLink is like linkTo, for a link such as [[wp>Gull]].
func (c *conversion) prefixedLink(prefix, name, label string) string {
	target := c.prefixes.resolve(prefix, strings.TrimSpace(name))
	switch {
	case target == "":
		c.d.Changes[lostPrefixes]++
		return strings.TrimSpace(label + " " + c.d.Code(prefix+">"+name))
	case target[0] == ':':
		return c.pageLink(target, cmp.Or(label, html.EscapeString(name)))
	}
	return draft.Link(target, cmp.Or(label, html.EscapeString(cmp.Or(name, target))))
}

// pageLink is like linkTo, for the ID of a page.
func (c *conversion) pageLink(target, label string) string {
	id, heading, _ := strings.Cut(target, "#")
	id, _, _ = strings.Cut(id, "?")
	name, exists := c.pageName(c.id, cmp.Or(id, ":"+c.id))
	shown := withoutStart(id, c.settings["start"])
	shown = cmp.Or(heading, c.titles[name], shown[strings.LastIndexByte(shown, ':')+1:], path.Base(name))
	heading, label = strings.ReplaceAll(heading, "_", " "), cmp.Or(label, html.EscapeString(shown))
	if !exists {
		return c.d.MissingPageLink(name, heading, label)
	}
	return c.d.PageLink(name, heading, label)
}

// withoutStart returns the namespace for its start page, as a link without a label shows that.
func withoutStart(id, start string) string {
	if namespace := strings.TrimSuffix(id, ":"+start); strings.Trim(namespace, ":.~") != "" {
		id = namespace
	}
	return strings.TrimRight(id, ":")
}

// embed returns the HTML for what stands between {{ and }}.
func (c *conversion) embed(inside string) string {
	if anchor := anchorCall.FindStringSubmatch(inside); anchor != nil {
		return c.d.Anchor(anchor[1]) + html.EscapeString(anchor[2])
	}
	target, label, _ := strings.Cut(inside, "|")
	target, label = strings.TrimSpace(target), strings.TrimSpace(label)
	if plugin := prefixed.FindStringSubmatch(target); plugin != nil && plugin[1] == "tag" {
		for tag := range strings.FieldsSeq(plugin[2]) {
			c.d.Tag(strings.Trim(tag, `"`))
		}
		return ""
	}
	options := ""
	if at := strings.LastIndexByte(target, '?'); at >= 0 {
		target, options = target[:at], target[at+1:]
	}
	width, _ := strconv.Atoi(mediaWidth.FindString(options)) // 0 without one
	shows := page.FileName(target).IsImage() && !strings.Contains(options, "linkonly")
	switch external := externalTarget.MatchString(target); {
	case external && shows:
		return c.d.RemotePicture(target, cmp.Or(label, path.Base(target)), width)
	case external:
		return draft.Link(withQuery(target, options), html.EscapeString(cmp.Or(label, target)))
	case strings.ContainsAny(target, ">\n") || path.Ext(target) == "":
		return c.plugin("{{" + inside + "}}")
	}
	name, exists := c.mediaName(c.id, target)
	if !exists {
		c.d.Changes[draft.MissingFiles]++
	}
	if shows {
		return c.d.Picture(name, label, width)
	}
	return c.d.FileLink(name, html.EscapeString(cmp.Or(label, path.Base(name))))
}

// withQuery puts back what looked like DokuWiki's options, but belongs to the address.
func withQuery(address, options string) string {
	if _, err := url.ParseQuery(options); err != nil || !strings.Contains(options, "=") {
		return address
	}
	return address + "?" + options
}

var firstHeading = lazyregexp.New(`(?m)^ ?==+(.+?)==+[ \t]*$|\A\s*#+ (.+)`)

// noteTitle keeps the first heading of a page, if links without a label show it.
func (s *site) noteTitle(p *oldwiki.Page) error {
	if use := s.settings["useheading"]; use != "1" && use != "content" {
		return nil
	}
	source, err := s.wiki.Source(p)
	if found := firstHeading.FindStringSubmatch(source); found != nil {
		s.titles[p.Name] = strings.Clone(strings.TrimSpace(found[1] + found[2]))
	}
	return err
}
