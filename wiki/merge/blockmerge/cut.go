package blockmerge

import (
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/lib/frontmatter"
	"github.com/erwik/erwik/wiki/merge/mdline"
)

const (
	// boldLevel is the level of a bold line by itself, which people use as a heading.
	boldLevel = 7
	// textLevel is that of a block that is neither a heading nor indented.
	textLevel = 8
)

// cut returns the blocks of a text that is empty or ends with a line break. It returns nil for more than maxBlocks.
func (x syntax) cut(text string) []*block {
	blocks := []*block{{kind: heading}}
	if front := x.frontMatterOf(text); front != "" {
		blocks = append(blocks, &block{text: front, content: front, kind: frontMatter, level: textLevel})
		text = text[len(front):]
	}
	for len(blocks) <= maxBlocks+1 {
		b := &block{gap: text[:x.lengthWhile(text, isEmpty)]}
		text = text[len(b.gap):]
		if text == "" {
			b.kind, b.level = heading, 1
			return nest(append(blocks, b))
		}
		x.read(b, text, blocks[len(blocks)-1])
		blocks = append(blocks, b)
		text = text[len(b.text):]
	}
	return nil
}

func (x syntax) frontMatterOf(text string) string {
	if x != (syntax{}) || !strings.HasPrefix(text, "---") && !strings.HasPrefix(text, "+++") {
		return ""
	}
	return text[:frontmatter.FrozenLength([]byte(text))]
}

// read fills in the block with which a text begins.
func (x syntax) read(b *block, text string, previous *block) {
	line := firstLine(text)
	bare, indent := x.bare(line)
	content, isItem := mdline.CutItemMark(bare)
	b.text, b.content, b.level = line, content, textLevel+indent
	if isItem {
		b.kind = item
	}
	if x.isCode {
		if indent == 0 && isSection(bare) {
			b.kind, b.level = heading, 1
		}
		return
	}

	nextLine := firstLine(text[len(line):])
	next, _ := x.bare(nextLine)
	isInTable := b.gap == "" && (previous.kind == row || previous.kind == tableHead)
	switch fence := mdline.OpeningFence(bare); {
	case fence != "":
		end := len(line) + x.lengthWhile(text[len(line):], func(bare string) bool { return !mdline.ClosesFence(bare, fence) })
		b.kind, b.text, b.content = fenced, text[:end+len(firstLine(text[end:]))], text[len(line):end]
	case isItem:
	case isQuoted(bare):
		b.kind, b.text = quotation, text[:x.lengthWhile(text, isQuoted)]
		b.content = b.text
	case indent < 4 && mdline.HeadingLevel(bare) > 0:
		b.kind, b.level = heading, mdline.HeadingLevel(bare)
	case isInTable && strings.Contains(bare, "|"):
		b.kind, b.level = row, previous.level
	case strings.Contains(bare, "|") && mdline.IsDelimiterRow(next):
		b.kind, b.text = tableHead, text[:len(line)+len(nextLine)]
	case bare[0] == '|':
		b.kind = row
	case indent == 0 && underlineLevel(next) > 0 && (b.gap != "" || previous.kind == heading):
		b.kind, b.level, b.text = heading, underlineLevel(next), text[:len(line)+len(nextLine)]
	case indent == 0 && isBold(bare) && (b.gap != "" || previous.kind != plain):
		b.kind, b.level = heading, boldLevel
	}
	if b.kind == row {
		b.dropRowNumber(previous)
	}
}

// dropRowNumber takes off a first cell that only counts the rows, and so does not tell which row this is.
func (b *block) dropRowNumber(previous *block) {
	b.rowNumber = previous.rowNumber + 1
	first, rest, _ := strings.Cut(strings.TrimPrefix(b.content, "|"), "|")
	if number, err := strconv.Atoi(strings.Trim(first, " .")); err == nil && number == b.rowNumber {
		b.content = "|" + rest
	}
}

// nest numbers blocks, and gives them their parents and siblings.
func nest(blocks []*block) []*block {
	root := blocks[0]
	root.parent, root.end = root, len(blocks)
	for i := 1; i < len(blocks); i++ {
		b := blocks[i]
		b.at, b.end, b.elder, b.intro = i, i+1, nil, nil
		for b.parent = blocks[i-1]; !b.parent.mayHold(b); b.parent = b.parent.parent {
			b.parent.end = i
			b.elder = b.parent
		}
		b.depth = b.parent.depth + 1
		if b.kind == item && b.elder != nil {
			b.intro = b.elder
			if b.elder.kind == item {
				b.intro = b.elder.intro
			}
		}
	}
	return blocks
}

// mayHold reports whether b is the parent of a later block that none of its descendants holds.
func (b *block) mayHold(child *block) bool {
	switch {
	case b.isContainer(), b.kind == row:
		return false
	case b.kind == tableHead:
		return child.kind == row && child.gap == ""
	case b.kind == plain && child.kind == item && b.level == child.level:
		return isLabel(b.content)
	case b.kind == item:
		return b.level+1 < child.level // one stray space makes no sublist
	}
	return b.level < child.level
}

func withLineEnd(text string) string {
	if text == "" || strings.HasSuffix(text, "\n") {
		return text
	}
	return text + "\n"
}
