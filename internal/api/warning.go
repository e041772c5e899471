package api

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
)

// WarningHeader carries the warnings of a successful request whose response has no field for them, one in each value.
// All but printable ASCII is percent-encoded.
const WarningHeader = "Erwik-Warning"

// Proxies refuse a response with more than 4 KiB of headers.
const (
	maxWarningBytes  = 600
	maxWarningsBytes = 2400
	moreWarnings     = "there are more warnings than a response can hold"
)

// AddWarning adds a warning to the header of a response. A long one is cut.
func AddWarning(header http.Header, warning string) {
	var value strings.Builder
	for _, r := range warning {
		if value.Len() > maxWarningBytes {
			value.WriteString("...")
			break
		}
		if r >= ' ' && r <= '~' && r != '%' {
			value.WriteRune(r)
			continue
		}
		for _, b := range []byte(string(r)) {
			fmt.Fprintf(&value, "%%%02X", b)
		}
	}
	present := header.Values(WarningHeader)
	switch {
	case len(present) > 0 && present[len(present)-1] == moreWarnings:
	case len(strings.Join(present, WarningHeader))+value.Len() > maxWarningsBytes:
		header.Add(WarningHeader, moreWarnings)
	default:
		header.Add(WarningHeader, value.String())
	}
}

// Warnings returns the warnings in the header of a response.
func Warnings(header http.Header) []string {
	return Map(header.Values(WarningHeader), func(value string) string {
		text, err := url.PathUnescape(value)
		if err != nil {
			return value
		}
		return text
	})
}
