// Package fedwiki converts pages to and from the JSON of Federated Wiki.
//
// A page there is a story, which is a list of items, and a journal, which is the list of actions that made it.
// See http://ward.fed.wiki.org/json-schema.html.
package fedwiki

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/erwik/erwik/internal/lib/clip"
	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/internal/lib/mdblock"
	"github.com/erwik/erwik/wiki/markdown"
)

// Page is a page as Federated Wiki sends it.
type Page struct {
	Title   string   `json:"title"`
	Story   []Item   `json:"story"`
	Journal []Action `json:"journal"`
}

// Item is a part of a page. Its fields depend on its type; "type", "id" and "text" are common.
type Item map[string]any

// Action is a change of a page.
type Action struct {
	Type  string          `json:"type"` // create, add, edit, remove, move or fork
	ID    string          `json:"id,omitempty"`
	Item  json.RawMessage `json:"item,omitempty"`
	After string          `json:"after,omitempty"`
	Order []string        `json:"order,omitempty"`
	Date  int64           `json:"date,omitempty"` // Unix time in milliseconds
	Site  string          `json:"site,omitempty"`
	// Author is an addition of erwik.
	Author string `json:"author,omitempty"`
}

// UnmarshalJSON implements json.Unmarshaler. Old journals hold values of wrong types, which count as missing.
func (a *Action) UnmarshalJSON(text []byte) error {
	var fields map[string]json.RawMessage
	if json.Unmarshal(text, &fields) != nil {
		return nil // not even an action
	}
	var date float64
	for name, to := range map[string]any{"type": &a.Type, "id": &a.ID, "after": &a.After, "order": &a.Order, "date": &date, "site": &a.Site, "author": &a.Author} {
		_ = json.Unmarshal(fields[name], to)
	}
	a.Item, a.Date = fields["item"], int64(date)
	return nil
}

func (i Item) field(name string) string {
	text, _ := i[name].(string)
	return text
}

// Slug returns the name of a page in addresses, as Federated Wiki makes it of a title.
func Slug(title string) string {
	return strings.Map(inSlug, strings.Join(strings.Fields(title), "-"))
}

// inSlug returns what a character becomes in a slug, or -1 if it is left out.
func inSlug(r rune) rune {
	switch {
	case 'A' <= r && r <= 'Z':
		return r - 'A' + 'a'
	case 'a' <= r && r <= 'z', '0' <= r && r <= '9', r == '-':
		return r
	}
	return -1
}

// Title returns the title of a page with this name. Its slug is the address of the page.
func Title(name string) string { return strings.ReplaceAll(name, "/", " ") }

// Story splits a text into items. Other pages can refer to an item by its id, which depends on its text.
func Story(text string) []Item {
	story, seen := []Item{}, make(map[string]int)
	for _, part := range split(text) {
		item := plugin(part)
		if item == nil {
			item = Item{"type": "markdown", "text": alias.ReplaceAllString(part, "[[$1]]")}
		}
		if item.field("id") == "" {
			seen[part]++
			sum := sha256.Sum256(fmt.Append(nil, seen[part], part))
			item["id"] = hex.EncodeToString(sum[:8])
		}
		story = append(story, item)
	}
	return story
}

// alias matches [[Page|text]], which Federated Wiki lacks.
var alias = lazyregexp.New(`\[\[([^\[\]|]+)\|[^\[\]]*\]\]`)

// split cuts text at its blank lines and around blocks of code, but not within code or comments. A block whose
// fence does not begin its line belongs to a list or quotation, and stays with that.
func split(text string) (parts []string) {
	var part strings.Builder
	endPart := func() {
		if whole := strings.Trim(part.String(), "\n"); whole != "" {
			parts = append(parts, whole)
		}
		part.Reset()
	}
	addProse := func(prose string) {
		for line := range strings.Lines(prose) {
			if strings.TrimSpace(line) == "" {
				endPart()
			} else {
				part.WriteString(line)
			}
		}
	}
	done := 0
	for _, span := range unbroken(text) {
		if span.Start < done { // it begins within the previous one
			continue
		}
		addProse(text[done:span.Start])
		standsAlone := text[span.Start] == '`' || text[span.Start] == '~'
		if standsAlone {
			endPart()
		}
		part.WriteString(span.Of(text))
		if standsAlone {
			endPart()
		}
		done = span.End
	}
	addProse(text[done:])
	endPart()
	return parts
}

