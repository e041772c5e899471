package node

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
)

// These tests are about what a site under a sibling name of the wiki can do to its logins.

// getSecurely sends a request over HTTPS, and returns the response with the cookies that it sets, as NAME=VALUE.
func (n *Node) getSecurely(path string, cookies ...string) (w *httptest.ResponseRecorder, set map[string]string) {
	w, set = httptest.NewRecorder(), map[string]string{}
	r := httptest.NewRequest("GET", "https://localhost"+path, nil)
	r.Header["Cookie"] = cookies
	n.wiki.ServeHTTP(w, r)
	for _, c := range w.Result().Cookies() {
		if c.Secure && (c.Path == "/" || !strings.HasPrefix(c.Name, "__Host-")) {
			set[c.Name] = c.Name + "=" + c.Value
		}
	}
	return w, set
}

func TestPlantedCookiesSwapNoLogin(t *testing.T) {
	t.Parallel()
	n := startWith(t, &fakeProvider{}).node
	begin := func(name string) (callback, attempt, pin string) {
		w, set := n.getSecurely("/-/login/oidc")
		_, query, _ := strings.Cut(w.Header().Get("Location"), "?")
		asked, _ := url.ParseQuery(query)
		code, _ := json.Marshal(answer{Claims: fmt.Sprintf(`"sub": %q, "preferred_username": %[1]q, "nonce": %q`, name, asked.Get("nonce"))})
		back := url.Values{"state": asked["state"], "code": {string(code)}}
		return "/-/login/oidc/callback?" + back.Encode(), set["erwik_oidc"], set["__Host-erwik_oidc"]
	}
	logIn := func(name string) (login, pin string) {
		callback, attempt, _ := begin(name) // as at an older node
		_, set := n.getSecurely(callback, attempt)
		return set["erwik_session"], set["__Host-erwik_session"]
	}
	own, pin := logIn("annika")
	planted, otherPin := logIn("mallory")
	const junk = "erwik_session=x; "
	for name, c := range map[string]struct {
		cookies  []string
		loggedIn bool
	}{
		"from an older node":          {[]string{own}, true},
		"replaced by an older node":   {[]string{own, otherPin}, true},
		"behind a planted one":        {[]string{planted, own, pin}, true},
		"behind much junk":            {[]string{strings.Repeat(junk, 20), own, pin}, true},
		"behind junk, without a pin":  {[]string{junk, own}, true},
		"one of two, without any pin": {[]string{planted, own}, false},
	} {
		w, _ := n.getSecurely("/-/profile", c.cookies...)
		if body := w.Body.String(); strings.Contains(body, "annika") != c.loggedIn || strings.Contains(body, "mallory") {
			t.Errorf("%s: %d %s", name, w.Code, body)
		}
	}
	callback, attempt, attemptPin := begin("mallory")
	if w, _ := n.getSecurely(callback, attempt, own, pin); w.Code != http.StatusBadRequest {
		t.Errorf("a planted attempt gets %d", w.Code)
	}
	if w, set := n.getSecurely(callback, attempt, attemptPin, own, pin); set["erwik_session"] == "" {
		t.Errorf("the browser's own attempt gets %d", w.Code)
	}
}

func TestServiceClearsNoCookies(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	operator.offer("shop", "a", `"external": true`, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Clear-Site-Data", r.FormValue("clear"))
	})
	for asked, clearsCache := range map[string]bool{`"cookies"`: false, `"cache", "cookies"`: true, `"*"`: true} {
		got := fmt.Sprint(operator.open("shop.service.erwik", "/?clear="+url.QueryEscape(asked)).Header["Clear-Site-Data"])
		if strings.Contains(got, "cookies") || strings.Contains(got, "*") || strings.Contains(got, `"cache"`) != clearsCache {
			t.Errorf("%s becomes %s", asked, got)
		}
	}
}
