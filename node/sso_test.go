package node

import (
	"bytes"
	"cmp"
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	accessweb "github.com/erwik/erwik/access/web"
)

// fakeProvider is an OpenID provider that admits everybody. A code is the JSON of an [answer].
type fakeProvider struct {
	*httptest.Server
	key      *rsa.PrivateKey
	metadata string // more fields for discovery
	postOnly bool   // it refuses the client's secret in the header

	mu        sync.Mutex
	exchanges []string // how the client has authenticated
	log       bytes.Buffer
}

type answer struct {
	Claims string // of the ID token, without braces
	Info   string // empty: status 401; a number: that status
	Error  string // of the token endpoint
}

func (p *fakeProvider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	encode := base64.RawURLEncoding.EncodeToString
	w.Header().Set("Content-Type", "application/json")
	switch r.URL.Path {
	case "/keys":
		fmt.Fprintf(w, `{"keys": [{"kty": "RSA", "e": "AQAB", "n": %q}]}`, encode(p.key.N.Bytes()))
	case "/token":
		p.exchange(w, r)
	case "/userinfo":
		info := strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer -")
		if info == "" {
			w.WriteHeader(http.StatusUnauthorized)
		}
		if status, err := strconv.Atoi(info); err == nil {
			w.WriteHeader(status)
		}
		fmt.Fprint(w, info)
	default:
		fmt.Fprintf(w, `{%s "issuer": %q, "authorization_endpoint": "%[2]s/authorize", "token_endpoint": "%[2]s/token",
			"jwks_uri": "%[2]s/keys", "userinfo_endpoint": "%[2]s/userinfo"}`, p.metadata, p.URL)
	}
}

func (p *fakeProvider) exchange(w http.ResponseWriter, r *http.Request) {
	var a answer
	_ = json.Unmarshal([]byte(r.FormValue("code")), &a)
	_, _, inHeader := r.BasicAuth()
	p.mu.Lock()
	p.exchanges = append(p.exchanges, map[bool]string{true: "header", false: "form"}[inHeader])
	p.mu.Unlock()
	if inHeader == p.postOnly {
		a.Error = "invalid_client"
	}
	if a.Error != "" {
		w.WriteHeader(http.StatusBadRequest)
		fmt.Fprintf(w, `{"error": %q}`, a.Error)
		return
	}
	encode := base64.RawURLEncoding.EncodeToString
	claims := fmt.Sprintf(`{"iss": %q, "aud": "wiki", "exp": %d, %s}`, p.URL, time.Now().Unix()+300, a.Claims)
	text := encode([]byte(`{"alg": "RS256"}`)) + "." + encode([]byte(claims))
	hash := sha256.Sum256([]byte(text))
	signature, _ := rsa.SignPKCS1v15(nil, p.key, crypto.SHA256, hash[:]) // or the login fails
	fmt.Fprintf(w, `{"access_token": %q, "token_type": "Bearer", "id_token": "%s.%s"}`, "-"+a.Info, text, encode(signature))
}

// Write takes the log of the node.
func (p *fakeProvider) Write(line []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.log.Write(line)
}

// take returns the log and the exchanges since the last call.
func (p *fakeProvider) take() (log, exchanges string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	log, exchanges = p.log.String(), strings.Join(p.exchanges, " ")
	p.log.Reset()
	p.exchanges = nil
	return log, exchanges
}

// startWith starts a provider, and a node that trusts it.
func startWith(t *testing.T, p *fakeProvider) (operator caller) {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	p.key, p.Server = key, httptest.NewUnstartedServer(p)
	p.Start()
	t.Cleanup(p.Close)
	client := accessweb.OIDC{Issuer: p.URL, ClientID: "wiki", ClientSecret: "secret", GroupsClaim: "groups"}
	return startAsOperator(t, Config{Accounts: Accounts{OIDC: client}, Logger: slog.New(slog.NewTextHandler(p, nil))})
}

// follow sends a request, keeps the cookies, and returns the response with the address that it leads to.
func (j jar) follow(method, path, body string) (w *httptest.ResponseRecorder, next string) {
	w = j.send(method, path, body)
	for _, cookie := range w.Result().Cookies() {
		j.cookies[cookie.Name] = cookie.Value
		if cookie.MaxAge < 0 {
			delete(j.cookies, cookie.Name)
		}
	}
	j.header.Del("Cookie")
	for name, value := range j.cookies {
		j.header.Add("Cookie", name+"="+value)
	}
	return w, cmp.Or(w.Header().Get("Location"), strings.TrimPrefix(w.Header().Get("Refresh"), "0; url="))
}

