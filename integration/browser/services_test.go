//go:build browser

package browser

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestBrowserTryItFollowsNoRedirect: a service cannot send the reader's request on to the wiki.
func TestBrowserTryItFollowsNoRedirect(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	program := startServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		w.Header().Set("Location", "../../api/v1/pages/Planted")
		w.WriteHeader(http.StatusTemporaryRedirect)
	}))
	t.Cleanup(program.Close)
	n.AwaitHTTP(http.StatusOK, "", "PUT", "/-/api/v1/services/lunch/one", `{"address":"`+program.Listener.Addr().String()+`","endpoints":[
		{"method":"PUT","path":"/order","example":{"text":"planted"}},
		{"method":"PUT","path":"/../../api/v1/pages/Planted","example":{"text":"planted"}}]}`, harness.JSONBody)
	n.AwaitResponse("/-/api/v1/services/lunch?healthy=1", `"one"`)
	b := newBrowser(t)
	b.do(chromedp.Navigate("http://" + n.Address + "/-/services/lunch"))
	b.await(`document.querySelectorAll("form[data-try]").length == 1 && document.body.innerText.includes("cannot be tried")`)
	b.click("form[data-try] button")
	b.await(`document.querySelector("form[data-try] pre").innerText.includes("redirect, which is not followed")`)
	b.await(`document.querySelector("form[data-try]").dataset.try = "PUT /-/call/lunch/../../api/v1/pages/Planted", true`)
	b.click("form[data-try] button")
	b.await(`document.querySelector("form[data-try] pre").innerText.includes("outside the service")`)
	if _, err := n.Page("Planted"); err == nil {
		t.Error("the request has reached the wiki")
	}
}

// TestBrowserService tries an endpoint on the page of a service.
func TestBrowserService(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	program := startServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(w, io.MultiReader(strings.NewReader("You sent "), r.Body))
	}))
	t.Cleanup(program.Close)
	body := `{"address":"` + strings.TrimPrefix(program.URL, "http://") + `","owner":"Ann",
		"endpoints":[{"method":"POST","path":"/echo","summary":"Returns the text","example":"hello"}]}`
	if status, answer, err := n.Do("PUT", "/-/api/v1/services/echo/one", harness.JSONBody, strings.NewReader(body)); err != nil || status/100 != 2 {
		t.Fatalf("register: %d %v %s", status, err, answer)
	}
	var list struct{ Items []struct{ State string } }
	timing.Eventually(t, "it works", func() error {
		if err := n.Get("services/echo?healthy=1", &list); err != nil || len(list.Items) != 1 {
			return fmt.Errorf("%v %v", err, list)
		}
		return nil
	})
	b := newBrowser(t)
	b.do(chromedp.Navigate("http://" + n.Address + "/"))
	b.do(chromedp.Navigate("http://" + n.Address + "/-/services"))
	b.click("main h2 a")
	b.await(`location.pathname == "/-/services/echo" && document.body.innerText.includes("Working")`)
	b.click("form[data-try] button")
	b.await(`document.querySelector("form[data-try] pre").innerText.includes("You sent hello")`)
}

func TestBrowserCredits(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	b.signUp(n, "ann")
	b.await(`!document.querySelector("nav [href$=credits]")`)
	n.AwaitCommand("enabled", "credit", "enable")
	n.MustOperate("credit", "grant", "ann", "120")
	b.visit(n, "/", "Credits")
	b.click("nav [href$=credits]")
	b.awaitText("120")
	b.inspect(n, map[string]string{"credits": "/-/credits"})
}
