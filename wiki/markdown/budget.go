package markdown

import (
	"context"
	"errors"
)

// A render may spend budgetSteps and write maxOutput bytes. Steps count the
// nodes, the lines and the repeated scans of a text, never time, so every node
// of the mesh shows the same page. A text over the budget is shown as plain text.
const (
	budgetSteps = 200_000_000
	maxOutput   = 3 << 20
	// costNode is the cost of a node of the syntax tree, mostly its memory.
	costNode = 1000
	// costStep is the cost of a step from one node to the next in a search.
	costStep = 10
	// costLine is the cost of reading a line. Each open block reads it.
	costLine = 60
	// costLink is the cost of a link, with its address and its HTML.
	costLink = 3 * costNode
	// costLookup is the cost of the question whether a page exists.
	costLookup = 4000
	// costEmbed is the cost of reading another page.
	costEmbed = 300_000
	// costAddress is the cost of a byte of an address, which a definition may give
	// to many links.
	costAddress = 50
	// costTag is the cost of a character of a tag within a paragraph.
	costTag = 200
	// costTokens is the cost of a reader of raw HTML, mostly its buffer.
	costTokens = 20 * costNode
	// largeText is the length of a text whose memory is freed at once.
	largeText = 256 << 10
	// checkSteps is how many steps pass between two checks of the context.
	checkSteps = 1_000_000
)

// errTooComplex means that a text exceeds the budget.
var errTooComplex = errors.New("markdown: the text is too complex to format")

// abort is the panic value by which a parser or writer below goldmark ends a
// render; [Renderer.format] recovers it.
type abort struct{ err error }

// budget counts the work of one render.
type budget struct {
	ctx  context.Context
	left int // steps
	next int // value of left at which ctx is checked
}

func newBudget(ctx context.Context) budget {
	return budget{ctx: ctx, left: budgetSteps, next: budgetSteps}
}

// spend aborts the render if the budget is used up or the client has left.
func (b *budget) spend(steps int) {
	b.left -= steps
	if b.left < 0 {
		panic(abort{errTooComplex})
	}
	if b.left <= b.next {
		b.next = b.left - checkSteps
		if err := b.ctx.Err(); err != nil {
			panic(abort{err})
		}
	}
}

// spendEach is spend for a product of two sizes, which may not fit into an int of 32 bits.
func (b *budget) spendEach(count, cost int64) {
	b.spend(int(min(count*cost, budgetSteps+1)))
}

// boundedOutput is a buffer that aborts the render when it is full.
type boundedOutput struct {
	bytes []byte
}

// Write implements io.Writer.
func (o *boundedOutput) Write(p []byte) (int, error) {
	if len(o.bytes)+len(p) > maxOutput {
		panic(abort{errTooComplex})
	}
	o.bytes = append(o.bytes, p...)
	return len(p), nil
}