// signOn logs in by single sign-on, and returns what the wiki has asked of the provider.
func (j jar) signOn(status int, text string, a answer) url.Values {
	j.t.Helper()
	_, next := j.follow("GET", "/-/login/oidc", "")
	_, query, _ := strings.Cut(next, "?")
	asked, _ := url.ParseQuery(query)
	a.Claims += fmt.Sprintf(`, "nonce": %q`, asked.Get("nonce"))
	code, _ := json.Marshal(a)
	back := url.Values{"state": asked["state"], "code": {string(code)}}
	w, _ := j.follow("GET", "/-/login/oidc/callback?"+back.Encode(), "")
	if w.Code != status || !strings.Contains(w.Body.String(), text) {
		j.t.Fatalf("want %d and %q, got %d: %s", status, text, w.Code, w.Body)
	}
	return asked
}

func TestSingleSignOnTakesWhatProvidersSend(t *testing.T) {
	t.Parallel()
	p := &fakeProvider{}
	operator := startWith(t, p)
	operator.want(204, "PATCH", "groups/hr", `{"add_outside": ["HR Team"]}`)
	for _, c := range []struct {
		answer
		user, has, logged string
	}{
		{answer{
			Claims: `"sub": "1", "preferred_username": "eva", "email": "eva@example.org", "xms_edov": true`,
			Info:   `{"sub": "1", "email": "eva@example.org"}`,
		}, "eva", `"email":"eva@example.org"`, `claim=groups why="it is missing`},
		{answer{
			Claims: `"sub": "2", "groups": {"HR Team": {}}`, Info: `{"sub": "2", "preferred_username": "ann"}`,
		}, "ann", `"groups":["hr"]`, "claim=email"},
		{answer{Claims: `"sub": "3", "upn": "bob@corp.example"`}, "bob", `"subject":"3"`, "401"},
		{answer{
			Claims: `"sub": "4", "name": "kim"`, Info: `{"sub": "2", "groups": ["hr"]}`,
		}, "kim", `"groups":[]`, "about another person"},
		{answer{
			Claims: `"sub": "2", "_claim_names": {"groups": "src1"}, "_claim_sources": {"src1": {"endpoint": "x"}}`,
		}, "ann", `"groups":[]`, "_claim_names"},
	} {
		newJar(t, operator.node).signOn(303, "", c.answer)
		operator.want(200, "GET", "users/"+c.user, "", c.has)
		if log, _ := p.take(); !strings.Contains(log, c.logged) {
			t.Errorf("%s: no %s in %s", c.user, c.logged, log)
		}
	}
	operator.want(200, "GET", "access/audit", "", `with the identity \"3\"`)
	operator.want(200, "PATCH", "access/logins", `{"sign_up_domains": ["example.org"], "confirm": true}`)
	stranger := answer{Claims: `"sub": "5", "email": "x@example.org"`}
	newJar(t, operator.node).signOn(403, "has not confirmed yours", stranger)
	operator.want(200, "GET", "access/audit/logins", "", "has not confirmed yours")
}

