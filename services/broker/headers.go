package broker

import (
	"net/http"
	"slices"
	"strings"

	"github.com/nats-io/nats.go"
	"golang.org/x/net/http/httpguts"
)

// isReserved reports whether a header of a message would speak for erwik, or change how HTTP carries the call.
func isReserved(name string) bool {
	name = strings.ReplaceAll(strings.ToLower(name), "_", "-") // CGI reads both alike
	hasPrefix := func(prefix string) bool { return strings.HasPrefix(name, prefix) }
	return slices.ContainsFunc([]string{"erwik-", "x-forwarded-", "proxy", "if-"}, hasPrefix) || slices.Contains([]string{
		"host", "connection", "keep-alive", "upgrade", "te", "trailer", "transfer-encoding", "content-length", "expect",
		"accept-encoding", "range", "forwarded", "x-real-ip",
	}, name)
}

// callHeader returns those headers of a message that its service gets.
func callHeader(from nats.Header) http.Header {
	header := make(http.Header)
	for name, values := range from {
		for _, value := range values {
			if !isReserved(name) && httpguts.ValidHeaderFieldName(name) && httpguts.ValidHeaderFieldValue(value) {
				header.Add(name, value)
			}
		}
	}
	return header
}

// copyTrace copies the headers of W3C Trace Context and Baggage, in lower case.
func copyTrace(to nats.Header, from map[string][]string) {
	for name, values := range from {
		if name = strings.ToLower(name); name == "traceparent" || name == "tracestate" || name == "baggage" {
			to[name] = values
		}
	}
}
