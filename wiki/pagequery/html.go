package pagequery

import (
	"bytes"
	"html"
	"net/url"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/page"
)

// blockStart begins the HTML that package markdown makes of a pages block.
const blockStart = `<pre data-language="pages"`

// renderedBlock captures the embedded page that has a block, if any, and the block's text. Both are escaped.
var renderedBlock = lazyregexp.New(`(?s)^` + blockStart + `(?: data-page="([^"]*)")?><code class="language-pages">([^<]*)</code></pre>`)

// HasBlocks reports whether the HTML of a page has a pages block.
func HasBlocks(body []byte) bool { return bytes.Contains(body, []byte(blockStart)) }

// ReplaceBlocks returns the HTML of the named page with what replace gives for each of its pages blocks. That gets the
// block's text, and the page that has it, which may be an embedded one. body is not changed.
func ReplaceBlocks(body []byte, name page.Name, replace func(text string, holder page.Name) ([]byte, error)) ([]byte, error) {
	if !HasBlocks(body) {
		return body, nil
	}
	var out []byte
	for {
		at := bytes.Index(body, []byte(blockStart))
		if at < 0 {
			return append(out, body...), nil
		}
		out, body = append(out, body[:at]...), body[at:]
		found := renderedBlock.FindSubmatch(body)
		if found == nil { // an author has written the tag
			out, body = append(out, blockStart...), body[len(blockStart):]
			continue
		}
		holder := name
		if embedded, err := url.QueryUnescape(string(found[1])); err == nil && embedded != "" {
			holder = page.Name(embedded)
		}
		replacement, err := replace(html.UnescapeString(string(found[2])), holder)
		if err != nil {
			return nil, err
		}
		out, body = append(out, replacement...), body[len(found[0]):]
	}
}

// WithoutBlocks returns the HTML of a page without its pages blocks.
func WithoutBlocks(body []byte) []byte {
	rest, _ := ReplaceBlocks(body, "", func(string, page.Name) ([]byte, error) { return nil, nil }) // nothing can fail
	return rest
}
