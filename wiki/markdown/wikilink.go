package markdown

import (
	"bytes"
	"iter"
	"net/url"
	"strings"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
)

// wikilinkParser reads [[Page#heading|label]]. [WikiTarget] writes the target.
type wikilinkParser struct{}

// The characters that have a meaning in a wikilink are written as in an address.
var (
	encodeTarget = strings.NewReplacer("[", "%5B", "]", "%5D", "|", "%7C", "%", "%25")
	decodeTarget = strings.NewReplacer("%5B", "[", "%5D", "]", "%7C", "|", "%25", "%", "%5b", "[", "%5d", "]", "%7c", "|")
)

// WikiTarget returns how a wikilink names a page or file.
func WikiTarget(name string) string {
	if !strings.ContainsAny(name, "[]|") && decodeTarget.Replace(name) == name {
		return name
	}
	return encodeTarget.Replace(name)
}

// maxWikilink is the longest wikilink, in bytes.
const maxWikilink = 3000

func (wikilinkParser) Trigger() []byte { return []byte{'['} }

func (wikilinkParser) Parse(_ ast.Node, block text.Reader, pc parser.Context) ast.Node {
	line, segment := block.PeekLine()
	if !bytes.HasPrefix(line, []byte("[[")) {
		return nil
	}
	end := bytes.Index(line[:min(len(line), maxWikilink)], []byte("]]"))
	if end < 3 || bytes.HasPrefix(line, []byte("[[[")) {
		return nil
	}
	inside := string(line[2:end])
	if strings.ContainsAny(inside, "[]") {
		return nil
	}
	target, label, labelled := strings.Cut(inside, "|")
	targetAt, labelAt := segment.Start+2, segment.Start+end-len(label)
	if labelled {
		target = strings.TrimSuffix(target, `\`) // a table needs \|
	}
	s := stateOf(pc)
	s.budget.spend(2 * costLink)
	if labelled && s.isLabelFirst(target, label) {
		target, label, targetAt, labelAt = label, target, labelAt, targetAt
	}
	words := text.NewSegment(targetAt, targetAt+len(target))
	if labelled {
		words = text.NewSegment(labelAt, labelAt+len(label))
	}
	words = words.TrimLeftSpace(block.Source())
	if words = words.TrimRightSpace(block.Source()); words.IsEmpty() {
		return nil
	}
	link, decoded := ast.NewLink(), decodeTarget.Replace(target)
	if isWebAddress(target) {
		link.Destination = bytes.TrimSpace(block.Source()[targetAt : targetAt+len(target)])
	} else {
		destination, class, ok := s.wikilink(decoded)
		if !ok {
			return nil
		}
		link.Destination = []byte(destination)
		link.SetAttributeString("class", []byte(class))
		if hint := s.ambiguity(decoded); hint != nil {
			link.SetAttributeString("title", hint)
		}
		s.note(Reference{node: link, Label: label, labelStart: s.offset + labelAt}, target, targetAt)
	}
	if labelled || decoded == target {
		link.AppendChild(link, ast.NewTextSegment(words))
	} else {
		link.AppendChild(link, ast.NewString([]byte(strings.TrimSpace(decoded))))
	}
	block.Advance(end + 2)
	return link
}

// isLabelFirst reports whether a wikilink has the order of GitHub's wikis; see [Reference.Meant].
func (s *renderState) isLabelFirst(first, second string) bool {
	if _, class, ok := s.wikilinkByName(decodeTarget.Replace(first)); ok && class == "wikilink" || isWebAddress(first) {
		return false
	}
	page, _ := s.find(decodeTarget.Replace(second))
	return page != "" || isWebAddress(second)
}

func isWebAddress(target string) bool {
	target = strings.TrimSpace(target)
	return strings.HasPrefix(target, "https://") || strings.HasPrefix(target, "http://")
}

// ambiguity returns the hint for a link whose target fits several pages, or nil.
func (s *renderState) ambiguity(target string) []byte {
	name, _ := splitTarget(target)
	if name == "" {
		return nil
	}
	if rival := s.links.Rival(name); rival != "" {
		return []byte("Ambiguous link: it could also mean " + rival)
	}
	return nil
}

// wikilink returns the address and class of a wikilink.
func (s *renderState) wikilink(target string) (destination, class string, ok bool) {
	destination, class, ok = s.wikilinkByName(target)
	if ok && class == "wikilink" {
		return destination, class, ok
	}
	if name, heading := titleTarget(s.links, s.exists, target, true); name != "" {
		return URL(name) + anchor(heading), "wikilink", true
	}
	if folder := s.folder(Reference{Target: target, Wiki: true}); folder != "" {
		return URL(folder), "wikilink", true
	}
	return destination, class, ok
}

// wikilinkByName is wikilink without regard to titles.
func (s *renderState) wikilinkByName(target string) (destination, class string, ok bool) {
	if name, heading := s.find(target); name != "" {
		return URL(name) + anchor(heading), "wikilink", true
	}
	if file, part := fileTarget(s.links, s.exists, target); file != "" {
		if len(part) > 1 {
			return URL(file) + "#" + url.PathEscape(part[1:]), "wikilink", true
		}
		return URL(file), "wikilink", true
	}
	name, heading := splitTarget(target)
	if name == "" {
		return s.here(anchor(heading)), "wikilink", anchor(heading) != ""
	}
	name, ok = s.links.Resolve(name, true)
	return URL(name) + anchor(heading), "wikilink missing", ok
}

// find returns the page that the target of a wikilink means, and the heading behind it. The
// name is empty if there is no such page.
func (s *renderState) find(target string) (name, heading string) {
	for name, heading := range readings(target) {
		s.budget.spend(costNode)
		if name, ok := s.links.Resolve(name, true); ok && s.exists(name) {
			return name, heading
		}
	}
	return "", ""
}

// readings yields the ways to split the target of a wikilink into a name and a heading.
// Names may contain "#", so the longest name comes first.
func readings(target string) iter.Seq2[string, string] {
	return func(yield func(name, heading string) bool) {
		for at := len(target); at > 0; at = strings.LastIndexByte(target[:at], '#') {
			if !yield(strings.TrimSpace(target[:at]), target[at:]) {
				return
			}
		}
	}
}

// splitTarget splits the target of a wikilink to a missing page: the first "#" before a
// word begins a heading.
func splitTarget(target string) (name, heading string) {
	name, words, _ := strings.Cut(target, "#")
	if name = strings.TrimSpace(name); name != "" && strings.TrimSpace(words) == "" {
		return strings.TrimSpace(target), ""
	}
	return name, "#" + words
}

// anchor returns the fragment of the last heading in a path such as "#Part#Chapter", or
// "".
func anchor(headings string) string {
	if id := anchorID(headings); id != "" {
		return "#" + url.PathEscape(id)
	}
	return ""
}

// anchorID returns the id to which [anchor] leads. That of a block is "^" and its name.
func anchorID(headings string) string {
	heading := strings.TrimSpace(headings[strings.LastIndexByte(headings, '#')+1:])
	if strings.HasPrefix(heading, "^") {
		return heading
	}
	return slug(heading)
}
