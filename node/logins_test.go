package node

import (
	"bufio"
	"errors"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/erwik/erwik/access/logins"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/route"
)

const bobsPassword = "four unrelated words here"

// jar is a browser without scripts. It keeps cookies whatever their paths.
type jar struct {
	caller
	cookies map[string]string
}

func newJar(t *testing.T, n *Node) jar {
	return jar{caller{t, n, http.Header{"Accept": {"text/html"}}}, map[string]string{}}
}

// post sends the names and values of a form, and returns the page, which must have a status and a text. It
// follows only the redirect to the result of the form.
func (j jar) post(status int, text, path string, fields ...string) string {
	j.t.Helper()
	form := url.Values{}
	for i := 0; i < len(fields); i += 2 {
		form.Add(fields[i], fields[i+1])
	}
	w := j.send("POST", path, form.Encode())
	for _, cookie := range w.Result().Cookies() {
		j.cookies[cookie.Name] = cookie.Value
	}
	j.header.Del("Cookie")
	for name, value := range j.cookies {
		j.header.Add("Cookie", name+"="+value)
	}
	if result := w.Header().Get("Location"); strings.Contains(result, "result=") {
		w = j.send("GET", result, "")
	}
	if w.Code != status || !strings.Contains(w.Body.String(), text) {
		j.t.Fatalf("%s %v: want %d and %q, got %d: %s", path, form, status, text, w.Code, w.Body)
	}
	return w.Body.String()
}

func (j jar) logInAsBob(status int, text string) string {
	j.t.Helper()
	return j.post(status, text, "/-/login/password", "name", "bob", "password", bobsPassword)
}

// finish types a code into the form of a step.
func (j jar) finish(status int, text, page, code string) string {
	j.t.Helper()
	return j.post(status, text, "/-/login/password", "step", found(j.t, `name="step" value="(.*?)"`, page), "code", code)
}

// enroll sets up a second factor, and returns the code that it has used.
func (j jar) enroll() (code string) {
	j.t.Helper()
	page := j.post(200, "data:image/png", "/-/profile", "action", "enroll", "old", bobsPassword)
	code, err := totp.GenerateCode(found(j.t, `value="(\w+)" data-secret`, page), time.Now())
	if err != nil {
		j.t.Fatal(err)
	}
	page = j.finish(403, "data:image/png", page, "wrong")
	page = j.finish(200, "recovery codes", page, code)
	if strings.Contains(page, ">Log in<") || !strings.Contains(page, "Log out") {
		j.t.Errorf("the recovery codes are shown as to a visitor: %s", page)
	}
	return code
}

func found(t *testing.T, pattern, page string) string {
	t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(page)
	if match == nil {
		t.Fatalf("no %s in %s", pattern, page)
	}
	return html.UnescapeString(match[1])
}

// withBob starts a node that restricts logins, and logs its editor bob in.
func withBob(t *testing.T, cfg Config) (operator caller, bob jar) {
	operator = startAsOperator(t, cfg)
	operator.want(200, "POST", "users", fmt.Sprintf(`{"name": "bob", "role": "editor", "password": %q}`, bobsPassword))
	operator.want(200, "PATCH", "access/logins", `{"confirm": true}`)
	bob = newJar(t, operator.node)
	bob.logInAsBob(303, "")
	return operator, bob
}

// logins needs the user bob with a link.
func (c *contract) logins() {
	c.do(200, "PATCH", "access/logins", `{"lifetime": "24h", "sign_up_domains": ["example.org"], "confirm": true}`)
	c.do(200, "GET", "access/logins", "")
	c.do(200, "GET", "invitations", "")
	c.do(204, "DELETE", "users/bob/invitation", "")
	c.do(200, "PATCH", "users/bob", fmt.Sprintf(`{"password": %q}`, bobsPassword))
	bob := newJar(c.T, c.node)
	bob.logInAsBob(303, "")
	bob.enroll()
	listed := decoded[api.Logins](c.T, string(c.do(200, "GET", "users/bob/logins", "")))
	c.do(200, "GET", "access/audit/logins", "")
	c.do(204, "DELETE", "users/bob/logins/"+listed.Items[0].ID, "")
	c.do(204, "DELETE", "users/bob/logins", "")
	c.do(204, "DELETE", "users/bob/second-factor", "")
	c.do(204, "PUT", "users/bob/suspension", "")
	c.do(204, "DELETE", "users/bob/suspension", "")
}

