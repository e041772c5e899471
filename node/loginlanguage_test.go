package node

import (
	"strings"
	"testing"
)

func TestVisitorIsSentToTheLoginInEachLanguage(t *testing.T) {
	t.Parallel()
	operator, _ := withBob(t, Config{})
	operator.want(200, "PUT", "access/rules", `{"folder": "/", "read": ["bob"], "write": ["bob"], "confirm": true}`)
	for _, language := range []string{"en", "de", "es", "fr", "zh-Hans"} {
		visitor := newJar(t, operator.node)
		visitor.header.Set("Accept-Language", language)
		response := visitor.send("GET", "/-/recent", "")
		if response.Code != 303 || !strings.HasPrefix(response.Header().Get("Location"), "/-/login") {
			t.Errorf("%s: status %d, to %q", language, response.Code, response.Header().Get("Location"))
		}
	}
}
