//go:build compat

package compat

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

//suite:long
func TestCompatReaders(t *testing.T) {
	t.Parallel()
	withReleases(t, checkReaders, fourthRelease)
}

// checkReaders: an older node obeys what closing a page has done to its old name, and does not know a webhook that it
// would tell of closed pages.
func checkReaders(t *testing.T, old release) {
	receiver := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(receiver.Close)
	a := harness.NewNode(t, "a").Start().AwaitReady()
	b := harness.NewNode(t, "b", "--join", a.Address)
	b.Binary = old.binary
	b.Start().AwaitReady()
	root, hana, rita := a.AddUser("root", "admin"), a.AddUser("hana", "editor"), a.AddUser("rita", "editor")
	a.Restrict("/", "users", "users")
	a.Send(hana, "PUT", "pages/Sketch", `{"text": "Bob earns 4000\n"}`)
	a.Send(hana, "POST", "move", `{"from": "Sketch", "to": "Salaries"}`)
	a.Administer("access", "set", "Salaries", "--read", "hana", "--write", "hana", "--close-old")
	a.Send(hana, "POST", "move", `{"from": "Salaries", "to": "Pay", "with_rule": true}`)
	a.Administer("webhook", "add", receiver.URL, "--skip-closed")
	a.Send(hana, "PUT", "pages/HR", `{"text": "the end of the log\n"}`)
	harness.AwaitEqual(t, a, b)

	harness.WantText(t, awaitSameResponse(hana, "recent", a, b), "Sketch", "Pay")
	if shown := awaitSameResponse(rita, "recent", a, b); strings.Contains(shown, "Sketch") || strings.Contains(shown, "Pay") {
		t.Errorf("rita gets %s", shown)
	}
	awaitSameResponse(root, "access/rules", a, b)
	harness.WantText(t, a.Send(root, "GET", "webhooks", ""), `"skip_closed":true`)
	harness.WantText(t, b.Send(root, "GET", "webhooks", ""), `"items":[]`)
}