func TestLogoutEndsTheEditToken(t *testing.T) {
	t.Parallel()
	operator, bob := withBob(t, Config{EditToken: "a long shared secret"})
	operator.restrict("/", "users", "users", "edit token counts as one of the users")
	operator.create("Team", "Closed")
	operator.want(200, "GET", "access/check?page=Team", "", `"readers":["bob","the edit token"]`)
	operator.restrict("Pay", "bob", "bob")
	operator.want(200, "GET", "access/check?page=Pay", "", `"readers":["bob"]`)

	bob.post(303, "", "/-/login", "token", "a long shared secret")
	bob.post(303, "", "/-/logout")
	bob.want(401, "GET", "pages/Team", "")

	bob.post(303, "", "/-/login", "token", "a long shared secret")
	bob.want(200, "GET", "/Team", "", "Log out")
	bob.logInAsBob(303, "")
	bob.want(200, "GET", "/Team", "", "Log out")
	operator.want(204, "DELETE", "users/bob", "")
	bob.want(401, "GET", "pages/Team", "")
}

func TestProfileAsksForThePasswordAgain(t *testing.T) {
	t.Parallel()
	operator, bob := withBob(t, Config{})
	for _, fields := range [][]string{
		{"action", "email", "email", "bob@example.org"}, {"action", "token"}, {"action", "token", "ttl", "720h"},
	} {
		bob.post(403, "password is missing or wrong", "/-/profile", fields...)
		bob.post(200, `role="status"`, "/-/profile", append(fields, "old", bobsPassword)...)
	}
	bob.post(200, "Copy the token", "/-/profile", "action", "token", "ttl", "1h")
	bob.post(200, "address is saved", "/-/profile", "action", "email", "email", "")

	bob.logInAsBob(303, "") // which ends the browser's earlier login
	logins := decoded[api.Logins](t, operator.want(200, "GET", "users/bob/logins", "")).Items
	if len(logins) != 1 {
		t.Fatalf("%+v", logins)
	}
	bob.post(403, "this browser", "/-/profile/logins", "action", "chosen", "id", logins[0].ID)
	bob.post(303, "", "/-/profile/logins", "action", "all", "old", bobsPassword)
	operator.want(200, "GET", "users/bob/logins", "", `"items":[]`)
	operator.want(200, "GET", "access/audit/logins", "", "wrong password when asked again", "logged in with a password")
}

func TestUsedCodeOutlivesARestart(t *testing.T) {
	t.Parallel()
	operator, bob := withBob(t, Config{})
	code, cfg := bob.enroll(), operator.node.cfg
	if err := operator.node.Close(); err != nil {
		t.Fatal(err)
	}
	bob.node = start(t, cfg)
	bob.want(200, "GET", "/-/profile/logins", "", "this browser")
	bob.finish(403, "has been used", bob.logInAsBob(200, "Code from your app"), code)
}