// unbroken returns the runs of lines in text that lose their meaning if they are cut, ordered by their beginnings.
func unbroken(text string) []mdblock.Span {
	blocks := markdown.Blocks(text)
	spans := slices.Concat(blocks.Hidden, blocks.Boxes)
	for _, code := range append(markdown.ServiceLists(text), blocks.Code...) { // a list also counts within HTML
		spans = append(spans, code.Span)
	}
	slices.SortStableFunc(spans, mdblock.Span.Compare)
	return spans
}

const pluginStart, pluginEnd = "```json\n", "\n```"

// plugin returns the item that [Text] has written as JSON, or nil.
func plugin(part string) Item {
	text, begins := strings.CutPrefix(part, pluginStart)
	text, ends := strings.CutSuffix(text, pluginEnd)
	if !begins || !ends {
		return nil
	}
	var i Item
	if json.Unmarshal([]byte(text), &i) != nil || i.field("type") == "" || i.field("id") == "" {
		return nil
	}
	return i
}

// Text writes a story as Markdown.
func Text(story []Item) string {
	var b strings.Builder
	for _, i := range story {
		if part := strings.TrimSpace(i.markdown()); part != "" {
			b.WriteString(part + "\n\n")
		}
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// ExtractImages turns the items of a [Text] that hold their image as a data: URL into Markdown
// images. store returns the address of such an image, or "" to leave its item as it is.
func ExtractImages(text string, store func(data string) (address string)) string {
	return pluginBlock.ReplaceAllStringFunc(text, func(block string) string {
		if i := plugin(block); i.field("type") == "image" {
			if address := store(i.field("url")); address != "" {
				i["url"] = address
				return i.markdown()
			}
		}
		return block
	})
}

var pluginBlock = lazyregexp.New("(?ms)^" + pluginStart + ".*?" + pluginEnd + "$")

// externalLink matches [http://example.org text].
var externalLink = lazyregexp.New(`\[(https?://[^\s\]]+)\s+([^\]]+)\]`)

func (i Item) markdown() string {
	text := externalLink.ReplaceAllString(i.field("text"), "[$2]($1)")
	switch i.field("type") {
	case "paragraph", "markdown", "html", "factory":
		return text
	case "pagefold":
		return "## " + strings.ReplaceAll(text, "\n", " ")
	case "code":
		return "```\n" + i.field("text") + "\n```"
	case "image":
		if url := i.field("url"); url != "" && !strings.HasPrefix(url, "data:") {
			return "![" + strings.ReplaceAll(text, "\n", " ") + "](" + strings.ReplaceAll(url, " ", "%20") + ")"
		}
	case "reference":
		return "> [" + i.field("title") + "](http://" + i.field("site") + "/" + i.field("slug") + ".html): " + strings.ReplaceAll(text, "\n", "\n> ")
	}
	written, err := json.MarshalIndent(i, "", "  ")
	if err != nil {
		return ""
	}
	return pluginStart + string(written) + pluginEnd
}

// Synopsis returns the first sentence or so of a text.
func Synopsis(text string) string {
	const most = 160
	for _, part := range split(text) {
		if letters := strings.TrimLeftFunc(part, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '[' }); !strings.HasPrefix(part, "#") && !strings.HasPrefix(part, "```") && letters != "" {
			return clip.To(part, most)
		}
	}
	return ""
}

func ids(story []Item) (all []string) {
	for _, i := range story {
		all = append(all, i.field("id"))
	}
	return all
}

func indexOf(story []Item, id string) int {
	return slices.IndexFunc(story, func(i Item) bool { return i.field("id") == id })
}