func TestClientAuthenticatesAsTheProviderWants(t *testing.T) {
	t.Parallel()
	const onlyPost = `"token_endpoint_auth_methods_supported": ["client_secret_post"],`
	for want, p := range map[string]*fakeProvider{
		"header header header":  {},
		"form form form":        {postOnly: true, metadata: onlyPost},
		"header form form form": {postOnly: true},
	} {
		browser := newJar(t, startWith(t, p).node)
		ann := answer{Claims: `"sub": "1"`}
		browser.signOn(303, "", ann)
		browser.signOn(502, "invalid_grant", answer{Error: "invalid_grant"})
		browser.signOn(303, "", ann)
		if _, got := p.take(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		browser.signOn(502, "invalid_request", answer{Error: "invalid_request"})
	}
}

func TestDoctorReportsTheProvider(t *testing.T) {
	t.Parallel()
	p := &fakeProvider{}
	operator := startWith(t, p)
	browser := newJar(t, operator.node)
	browser.signOn(502, "invalid_grant", answer{Error: "invalid_grant"})
	operator.lacks("doctor", "the provider has refused", "the provider cannot")
	browser.signOn(502, "invalid_client", answer{Error: "invalid_client"})
	operator.want(200, "GET", "doctor", "", "the provider has refused the wiki", "--oidc-secret-file")
	browser.signOn(303, "", answer{Claims: `"sub": "1"`})
	operator.lacks("doctor", "the provider has refused")
	p.Close()
	operator.want(200, "GET", "doctor", "", "the provider cannot be asked")
}

func TestLogoutReachesTheProvider(t *testing.T) {
	t.Parallel()
	for metadata, want := range map[string]string{
		"": "/",
		`"end_session_endpoint": "https://id.example/end?p=1",`: "https://id.example/end?client_id=wiki&p=1",
		`"end_session_endpoint": "javascript:alert(1)",`:        "/",
	} {
		browser := newJar(t, startWith(t, &fakeProvider{metadata: metadata}).node)
		ann := answer{Claims: `"sub": "1"`}
		prompts := browser.signOn(303, "", ann).Get("prompt")
		_, next := browser.follow("POST", "/-/logout", "")
		_, next = browser.follow("GET", next, "")
		next, _, _ = strings.Cut(next, "&id_token_hint=")
		for range 2 {
			prompts += "," + browser.signOn(303, "", ann).Get("prompt")
		}
		if next != want || prompts != ",login," {
			t.Errorf("%s: the logout leads to %s; prompts %q", metadata, next, prompts)
		}
	}
}

func TestLogoutReturnsTheIDToken(t *testing.T) {
	t.Parallel()
	n := startWith(t, &fakeProvider{metadata: `"end_session_endpoint": "https://id.example/end",`}).node
	hint := regexp.MustCompile(`id_token_hint=[\w-]+\.([\w-]+)\.[\w-]+"`)
	for _, filler := range []string{"short", strings.Repeat("long", 2000)} {
		browser := newJar(t, n)
		browser.signOn(303, "", answer{Claims: fmt.Sprintf(`"sub": "1", "filler": %q`, filler)})
		if w, _ := browser.follow("GET", "/-/login/oidc/logout", ""); hint.Match(w.Body.Bytes()) {
			t.Error("a mere link ends the session at the provider")
		}
		_, next := browser.follow("POST", "/-/logout", "")
		w, _ := browser.follow("GET", next, "")
		found := hint.FindStringSubmatch(w.Body.String())
		if found == nil {
			t.Fatalf("no token in %s", w.Body)
		}
		claims, _ := base64.RawURLEncoding.DecodeString(found[1])
		if size := len(fmt.Sprint(w.Header())); !strings.Contains(string(claims), filler) || size > 4<<10 {
			t.Errorf("%d bytes of headers, and the claims %.100s", size, claims)
		}
	}
}

func TestOutageOfUserInfoChangesNobody(t *testing.T) {
	t.Parallel()
	operator := startWith(t, &fakeProvider{})
	operator.want(204, "PATCH", "groups/hr", `{"add_outside": ["HR"]}`)
	signOn := func(status int, text, claims, info string) {
		t.Helper()
		newJar(t, operator.node).signOn(status, text, answer{Claims: claims, Info: info})
	}
	signOn(303, "", `"sub": "1"`, `{"sub": "1", "preferred_username": "ann", "name": "Ann A", "groups": ["HR"]}`)
	for _, outage := range []string{"503", "404", "429", "<h1>Maintenance</h1>"} {
		signOn(303, "", `"sub": "1"`, outage)
		operator.want(200, "GET", "users/ann", "", `"groups":["hr"]`, "Ann A")
		signOn(502, "UserInfo endpoint is not available", `"sub": "2"`, outage)
	}
	signOn(303, "", `"sub": "2"`, `{"sub": "2", "preferred_username": "bob"}`)
	operator.want(200, "GET", "users/bob", "", `"subject":"2"`)
	signOn(303, "", `"sub": "1", "groups": []`, "503")
	operator.want(200, "GET", "users/ann", "", `"groups":[]`)
}

func TestLogoutBehindAProxy(t *testing.T) {
	t.Parallel()
	for target, text := range map[string]string{"": "log out there", "/oauth2/sign_out": "Continue"} {
		accounts := Accounts{AuthHeader: "Remote-User", LogoutURL: target}
		n := start(t, Config{Accounts: accounts, Proxies: []string{"127.0.0.1"}})
		browser := newJar(t, n)
		browser.header.Set("Remote-User", "ann")
		_, next := browser.follow("POST", "/-/logout", "")
		w, next := browser.follow("GET", next, "")
		if next != target || !strings.Contains(w.Body.String(), text) {
			t.Errorf("the logout leads to %q: %s", next, w.Body)
		}
	}
}
