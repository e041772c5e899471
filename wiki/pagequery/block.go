package pagequery

import (
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/calendar"
	"github.com/erwik/erwik/wiki/markdown"
)

// ParseBlock reads the text of a pages block. The error is a refusal for the user.
//
// A block looks like YAML, but is read by rules of its own: YAML would refuse much of what people write in it, such as
// [owner = @ann, see = [[Plan]]].
func ParseBlock(text string) (f Filter, err error) {
	if len(text) > maxBlockBytes {
		return f, api.Refuse(badRequest, code, "shorten it", "the block has more than %d bytes", maxBlockBytes)
	}
	settings, err := settingsOf(text)
	if err != nil {
		return f, err
	}
	seen := map[string]bool{}
	for _, s := range settings {
		if seen[s.key] && s.key != "where" && s.key != "show" {
			return f, api.Refuse(badRequest, code, "keep one of the lines", "%.100q stands twice", s.key)
		}
		seen[s.key] = true
		if err := f.apply(s); err != nil {
			return f, err
		}
	}
	return f, nil
}

// setting is a key of a block, with what stands behind it and the items of a list below it.
type setting struct {
	key, value string
	items      []string
}

func settingsOf(text string) (all []setting, err error) {
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		if len(all) > 0 {
			last := &all[len(all)-1]
			if item, isItem := strings.CutPrefix(line, "- "); isItem {
				last.items = append(last.items, strings.TrimSpace(item))
				continue
			}
			if strings.HasPrefix(last.value, "[") && strings.Count(last.value, "[") > strings.Count(last.value, "]") && !strings.Contains(line, ": ") {
				last.value += " " + line
				continue
			}
		}
		key, value, _ := strings.Cut(line, ":")
		key = strings.ToLower(strings.TrimSpace(key))
		switch key {
		case "in", "where", "show", "sort", "limit":
			all = append(all, setting{key: key, value: strings.TrimSpace(value)})
		default:
			return nil, api.Refuse(badRequest, code, "begin each line with in:, where:, show:, sort: or limit:", "the line %.100q is not understood", line)
		}
	}
	return all, nil
}

func (f *Filter) apply(s setting) error {
	if s.key == "in" && len(s.items) == 0 { // the name of a folder may have commas and brackets
		f.In = markdown.Unquote(s.value)
		return nil
	}
	items, err := s.all()
	if err != nil {
		return err
	}
	switch {
	case s.key == "where":
		return f.addConditions(items)
	case s.key == "show":
		return each(items, f.AddColumn)
	case len(items) == 0:
		return nil
	case len(items) > 1:
		return api.Refuse(badRequest, code, "keep one of them", "%.100q takes one value", s.key)
	case s.key == "in":
		f.In = markdown.Unquote(items[0])
	case s.key == "sort":
		f.SetSort(items[0])
	default:
		return f.setLimit(items[0])
	}
	return nil
}

func each(items []string, add func(string) error) error {
	for _, item := range items {
		if err := add(item); err != nil {
			return err
		}
	}
	return nil
}

// all returns the items behind the key, with or without brackets, and those below it.
func (s setting) all() ([]string, error) {
	value := s.value
	if inner, isList := strings.CutPrefix(value, "["); isList {
		if value, isList = strings.CutSuffix(inner, "]"); !isList {
			return nil, api.Refuse(badRequest, code, "end it with ]", "the list %.100q is not closed", s.value)
		}
	}
	return append(splitList(value), s.items...), nil
}

// splitList splits a text at the commas outside of quotes and links, and leaves out blank items. A comma that a digit
// follows, as in "cost > 1,200" or "date < May 3, 2027", is part of a number or a date.
func splitList(text string) (items []string) {
	from := 0
	add := func(to int) {
		if item := strings.TrimSpace(text[from:to]); item != "" {
			items = append(items, item)
		}
		from = to + 1
	}
	for i := 0; i < len(text); i++ {
		beginsWord := i == 0 || strings.IndexByte(" ,=<>-", text[i-1]) >= 0
		if length := markdown.QuotedLength(text[i:]); length > 0 && beginsWord {
			i += length - 1
		} else if length := strings.Index(text[i:], "]]"); strings.HasPrefix(text[i:], "[[") && length > 0 {
			i += length
		} else if text[i] == ',' && !isWithinValue(text[from:i], text[i+1:]) {
			add(i)
		}
	}
	add(len(text))
	return items
}

// isWithinValue reports whether a comma between two texts belongs to a number or a date in a condition.
func isWithinValue(before, after string) bool {
	found := comparison.FindStringSubmatch(strings.TrimSpace(before))
	if found == nil {
		return false
	}
	next, _, _ := strings.Cut(after, ",")
	value := found[3] + "," + next
	if _, isNumber := parseNumber(value, notation{}); isNumber {
		return true
	}
	_, err := calendar.Parse(value)
	return err == nil
}

// addConditions also takes conditions that stand in quotes as a whole, as YAML would have them.
func (f *Filter) addConditions(items []string) error {
	return each(items, func(item string) error { return f.AddCondition(markdown.Unquote(item)) })
}

func (f *Filter) setLimit(text string) error {
	limit, err := strconv.Atoi(markdown.Unquote(text))
	if err != nil || limit < 1 || limit > MaxRows {
		return api.Refuse(badRequest, code, "correct the line limit:", "%.100q is no number from 1 to %d", text, MaxRows)
	}
	f.Limit = limit
	return nil
}