func TestOnlyPeoplePutOffTheIdleTimeout(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		operator, bob := withBob(t, Config{})
		operator.want(200, "PATCH", "access/logins", `{"idle_timeout": "1m"}`)
		renews := func(accept, path string) bool {
			bob.header.Set("Accept", accept)
			return strings.HasPrefix(bob.send("GET", path, "").Header().Get("Set-Cookie"), logins.ActivityCookie)
		}
		before := operator.node.store.LastArrival()
		timing.Within(t, 50*time.Second, "a view before the idle timeout", func() error {
			if !renews("text/html", "/-/profile") {
				return errors.New("it does not renew the cookie")
			}
			return nil
		})
		if renews("*/*", "recent") || renews("text/html", "/-/files/a.pdf") || operator.node.store.LastArrival() != before {
			t.Error("a script or a file renews the cookie, or a view has written something")
		}
		bob.header.Set("Accept", "*/*")
		for _, request := range [][3]string{
			{"PUT", "editors/Home?tab=a", ""}, {"DELETE", "editors/Home?tab=a", ""}, {"POST", "inbox", `{"ids": []}`},
			{"POST", "preview", `{"path": "Home", "text": "a"}`}, {"PUT", "pages/Offline", `{"text": "a"}`},
		} {
			if cookie := bob.send(request[0], request[1], request[2]).Header().Get("Set-Cookie"); cookie != "" {
				t.Errorf("%v sets %s", request, cookie)
			}
		}
		bob.header.Set("Erwik-Active", "1")
		if !renews("*/*", "/-/login") {
			t.Error("typing does not renew the cookie")
		}
	})
}

func TestEndedLoginChangesTheCookies(t *testing.T) {
	t.Parallel()
	operator, bob := withBob(t, Config{})
	operator.restrict("/", "users", "users")
	operator.create("Team", "Closed")
	cookieOf := func(j jar, path string) string { return j.send("GET", path, "").Header().Get("Set-Cookie") }
	if cookie := cookieOf(bob, "/-/login") + cookieOf(newJar(t, operator.node), "/Team"); cookie != "" {
		t.Errorf("a valid login or a visitor gets %s", cookie)
	}
	base := found(t, `name="base" value="(\w+)"`, bob.want(200, "GET", "/Team?edit", ""))
	operator.want(204, "DELETE", "users/bob/logins", "")
	first := cookieOf(bob, "/Team")
	if !strings.HasPrefix(first, "erwik_ended=") || first == cookieOf(bob, "/Team") {
		t.Errorf("the browser's cache stays valid: %q", first)
	}
	if cookie := cookieOf(bob, "/-/files/a.pdf"); cookie != "" {
		t.Errorf("a file sets %s", cookie)
	}
	bob.post(403, ">Edit Team</h1>", "/Team", "text", "Mine", "base", base, "login", "bob")
}

func TestAuditOfReplacedLogins(t *testing.T) {
	t.Parallel()
	operator, bob := withBob(t, Config{})
	operator.want(200, "POST", "users", fmt.Sprintf(`{"name": "amy", "role": "editor", "password": %q}`, bobsPassword))
	before := operator.want(200, "GET", "access/audit", "")
	bob.logInAsBob(303, "")
	if after := operator.want(200, "GET", "access/audit", ""); after != before {
		t.Errorf("a repeated login is listed: %s", after)
	}
	bob.post(303, "", "/-/login/password", "name", "amy", "password", bobsPassword)
	operator.want(200, "GET", "access/audit", "", "logged in, which ended the login of bob in that browser")
	operator.want(200, "GET", "users/bob/logins", "", `"items":[]`)
}

func TestSuspensionEndsStreams(t *testing.T) {
	t.Parallel()
	operator, bob := withBob(t, Config{})
	token := operator.node.bearer(t, decoded[api.Token](t, operator.want(200, "POST", "users/bob/tokens", "{}")).Secret)
	streams := []*http.Response{token.open("", route.V1+"events"), bob.open("", route.V1+"events")}
	operator.want(204, "PUT", "users/bob/suspension", "")
	for _, stream := range streams {
		lines := bufio.NewScanner(stream.Body)
		for lines.Scan() {
		}
		if err := lines.Err(); err != nil {
			t.Errorf("the stream of a suspended user has not ended: %v", err)
		}
	}
	token.want(403, "GET", "pages", "", "suspended")
	bob.logInAsBob(403, "suspended")
}
