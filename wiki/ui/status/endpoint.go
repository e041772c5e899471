package status

import (
	"encoding/json"
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"unicode"
)

// plainMethod matches an HTTP method that consists only of capital letters.
var plainMethod = regexp.MustCompile(`^[A-Z]+$`)

// tryURL returns the address to which the button "Try it" sends its request, for an endpoint with method and path.
// callURL is the service's prefix at the gateway, such as "/-/call/lunch/".
//
// Any editor can describe an endpoint, and the request carries the login of whoever presses the button. So tryURL
// returns "" if a browser might send the request anywhere but below callURL, as with the path "/../../api/v1/users/ed"
// or an escaped form of it.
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

// indent formats text, a JSON value from an endpoint's description, for display. A JSON string loses its quotes, and
// other values are indented. The result is "" if text is empty, null or invalid.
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
