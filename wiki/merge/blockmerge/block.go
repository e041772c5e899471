package blockmerge

// side names one of the three texts of a merge.
type side uint8

const (
	sideA side = iota
	sideB
	base
)

func (s side) other() side { return 1 - s }

func bothSides() [2]side { return [2]side{sideA, sideB} }

type kind uint8

const (
	plain kind = iota // a line of a paragraph, or of code
	heading
	item
	tableHead // the first row with the line below it
	row
	// The blocks of these kinds hold others, which get a merge of their own.
	fenced
	quotation
	frontMatter
)

// block is a line that is not blank, or several that belong together. Each text begins and ends with an empty block.
// The first is the ancestor of all others, and its own parent.
type block struct {
	text      string // whole lines
	gap       string // the blank lines before it
	content   string // text without the marks of quotations, lists and tasks, or the first fence
	kind      kind
	side      side
	level     int // up to boldLevel for headings, otherwise textLevel plus the indent
	rowNumber int // of a row: which of its table it is, from 1

	list   *numberedList // of a numbered item, or nil; see setNumbersAside
	number int           // that its text has given it

	at, end int // its index, and that behind its last descendant
	depth   int
	parent  *block // the heading, item, label or table head that it is below
	elder   *block // the sibling before it, or nil
	intro   *block // of an item: the sibling before its list, or nil
	path    pathID

	node     *node
	hunks    [2]*hunk // with which side it differs, if it does not stay
	words    []word   // see vocabulary.of
	score    int      // how like its block of the base it is, up to 100
	stays    bool     // the base has it, and it has not moved
	hasRival bool     // another match is about as likely
	reflowed bool     // words have crossed one of its line breaks
	isFused  bool     // it stands for several such lines
}

// node is one block through the three texts, with what the merge has decided about it.
type node struct {
	in     [3]*block // nil where a text lacks it
	holder *block    // the one of those whose place counts; nil if it is removed
	// texts is its text in favor of each side, if both have changed it.
	texts *[3]string
	// contested says that its presence and place are those of the favored side.
	contested bool
}

// contestWithText also gives up the merge of its texts.
func (n *node) contestWithText() { n.contested, n.texts = true, nil }

// detach makes b a block that no other text has.
func (b *block) detach() {
	if b.node != nil {
		b.node.in[b.side] = nil
	}
	b.node, b.stays = &node{}, false
	b.node.in[b.side] = b
}

// link says that b is the same block as one of another text.
func (b *block) link(to *block, score int) {
	b.node, b.score = to.node, score
	b.node.in[b.side] = b
}

func (b *block) in(s side) *block { return b.node.in[s] }

func (b *block) isNew() bool { return b.in(base) == nil }

func (b *block) isChanged() bool { return !b.isNew() && b.text != b.in(base).text }

func (b *block) isMoved() bool { return b.side != base && !b.isNew() && !b.stays }

// isUntouched accepts nil, which stands for a removed block.
func (b *block) isUntouched() bool { return b != nil && b.stays && !b.isChanged() }

// hasLeft reports whether a side has moved b to another parent or list.
func (b *block) hasLeft() bool { return b.isMoved() && !inSameList(b, b.in(base)) }

func (b *block) isContainer() bool { return b.kind >= fenced }

// isEntry reports whether b is an item or a row, which means the same at any place of its list or table.
func (b *block) isEntry() bool { return b.kind == item || b.kind == row }

func inSameList(x, y *block) bool { return isSame(x.parent, y.parent) && isSame(x.intro, y.intro) }

// isSame reports whether two blocks of different texts are one, or read alike with all their ancestors.
func isSame(x, y *block) bool {
	if x == nil || y == nil {
		return x == y
	}
	return x.node == y.node || x.path == y.path && (x.isNew() || y.isNew())
}
