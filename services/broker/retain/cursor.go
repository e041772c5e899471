package retain

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Cursor holds the last delivered sequence number of each origin. It is valid at every node.
type Cursor map[string]uint64

const start = "start"

// ParseCursor reads "start", or what String has returned.
func ParseCursor(text string) (Cursor, error) {
	c := Cursor{}
	if text == start {
		return c, nil
	}
	for part := range strings.SplitSeq(text, ".") {
		id, number, _ := strings.Cut(part, "-")
		sequence, err := strconv.ParseUint(number, 10, 63)
		if err != nil || !validID(id) {
			return nil, fmt.Errorf("%.60q is neither %q nor the cursor of a message", text, start)
		}
		c[id] = sequence
	}
	return c, nil
}

func (c Cursor) String() string {
	if len(c) == 0 {
		return start
	}
	parts := slices.Sorted(maps.Keys(c))
	for i, id := range parts {
		parts[i] = id + "-" + strconv.FormatUint(c[id], 10)
	}
	return strings.Join(parts, ".")
}
