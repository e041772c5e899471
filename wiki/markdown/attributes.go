package markdown

import (
	"strings"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// attributeParser reads the attribute lists of MkDocs, kramdown and Pandoc: {: .class #id key="value" }.
// It applies anchors and the sizes of images; the rest is for a theme that is not here. goldmark's own
// attributes cover only headings.
type attributeParser struct{}

const attribute = `[.#][\pL_+][\pL\pN_.:+-]*|[A-Za-z][\w-]*=(?:"[^"]*"|'[^']*'|[^\s{}"',]+)|data-[\w-]+|download`

var (
	attributeList = lazyregexp.New(`^\{(:?) *((?:` + attribute + `)(?: +(?:` + attribute + `))*) *\}`)
	oneAttribute  = lazyregexp.New(attribute)
)

// maxAttributeList is in bytes.
const maxAttributeList = 300

func (attributeParser) Trigger() []byte { return []byte("{") }

func (attributeParser) Parse(parent ast.Node, block text.Reader, pc parser.Context) ast.Node {
	stateOf(pc).budget.spend(costNode)
	line, at := block.PeekLine()
	found := attributeList.FindSubmatch(line[:min(len(line), maxAttributeList)])
	if found == nil {
		return nil
	}
	stateOf(pc).budget.spend(costTag * len(found[0]))
	// Braces are common in prose, so {a=1} is a list only behind a link or an image.
	explicit := len(found[1]) > 0 || found[2][0] == '.' || found[2][0] == '#'
	before, owner := parent.LastChild(), ast.Node(nil)
	words, afterWords := before.(*ast.Text)
	endsBlock := util.IsBlank(block.Source()[at.Start+len(found[0]) : at.Start+max(rest(parent, at), len(found[0]))])
	switch {
	case before != nil && (before.Kind() == ast.KindLink || before.Kind() == ast.KindImage):
		owner = before
	case !explicit:
		return nil
	case endsBlock && (parent.Kind() == ast.KindHeading || len(found[1]) > 0 || afterWords && words.SoftLineBreak()):
		owner = parent
	case before == nil || afterWords && !iconEnd.Match(words.Segment.Value(block.Source())[max(0, words.Segment.Len()-80):]):
		return nil
	}
	if owner != nil {
		applyAttributes(owner, string(found[2]))
	}
	if afterWords && owner == parent {
		words.Segment = words.Segment.TrimRightSpace(block.Source())
		words.SetSoftLineBreak(false)
	}
	block.Advance(len(found[0]))
	return ast.NewString(nil)
}

// iconEnd matches text that ends in the short code of an icon, such as :material-check:.
var iconEnd = lazyregexp.New(`:[a-z][\w-]+:$`)

func applyAttributes(n ast.Node, list string) {
	for _, a := range oneAttribute.FindAllString(list, -1) {
		key, value, _ := strings.Cut(a, "=")
		if value = strings.Trim(value, `"'`); key[0] == '#' {
			key, value = "id", key[1:]
		}
		switch {
		case key == "id":
			n.SetAttributeString(key, []byte(slug(value))) // as links spell their fragments
		case n.Kind() == ast.KindImage && (key == "width" || key == "height" || key == "align"):
			n.SetAttributeString(key, []byte(value))
		}
	}
}
