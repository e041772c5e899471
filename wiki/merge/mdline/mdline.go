// Package mdline scans single lines of Markdown for the marks of headings, lists, code and tables. The merge by blocks
// and the check of its result both read lines through it, so that they agree on what a cell or a block of code is.
//
// It is less exact than the renderer, whose syntax tree cannot give back every byte. A parameter named bare is a line
// without its line break, its outer spaces and its marks of quotation.
package mdline

import "strings"

// MaxCells is how many cells of a row [Cells] tells apart.
const MaxCells = 100

const digits = "0123456789"

func endsMark(rest string) bool { return rest == "" || rest[0] == ' ' || rest[0] == '\t' }

// HeadingLevel returns the level of a heading that begins with #, or 0.
func HeadingLevel(bare string) int {
	rest := strings.TrimLeft(bare, "#")
	if level := len(bare) - len(rest); level <= 6 && endsMark(rest) {
		return level
	}
	return 0
}

// CutItemMark returns a line without the bullet or number of a list item, and without the box of a task.
func CutItemMark(bare string) (content string, isItem bool) {
	rest, marks := strings.TrimLeft(bare, digits), ".)"
	if rest == bare {
		marks = "-*+"
	}
	if rest == "" || !strings.Contains(marks, rest[:1]) || !endsMark(rest[1:]) {
		return bare, false
	}
	content = strings.TrimLeft(rest[1:], " \t")
	if len(content) >= 3 && content[0] == '[' && content[2] == ']' && endsMark(content[3:]) {
		content = strings.TrimLeft(content[3:], " \t")
	}
	return content, true
}

// ItemNumber returns the digits with which an item of a numbered list begins. It returns "" for any other line.
func ItemNumber(bare string) string {
	if _, isItem := CutItemMark(bare); !isItem {
		return ""
	}
	return strings.TrimSuffix(bare, strings.TrimLeft(bare, digits))
}

// OpeningFence returns the marks with which a line opens code or a formula, also behind the mark of an item, or "".
func OpeningFence(bare string) string {
	bare, _ = CutItemMark(bare)
	if bare == "$$" {
		return bare
	}
	if !strings.HasPrefix(bare, "```") && !strings.HasPrefix(bare, "~~~") {
		return ""
	}
	info := strings.TrimLeft(bare, bare[:1])
	if strings.Contains(info, "`") { // code within a line
		return ""
	}
	return bare[:len(bare)-len(info)]
}

// ClosesFence reports whether a line ends what fence, a result of [OpeningFence], has opened.
func ClosesFence(bare, fence string) bool {
	if fence == "$$" {
		return strings.HasSuffix(bare, fence)
	}
	return strings.HasPrefix(bare, fence) && strings.Trim(bare, fence[:1]) == ""
}

// IsDelimiterRow reports whether a line makes the one above it the head of a table.
func IsDelimiterRow(bare string) bool {
	return strings.Trim(bare, "|-: \t") == "" && strings.Contains(bare, "|") && strings.Contains(bare, "-")
}

// Cells cuts a row at its bars, except at escaped ones and those within a wikilink. What stands before the first bar
// and behind the last counts too, so joining the cells with bars gives the row again.
func Cells(row string) (cells []string) {
	start := 0
	inLink := false
	for i := 0; i < len(row) && len(cells) <= MaxCells; i++ {
		switch {
		case row[i] == '\\':
			i++
		case strings.HasPrefix(row[i:], "[["), strings.HasPrefix(row[i:], "]]"):
			inLink = row[i] == '['
		case row[i] == '|' && !inLink:
			cells = append(cells, row[start:i])
			start = i + 1
		}
	}
	return append(cells, row[start:])
}
