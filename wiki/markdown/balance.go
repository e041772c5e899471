package markdown

import (
	"bytes"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"
)

// balance ends each element at the latest with its parent, and drops end tags without an
// element. So what an author leaves open cannot reach out of its paragraph or page.
func balance(page []byte) []byte {
	out := make([]byte, 0, len(page)+64)
	var open []atom.Atom
	count := map[atom.Atom]int{} // of the elements in open
	end := func() (tag atom.Atom) {
		tag = open[len(open)-1]
		open = open[:len(open)-1]
		count[tag]--
		out = append(append(append(out, "</"...), tag.String()...), '>')
		return tag
	}
	for z := html.NewTokenizer(bytes.NewReader(page)); ; {
		switch kind := z.Next(); kind {
		case html.ErrorToken:
			for len(open) > 0 {
				end()
			}
			return out
		case html.StartTagToken, html.EndTagToken:
			raw := z.Raw()
			name, _ := z.TagName()
			tag := atom.Lookup(name)
			switch {
			case kind == html.EndTagToken:
				for count[tag] > 0 && end() != tag {
				}
				continue
			case tag == atom.Br || tag == atom.Wbr || tag == atom.Hr || tag == atom.Img || tag == atom.Input: // they have no end tag
			case len(open) > 0 && open[len(open)-1] == tag && (tag == atom.A || tag == atom.P || tag == atom.Li || tag == atom.Td || tag == atom.Tr || tag == atom.Dd || tag == atom.Dt):
				end() // as browsers do
				fallthrough
			default:
				open = append(open, tag)
				count[tag]++
			}
			out = append(out, raw...)
		default:
			out = append(out, z.Raw()...)
		}
	}
}
