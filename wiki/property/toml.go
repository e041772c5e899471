package property

import (
	"bytes"
	"fmt"
	"strings"
	"time"

	"github.com/BurntSushi/toml"

	"github.com/erwik/erwik/internal/lib/frontmatter"
	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

var (
	// tomlTable matches the line that begins a table, and captures its name. All that follows lies in tables.
	tomlTable = lazyregexp.New(`(?m)^[ \t]*\[+([\w."' -]+)\]+[ \t]*(?:#.*)?\r?$`)
	// bareTOML matches the values that forms write without quotes.
	bareTOML = lazyregexp.New(`^(?:true|false|\d{4}-\d\d-\d\d|-?[1-9]\d{0,14}|0)$`)
)

// Limits of TOML, whose decoder needs time and memory that grow with the square of the depth.
const (
	maxTOMLNesting = 32  // braces, brackets and dots that may open a level, in one property
	maxTOMLJoined  = 100 // lines within long values that look like properties, in one page
)

// topLevel returns the data of TOML before its first table. A line within a long text or a list begins none.
func topLevel(data []byte) []byte {
	for _, table := range tomlTable.FindAllIndex(data, maxTOMLJoined) {
		endsList := bytes.HasPrefix(bytes.TrimSpace(data[table[1]:]), []byte("]"))
		if !endsList && !isInLongText(data[:table[0]]) {
			return data[:table[0]]
		}
	}
	return data
}

// isInLongText reports whether TOML ends within three quotes.
func isInLongText(before []byte) bool {
	return bytes.Count(before, []byte(`"""`))%2 == 1 || bytes.Count(before, []byte("'''"))%2 == 1
}

// IsInTOMLText reports whether TOML ends within quotes. Elsewhere, two brackets are a table or a list, and no link.
func IsInTOMLText(before []byte) bool {
	line := before[bytes.LastIndexByte(before, '\n')+1:]
	return bytes.Count(line, []byte(`"`))%2 == 1 || bytes.Count(line, []byte("'"))%2 == 1 || isInLongText(before)
}

// readTOML reads the properties one by one. The tables behind them become one nested property.
func readTOML(parts frontmatter.Parts) (f FrontMatter) {
	data := topLevel(parts.Data)
	spans, left, joins := spansOf(parts, data), maxValues, maxTOMLJoined
	for i := 0; i < len(spans) && left > 0; i++ {
		s := spans[i]
		p, ok := readOneTOML(data, s)
		for last := i + 1; !ok && last < len(spans) && joins > 0 && opensLines(data[s.value:]); last++ {
			joins--
			s.end = spans[last].end
			if p, ok = readOneTOML(data, s); ok {
				i = last
			}
		}
		var strays []Property
		if !ok {
			s, strays = withoutStrays(data, spans[i])
			p, ok = readOneTOML(data, s)
		}
		if !ok {
			p = asTyped(data, s)
		}
		p.Values = p.Values[:min(len(p.Values), left)]
		left -= len(p.Values)
		f.All = append(f.All, p)
		f.All = append(f.All, strays...)
	}
	f.IsCut = left <= 0
	if tables := parts.Data[len(data):]; len(tables) > 0 {
		header := tomlTable.FindSubmatch(tables)
		rest := strings.TrimSpace(string(tables[len(header[0]):]))
		f.All = append(f.All, Property{Name: "[" + string(header[1]) + "]", Values: []string{rest}, IsNested: true})
	}
	return f
}

// opensLines reports whether a value may go on in further lines.
func opensLines(value []byte) bool {
	value = bytes.TrimLeft(value, " \t")
	return bytes.IndexAny(value, "[{") == 0 || bytes.HasPrefix(value, []byte(`"""`)) || bytes.HasPrefix(value, []byte("'''"))
}

func readOneTOML(data []byte, s span) (p Property, ok bool) {
	p = Property{Name: strings.Trim(string(data[s.start:s.value-1]), " \t\"'"), source: s}
	written := strings.TrimSpace(string(data[s.value:s.end]))
	if isDeep(written) {
		p.Values, p.IsNested = []string{written}, true
		return p, true
	}
	var decoded struct{ Value any }
	if _, err := toml.Decode("Value = "+written, &decoded); err != nil {
		return p, false
	}
	switch value := decoded.Value.(type) {
	case string:
		p.Values = []string{value}
	case []any:
		p.IsList = true
		for _, item := range value {
			switch item := item.(type) {
			case []any, map[string]any:
				p.Values, p.IsNested = []string{written}, true
				return p, true
			case time.Time:
				p.Values = append(p.Values, strings.TrimSuffix(item.Format(time.DateTime), " 00:00:00"))
			default:
				p.Values = append(p.Values, fmt.Sprint(item))
			}
		}
	case map[string]any, []map[string]any:
		p.Values, p.IsNested = []string{written}, true
	default: // a number, a date or a truth value, in its author's spelling
		written, _, _ = strings.Cut(written, "#")
		p.Values = []string{strings.TrimSpace(written)}
	}
	return p, true
}

// isDeep reports whether a value may nest too deeply to be decoded.
func isDeep(value string) bool {
	if !strings.HasPrefix(value, "[") && !strings.HasPrefix(value, "{") && !strings.Contains(value, "\n") {
		return false
	}
	levels := strings.Count(value, "[") + strings.Count(value, "{")
	if strings.Contains(value, "=") {
		levels += strings.Count(value, ".")
	}
	return levels > maxTOMLNesting
}
