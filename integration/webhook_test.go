package integration

import (
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestWebhookCommands reaches its receivers only through a proxy, which answers in their place.
func TestWebhookCommands(t *testing.T) {
	t.Parallel()
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		switch {
		case r.Method == http.MethodConnect:
			w.WriteHeader(http.StatusTeapot)
		case strings.Contains(string(body), "Second"):
			http.Error(w, "too\x1b[2Jlate", http.StatusBadRequest)
		default:
			w.Write(body)
		}
	}))
	defer proxy.Close()
	n := harness.NewNode(t, "e1")
	n.Env = append(n.Env, "HTTP_PROXY="+proxy.URL, "HTTPS_PROXY="+proxy.URL, "NO_PROXY=localhost")
	n.Start().AwaitReady()
	add := func(args ...string) string {
		out := n.WantOutput(0, "whsec_", append([]string{"webhook", "add", "--json"}, args...)...)
		return regexp.MustCompile(`"id": "(\w+)"`).FindStringSubmatch(out)[1]
	}
	n.WantOutput(1, "teapot", "webhook", "test", add("https://hook.invalid", "--folder", "Other"))
	chat := add("http://chat.invalid/secret", "--format", "slack")
	n.WantOutput(0, "status 200: .*a test", "webhook", "test", chat)
	for _, page := range []string{"First", "Second", "Third"} {
		n.MustPut(page, "text")
	}
	n.AwaitOutput("http://"+n.Address+"/Third?diff", "webhook", "ls")
	n.WantOutput(0, `slack +0 +1 +.* ago, status 200`, "webhook", "ls")
	n.WantOutput(0, `page.changed +Second +.*status 400: too \[2Jlate`, "webhook", "refused", chat)
	n.WantOutput(0, "queued", "webhook", "resend", chat)
	n.AwaitOutput("status 400", "webhook", "ls")
	all := add("http://chat.invalid", "--skip-closed=false")
	n.WantOutput(0, "warning: the webhook "+all+" still sends .* to chat.invalid;",
		"access", "set", "HR", "--read", "admins", "--write", "admins", "--yes")
}
