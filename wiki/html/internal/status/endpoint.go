package status

import (
	"encoding/json"
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"unicode"
)

var plainMethod = regexp.MustCompile(`^[A-Z]+$`)

// tryURL returns where h.Lang.T("Try it") sends a request, or "" if a browser might send it elsewhere than below callURL.
// Any editor can describe an endpoint, and the request carries the reader's login.
func tryURL(callURL, method, path string) string {
	if !plainMethod.MatchString(method) || strings.ContainsFunc(path, unicode.IsControl) {
		return ""
	}
	target := strings.ReplaceAll(strings.TrimPrefix(path, "/"), " ", "%20")
	written := target
	if end := strings.IndexAny(target, "?#"); end >= 0 {
		written = target[:end]
	}
	decoded, err := url.PathUnescape(written)
	if err != nil || strings.Contains(decoded, `\`) { // browsers read a backslash as a slash
		return ""
	}
	for segment := range strings.SplitSeq(decoded, "/") {
		if segment == ".." {
			return ""
		}
	}
	return callURL + target
}

func indent(text json.RawMessage) string {
	if len(text) == 0 || string(text) == "null" {
		return ""
	}
	var v any
	if json.Unmarshal(text, &v) != nil {
		return ""
	}
	if s, ok := v.(string); ok {
		return s
	}
	pretty, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return fmt.Sprint(v)
	}
	return string(pretty)
}
