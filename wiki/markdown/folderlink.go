package markdown

import (
	"bytes"
	"strconv"
	"strings"

	"github.com/yuin/goldmark/ast"
)

// A text names a folder in a link that finds no page and no file, and in the line "in:" of a pages block.

// Folder returns the folder that a link means if it has found nothing else, or "".
func (r Reference) Folder(links Links) string {
	if r.Embed {
		return ""
	}
	if !r.Wiki {
		return links.Folder(r.Target, false)
	}
	for name := range readings(r.Target) {
		if folder := links.Folder(name, true); folder != "" {
			return folder
		}
	}
	return ""
}

func (s *renderState) folder(r Reference) string {
	if s.outline != nil {
		return ""
	}
	folder, known := s.folders[r]
	if !known {
		s.budget.spend(costLookup)
		folder = r.Folder(s.links)
		if s.folders == nil {
			s.folders = map[Reference]string{}
		}
		s.folders[r] = folder
	}
	return folder
}

// TableSource is the value of "in:" in a pages block.
type TableSource struct {
	// Written is the value as it stands in the text, also with quotes.
	Written string
	Start   int
}

// noteTable records the source of a pages block. It stands behind its key, or as the only item of a list below it.
// It also records the links in the block's conditions, so that a rename rewrites them like those in the rows.
func (s *renderState) noteTable(n *ast.FencedCodeBlock, source []byte) {
	if s.outline == nil || string(n.Language(source)) != pagesLanguage {
		return
	}
	key, hasSource := "", false
	for _, segment := range n.Lines().Sliced(0, n.Lines().Len()) {
		line := bytes.TrimSpace(source[segment.Start:segment.Stop])
		value, isItem := bytes.CutPrefix(line, []byte("- "))
		if len(line) == 0 || line[0] == '#' {
			continue
		}
		if !isItem {
			if name, rest, hasKey := bytes.Cut(line, []byte(":")); hasKey && !bytes.ContainsAny(name, "=<>") {
				key, value = strings.ToLower(string(bytes.TrimSpace(name))), rest
			}
		}
		value = bytes.TrimSpace(value)
		start := s.offset + cap(source) - cap(value)
		switch {
		case key == "in" && len(value) > 0 && !hasSource:
			s.outline.Tables, hasSource = append(s.outline.Tables, TableSource{Written: string(value), Start: start}), true
		case key == "where":
			s.noteConditions(value, start)
		}
	}
}

// noteConditions records the wikilinks in a line of conditions, which begins at start in the text.
func (s *renderState) noteConditions(line []byte, start int) {
	for _, at := range propertyLink.FindAllSubmatchIndex(line, maxValues) {
		if isWikilink := at[2] >= 0; isWikilink {
			s.budget.spend(costLink)
			s.outline.Links = append(s.outline.Links, wikiReference(string(line[at[2]:at[3]]), start+at[2]))
		}
	}
}

// Unquote returns a value of a pages block without the space and the quotes around it.
func Unquote(text string) string {
	text = strings.TrimSpace(text)
	if text == "" || QuotedLength(text) != len(text) {
		return text
	}
	if unquoted, err := strconv.Unquote(text); err == nil && text[0] == '"' {
		return unquoted
	}
	return text[1 : len(text)-1]
}

// QuotedLength returns the length of the quoted text with which text begins, or 0.
func QuotedLength(text string) int {
	if text == "" || text[0] != '"' && text[0] != '\'' {
		return 0
	}
	for i := 1; i < len(text); i++ {
		switch {
		case text[i] == text[0]:
			return i + 1
		case text[i] == '\\' && text[0] == '"':
			i++
		}
	}
	return 0
}
