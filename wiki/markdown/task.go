package markdown

import (
	"fmt"
	"strconv"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	extast "github.com/yuin/goldmark/extension/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/renderer"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"
)

// tasks adds task items whose boxes name their place in the text, and their due dates.
type tasks struct{}

func (tasks) Extend(m goldmark.Markdown) {
	m.Parser().AddOptions(parser.WithInlineParsers(util.Prioritized(taskParser{extension.NewTaskCheckBoxParser()}, 0)))
	m.Parser().AddOptions(parser.WithASTTransformers(util.Prioritized(dueTransformer{}, 350)))
	m.Renderer().AddOptions(renderer.WithNodeRenderers(util.Prioritized(tasks{}, 500)))
}

type taskParser struct{ parser.InlineParser }

func (p taskParser) Parse(parent ast.Node, block text.Reader, pc parser.Context) ast.Node {
	_, segment := block.PeekLine()
	n := p.InlineParser.Parse(parent, block, pc)
	if n != nil {
		n.SetAttributeString("task", stateOf(pc).offset+segment.Start)
	}
	return n
}

// RegisterFuncs implements renderer.NodeRenderer.
func (t tasks) RegisterFuncs(r renderer.NodeRendererFuncRegisterer) {
	r.Register(extast.KindTaskCheckBox, t.render)
	r.Register(kindDueDate, renderDueDate)
}

func (tasks) render(w util.BufWriter, _ []byte, n ast.Node, entering bool) (ast.WalkStatus, error) {
	if !entering {
		return ast.WalkContinue, nil
	}
	checked := ""
	if n.(*extast.TaskCheckBox).IsChecked {
		checked = `checked="" `
	}
	at, _ := n.AttributeString("task")
	_, err := fmt.Fprintf(w, `<input aria-label="Done" %sdisabled="" type="checkbox" value="%s"> `, checked, strconv.Itoa(at.(int)))
	return ast.WalkContinue, err
}

// Tick returns a text with the task item at an offset done or not. It reports false if
// there is none.
func Tick(source []byte, at int, done bool) ([]byte, bool) {
	if at < 0 || at+3 > len(source) || source[at] != '[' || source[at+2] != ']' {
		return nil, false
	}
	box := byte(' ')
	if done {
		box = 'x'
	}
	ticked := append([]byte(nil), source...)
	ticked[at+1] = box
	return ticked, true
}
