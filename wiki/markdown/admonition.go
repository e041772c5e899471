package markdown

import (
	"bytes"
	"slices"
	"strings"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// admonitionParser reads the boxes of other dialects as callouts.
type admonitionParser struct{}

// admonition is rendered as the quotation of a callout.
type admonition struct {
	ast.Blockquote
	end []byte // the line that closes it; nil: its content is indented
	// hasOptions means that the next line may be one of [admonitionOption].
	hasOptions bool
}

// knownTypes are the types that make a box even before a title without quotes. "!!! Do not touch"
// is prose.
const knownTypes = `(?i:note|abstract|summary|info|todo|tip|hint|important|success|question|warning|caution|attention|failure|danger|error|bug|example|quote)`

// admonitionStarts match a first line. Their groups are the marker, the type and the title.
var admonitionStarts = []*lazyregexp.Regexp{
	lazyregexp.New(`^(!!!|\?\?\?\+?) ?([\w-]{1,40})(?: inline(?: end)?)?(?: +"(.*)")?$`), // MkDocs
	lazyregexp.New(`^(!!!|\?\?\?\+?) ?(` + knownTypes + `) +(.+)$`),
	lazyregexp.New(`^(===[!+]{0,2}|!!!|\?\?\?\+?) ()"(.+)"$`),                   // tabs of MkDocs stand one below the other
	lazyregexp.New(`^(:{3,10}) ?([A-Za-z][\w-]{0,39})\[(.*)\](?:\{[^{}]*\})?$`), // Docusaurus
	lazyregexp.New(`^(:{3,10}) ?(` + knownTypes + `|details)(?: +(.+))?$`),
	lazyregexp.New(`^(#\+BEGIN_)(` + knownTypes + `|PINNED)()$`), // Logseq
	lazyregexp.New("^(`{3,10}|~{3,10}) ?ad-([\\w-]{1,40})()$"),   // the Admonition plugin of Obsidian
}

// admonitionOption matches a line at the top of a fenced box.
var admonitionOption = lazyregexp.New(`^[ \t]*(title|collapse|icon|color):[ \t]*(.*?)\s*$`)

// maxAdmonitionStart is the longest first line, in bytes.
const maxAdmonitionStart = 500

func (admonitionParser) Trigger() []byte { return []byte("!?=:#`~") }

func (admonitionParser) Open(_ ast.Node, reader text.Reader, pc parser.Context) (ast.Node, parser.State) {
	line, at := reader.PeekLine()
	begin := max(pc.BlockOffset(), 0)
	line = util.TrimRightSpace(line[begin:])
	if len(line) < 4 || len(line) > maxAdmonitionStart || line[0] == '#' && line[1] != '+' || line[0] != '#' && line[1] != line[0] {
		return nil, parser.NoChildren
	}
	isFenced := line[0] == '`' || line[0] == '~'
	if isFenced && !bytes.Contains(line, []byte("ad-")) {
		return nil, parser.NoChildren
	}
	stateOf(pc).budget.spend(5*costNode + costTag*len(line))
	if len(pc.OpenedBlocks()) > maxNesting {
		panic(abort{errTooComplex})
	}
	for _, start := range admonitionStarts {
		found := start.FindSubmatchIndex(line)
		if found == nil {
			continue
		}
		marker, kind := string(line[:found[3]]), string(line[found[4]:found[5]])
		box, fold := &admonition{hasOptions: isFenced}, ""
		switch {
		case marker == "???+":
			fold = "+"
		case marker == "???", kind == "details":
			fold = "-"
		}
		switch marker[0] {
		case ':', '`', '~':
			box.end = []byte(marker)
		case '#':
			box.end = []byte("#+END_" + kind)
		}
		offset := at.Start + begin - at.Padding
		box.AppendChild(box, newCalloutTitle(strings.ToLower(kind), fold, text.NewSegment(offset+found[6], offset+found[7])))
		reader.AdvanceToEOL()
		return box, parser.HasChildren
	}
	return nil, parser.NoChildren
}

func (admonitionParser) Continue(node ast.Node, reader text.Reader, pc parser.Context) parser.State {
	box := node.(*admonition)
	line, at := reader.PeekLine()
	box.hasOptions = box.hasOptions && box.readOption(line, at)
	switch {
	case box.hasOptions:
		reader.AdvanceToEOL()
	case box.end != nil:
		if bytes.Equal(bytes.TrimSpace(line), box.end) && !box.innerTakesEnd(pc) {
			stateOf(pc).blocks.noteBox(box, at.Start)
			reader.AdvanceToEOL()
			return parser.Close
		}
	case !util.IsBlank(line):
		content, padding := util.IndentPosition(line, reader.LineOffset(), 4)
		if content < 0 {
			return parser.Close
		}
		reader.AdvanceAndSetPadding(content, padding)
	}
	return parser.Continue | parser.HasChildren
}

// readOption reports whether a line is an option of the box, and applies it.
func (box *admonition) readOption(line []byte, at text.Segment) bool {
	if len(line) > maxAdmonitionStart {
		return false
	}
	found := admonitionOption.FindSubmatchIndex(line)
	if found == nil {
		return false
	}
	title := box.FirstChild().(*calloutTitle)
	name, value := string(line[found[2]:found[3]]), string(line[found[4]:found[5]])
	switch {
	case name == "title" && value != "":
		offset := at.Start - at.Padding
		title.words = ""
		title.Lines().Clear()
		title.Lines().Append(text.NewSegment(offset+found[4], offset+found[5]))
	case name == "collapse" && value == "open":
		title.fold = "+"
	case name == "collapse" && value != "none":
		title.fold = "-"
	}
	return true
}

// innerTakesEnd reports whether the box's closing line belongs to code or to another box inside it.
func (box *admonition) innerTakesEnd(pc parser.Context) bool {
	for _, open := range slices.Backward(pc.OpenedBlocks()) {
		inner, isBox := open.Node.(*admonition)
		if inner == box {
			break
		}
		if isBox && bytes.Equal(inner.end, box.end) || open.Node.Kind() == ast.KindFencedCodeBlock {
			return true
		}
	}
	return false
}

func (admonitionParser) Close(ast.Node, text.Reader, parser.Context) {}
func (admonitionParser) CanInterruptParagraph() bool                 { return true }
func (admonitionParser) CanAcceptIndentedLine() bool                 { return false }
