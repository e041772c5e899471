package apps_test

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/access/apps"
	"github.com/erwik/erwik/access/logins"
	"github.com/erwik/erwik/access/sso"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/registry"
	"github.com/erwik/erwik/internal/route"
)

const (
	wiki  = "https://wiki.example.org"
	paste = "https://paste.example.org"
	board = "https://board.example.org"
)

// deployments has the apps paste and board.
type deployments map[string]api.App

func (d deployments) Apps() map[string]api.App { return d }

func (d deployments) ServiceAt(host string) (string, bool) {
	service, _, _ := strings.Cut(host, ".")
	_, found := d[service]
	return service, found
}

// node is a replica with a gate. Its apps respond with what they know of their user.
type node struct {
	route.Front
	*accesstest.Replica
	deployed deployments
	url      *url.URL
	viaProxy bool
}

// newNodes returns a mesh with the editors ann and bob, who have passwords.
func newNodes(t *testing.T) (a, b, c *node) {
	first, second, third := accesstest.ThreeReplicas(t)
	for _, name := range []string{"ann", "bob"} {
		first.Set(name, api.UserRequest{Password: accesstest.GoodPassword})
	}
	accesstest.Heal(first, second, third)
	deployed := deployments{}
	a, b, c = &node{Replica: first}, &node{Replica: second}, &node{Replica: third}
	for _, n := range []*node{a, b, c} {
		n.deployed, n.url = deployed, accesstest.Got(url.Parse(wiki))
	}
	a.deploy("paste")
	a.deploy("board")
	return a, b, c
}

func (n *node) deploy(service string, allow ...string) {
	n.deployed[service] = api.App{Service: service, Hosts: []string{service + ".example.org"}, Allowed: accesstest.Got(n.Rules.ParseAllowed(allow))}
}

func (n *node) gate() *apps.Gate {
	return apps.New(apps.Config{Directory: n.Directory, Logins: n.Logins, Users: n.Control, Deployments: n.deployed, URL: n.url})
}

func (n *node) Principal(r *http.Request) authz.Principal {
	return n.Identify(r, authz.Credentials{Bearer: strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "), ViaProxy: n.viaProxy})
}

func (n *node) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	service, _ := n.deployed.ServiceAt(r.Host)
	isApp := n.gate().Guard(n, w, r, registry.Target{Service: service}, func(w http.ResponseWriter, r *http.Request, user *registry.AppUser) {
		fmt.Fprintf(w, "%s at %s %q %v", user.Name, r.URL.RequestURI(), user.Email, user.Groups)
	})
	if isApp {
		return
	}
	p := n.Principal(r)
	if p.User == "" {
		http.Error(w, "log in", http.StatusUnauthorized)
		return
	}
	address, err := n.gate().HandOver(r, p)
	if err != nil {
		http.Error(w, err.Error(), http.StatusForbidden)
		return
	}
	http.Redirect(w, r, address, http.StatusSeeOther)
}

// browser keeps cookies. It reaches the wiki at one node, and the apps at another.
type browser struct {
	t          *testing.T
	jar        http.CookieJar
	wiki, apps *node
}

// logIn returns a browser in which a user has logged in at n.
func (n *node) logIn(name string) *browser {
	b := &browser{n.T, accesstest.Got(cookiejar.New(nil)), n, n}
	session := accesstest.Got(n.Login(name, accesstest.GoodPassword))
	b.jar.SetCookies(n.url, []*http.Cookie{{Name: logins.Cookie, Value: session.Value}})
	return b
}

func (b *browser) request(method, address string, header ...string) *http.Request {
	r := httptest.NewRequest(method, address, nil)
	for _, cookie := range b.jar.Cookies(r.URL) {
		r.AddCookie(cookie)
	}
	for pair := range slices.Chunk(header, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	return r
}

// send returns the status with the body, or with the address of a redirect.
func (b *browser) send(method, address string, header ...string) string {
	r, w, n := b.request(method, address, header...), httptest.NewRecorder(), b.apps
	if r.Host == n.url.Host {
		n = b.wiki
	}
	n.ServeHTTP(w, r)
	b.jar.SetCookies(r.URL, w.Result().Cookies())
	if w.Code == http.StatusSeeOther {
		return "303 " + accesstest.Got(r.URL.Parse(w.Header().Get("Location"))).String()
	}
	return fmt.Sprint(w.Code, " ", w.Body)
}

// step opens an address, and returns where that leads.
func (b *browser) step(address string) string {
	b.t.Helper()
	got := b.send("GET", address, "Accept", "text/html")
	want(b.t, got, "303 ")
	return strings.TrimPrefix(got, "303 ")
}

// open follows all redirects.
func (b *browser) open(address string) (got string) {
	for range 10 {
		got = b.send("GET", address, "Accept", "text/html")
		var isRedirect bool
		if address, isRedirect = strings.CutPrefix(got, "303 "); !isRedirect {
			break
		}
	}
	return got
}

func want(t *testing.T, got, beginning string) {
	t.Helper()
	if !strings.HasPrefix(got, beginning) {
		t.Errorf("got %q, want %q…", got, beginning)
	}
}

func TestLoginComesBackToThePage(t *testing.T) {
	a, b, c := newNodes(t)
	ann := a.logIn("ann")
	ann.wiki, ann.apps = b, c // no node has heard of the login
	want(t, ann.open(paste+"/a%2Fb/%E8%88%B9?x=1&y=%26"), "200 ann at /a%2Fb/%E8%88%B9?x=1&y=%26")
	ann.apps = a
	want(t, ann.send("POST", paste+"/new"), "200 ann")
	want(t, ann.send("POST", board+"/new"), "401 board is behind")
	for _, elsewhere := range []string{"//other.example", "https://other.example", `/\other.example`} {
		want(t, ann.open(board+"/.erwik/login?next="+url.QueryEscape(elsewhere)), `200 ann at / `)
	}
	a.url = nil
	r, w := httptest.NewRequest("GET", paste, nil), httptest.NewRecorder()
	r.Header.Set("Accept", "text/html")
	a.ServeHTTP(w, r)
	want(t, fmt.Sprint(w.Code, " ", w.Body), "503 this app is behind the wiki's login, but the node does not know the wiki's address\nstart the node with --url")
}

func TestCodeWorksOnceForOneNameAndBrowser(t *testing.T) {
	a, b, _ := newNodes(t)
	accesstest.Connect(a.Replica, b.Replica)
	const stale = "400 this link of a login is used up"
	newCode := func() (*browser, string) {
		ann := a.logIn("ann")
		return ann, ann.step(ann.step(paste + "/"))
	}

	ann, code := newCode()
	twin := *ann // has the secret, but will get no session
	twin.jar, twin.apps = accesstest.Got(cookiejar.New(nil)), b
	twin.jar.SetCookies(accesstest.Got(url.Parse(paste)), ann.jar.Cookies(accesstest.Got(url.Parse(paste))))
	want(t, ann.open(code), "200 ann")
	want(t, twin.open(code), stale)
	want(t, ann.open(code), "200 ann") // by its session

	ann, code = newCode()
	bob := a.logIn("bob")
	bob.step(paste + "/")
	want(t, bob.open(code), "400 this login was not begun in this browser")
	want(t, ann.open(code), stale)

	ann, code = newCode()
	want(t, ann.open(strings.Replace(code, paste, board, 1)), stale)
	a.SetClockAhead(3 * time.Minute)
	want(t, ann.open(code), stale)
}

func TestTicketsCountOnlyWhereTheyBelong(t *testing.T) {
	a, _, _ := newNodes(t)
	ann := a.logIn("ann")
	code := accesstest.Got(url.Parse(ann.step(ann.step(board + "/")))).Query().Get("code")
	want(t, ann.open(paste+"/"), "200 ann")
	session := accesstest.Got(ann.request("GET", paste).Cookie("__Host-erwik_app")).Value
	login := accesstest.Got(ann.request("GET", wiki).Cookie(logins.Cookie)).Value
	for _, c := range []struct{ address, cookie string }{
		{board, "__Host-erwik_app=" + session},
		{board, "__Host-erwik_app=" + code},
		{board, "__Host-erwik_app=" + login},
		{board, "erwik_session=" + login},
		{paste, "erwik_app=" + session}, // a sibling name could have set it
		{wiki, "erwik_session=" + session},
		{wiki, "erwik_session=" + code},
	} {
		want(t, ann.send("GET", c.address+"/", "Cookie", c.cookie), "401")
	}
}

func TestHandoverKeepsHTTPS(t *testing.T) {
	a, _, _ := newNodes(t)
	ann := a.logIn("ann")
	handover := ann.step(paste + "/")
	want(t, ann.open(strings.Replace(handover, "app=https", "app=http", 1)), "403 the wiki has HTTPS")
	want(t, ann.open(strings.Replace(handover, "paste.example", "other.example", 1)), "403 no app has the name")
	want(t, ann.open("http://paste.example.org/x"), "200 ann at /x")
	want(t, ann.open("http://board.example.org/.erwik/login"), "403 the wiki has HTTPS") // as behind a proxy that does not say so
}

func TestWhoIsAllowed(t *testing.T) {
	a, _, _ := newNodes(t)
	a.Add("root", api.RoleAdmin)
	a.Add("rita", api.RoleReader)
	a.AddExternal("carl")
	a.Group("crew", "bob carl", "")
	tokens := map[string]string{}
	for _, name := range []string{"ann", "bob", "carl", "rita", "root"} {
		tokens[name] = "Bearer " + a.Token(name).Secret
	}
	program := a.logIn("ann")
	for allow, wanted := range map[string]string{
		"": "ann bob rita root", "users carl": "ann bob carl rita root", "@crew": "bob carl root", "Ann": "ann root", "admins": "root",
	} {
		a.deploy("paste", strings.Fields(allow)...)
		var admitted, listed []string
		for _, name := range slices.Sorted(maps.Keys(tokens)) {
			if strings.HasPrefix(program.send("POST", paste+"/", "Authorization", tokens[name]), "200 "+name) {
				admitted = append(admitted, name)
			}
			open := a.gate().OpenTo(a.Principal(program.request("GET", wiki, "Authorization", tokens[name])))
			if slices.ContainsFunc(open, func(app api.App) bool { return app.Service == "paste" }) {
				listed = append(listed, name)
			}
		}
		if strings.Join(admitted, " ") != wanted || !slices.Equal(listed, admitted) {
			t.Errorf("--allow %q admits %v, and is listed for %v; want %s", allow, admitted, listed, wanted)
		}
	}
	a.deploy("paste", "bob")
	want(t, program.open(paste+"/"), "403 the user ann may not use the app paste")
	accesstest.WantError(t, accesstest.Failure(a.Rules.ParseAllowed([]string{"everyone"})), "--external")

	reading := "Bearer " + accesstest.Got(a.Accounts.NewToken(t.Context(), accesstest.ByOperator, "ann", api.TokenRequest{Scope: "read"})).Secret
	want(t, program.send("GET", board+"/", "Authorization", reading), "200 ann")
	want(t, program.send("POST", board+"/", "Authorization", reading), "403 the user ann may not change anything")
	want(t, program.send("GET", board+"/", "Authorization", reading, "Upgrade", "websocket"), "403")
}

func TestSessionEndsWithTheLogin(t *testing.T) {
	for name, end := range map[string]func(a, b *node, ann *browser){
		"logout":                          func(a, _ *node, ann *browser) { a.Must(a.Logins.Logout(ann.request("POST", wiki))) },
		"suspension":                      func(a, _ *node, _ *browser) { a.Must(a.Logins.Suspend(a.T.Context(), accesstest.ByOperator, "ann")) },
		"group":                           func(a, _ *node, _ *browser) { a.Group("crew", "bob", "ann") },
		"new password":                    func(a, _ *node, _ *browser) { a.Set("ann", api.UserRequest{Password: accesstest.GoodPassword + "s"}) },
		"ban of the node of the login":    func(a, b *node, _ *browser) { b.Ban(a.Replica) },
		"ban of the node of the handover": func(a, b *node, _ *browser) { a.Ban(b.Replica) },
	} {
		t.Run(name, func(t *testing.T) {
			a, b, c := newNodes(t)
			a.Group("crew", "ann", "")
			a.deploy("paste", "@crew")
			accesstest.Heal(a.Replica, b.Replica, c.Replica)
			ann := a.logIn("ann")
			ann.wiki, ann.apps = b, c
			want(t, ann.open(paste+"/"), `200 ann at / "" [crew]`)
			end(a, b, ann)
			want(t, ann.send("GET", paste+"/"), "200 ann") // c has not heard of it
			accesstest.Heal(a.Replica, b.Replica, c.Replica)
			want(t, ann.send("GET", paste+"/"), "40")
		})
	}
}

func TestIdleTimeout(t *testing.T) {
	a, _, _ := newNodes(t)
	a.Configure(api.LoginSettingsRequest{IdleTimeout: new("10m")})
	ann := a.logIn("ann")
	a.SetClockAhead(9 * time.Minute)
	want(t, ann.open(paste+"/"), "200 ann")
	a.SetClockAhead(18 * time.Minute)
	want(t, ann.send("POST", paste+"/"), "200 ann")
	a.SetClockAhead(27 * time.Minute)
	want(t, ann.send("GET", paste+"/poll"), "200 ann")
	a.SetClockAhead(29 * time.Minute)
	want(t, ann.send("GET", paste+"/poll"), "401")
}

func TestOtherOriginsCanOnlyLink(t *testing.T) {
	a, _, _ := newNodes(t)
	ann := a.logIn("ann")
	want(t, ann.open(paste+"/"), "200 ann")
	fetched := func(site, mode, destination string) []string {
		return []string{"Sec-Fetch-Site", site, "Sec-Fetch-Mode", mode, "Sec-Fetch-Dest", destination}
	}
	for _, c := range []struct {
		method string
		header []string
		want   string
	}{
		{"GET", fetched("same-site", "navigate", "document"), "200"},
		{"POST", fetched("same-origin", "cors", "empty"), "200"},
		{"POST", []string{"Origin", paste}, "200"},
		{"POST", fetched("same-site", "navigate", "document"), "403"},
		{"GET", fetched("same-site", "navigate", "iframe"), "403"},
		{"GET", fetched("same-site", "no-cors", "script"), "403"},
		{"GET", []string{"Origin", board, "Upgrade", "websocket"}, "403"},
		{"POST", []string{"Origin", "null"}, "403"},
		{"POST", []string{"Origin", board, "Authorization", "Bearer of-the-app"}, "403"},
		{"POST", []string{"Origin", board, "Authorization", "Bearer " + a.Token("bob").Secret}, "200 bob"},
	} {
		if got := ann.send(c.method, paste+"/", c.header...); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s with %q: got %q, want %s", c.method, c.header, got, c.want)
		}
	}
}

func TestChosenAddressIsNotPassedOn(t *testing.T) {
	a, _, _ := newNodes(t)
	ann := a.logIn("ann")
	herself := a.Principal(ann.request("GET", wiki)).Identity
	setAddress := func(by authz.Identity, address string) error {
		return accesstest.Failure(a.Accounts.SetUser(t.Context(), by, "ann", api.UserRequest{Email: &address}))
	}
	a.Set("bob", api.UserRequest{Email: new("bob@example.org")})
	a.Must(setAddress(accesstest.ByOperator, "ann@example.org"))
	a.Must(setAddress(herself, "ann@example.org"))
	want(t, ann.open(paste+"/"), `200 ann at / "ann@example.org"`)
	a.Must(setAddress(herself, "bob@example.org"))
	want(t, ann.open(paste+"/"), `200 ann at / ""`)
	accesstest.WantError(t, setAddress(accesstest.ByOperator, "bob@example.org"), "bob has this address")
	a.Must(setAddress(herself, "new@example.org"))
	a.Must(setAddress(accesstest.ByOperator, "new@example.org"))
	want(t, ann.open(paste+"/"), `200 ann at / "new@example.org"`)
}

func TestUsersOfAProxy(t *testing.T) {
	a, _, _ := newNodes(t)
	a.SetSSO(sso.Options{UserHeader: "User", GroupsHeader: "Groups"})
	a.Group("crew", "bob", "")
	a.deploy("paste", "@crew")
	kim := &browser{t, accesstest.Got(cookiejar.New(nil)), a, a}
	want(t, kim.send("GET", paste+"/", "User", "kim", "Groups", "crew"), "401")
	a.viaProxy = true
	want(t, kim.send("GET", paste+"/", "User", "kim", "Groups", "crew"), `200 kim at / "" [crew]`)
	want(t, kim.send("GET", paste+"/", "User", "kim"), "403")
	want(t, kim.send("GET", kim.step(board+"/"), "User", "kim"), "403 a proxy or a token has logged you in")
}

func TestNextUserOfABrowserGetsNoCookiesOfTheApp(t *testing.T) {
	a, _, _ := newNodes(t)
	b := a.logIn("ann")
	want(t, b.open(paste+"/"), "200 ann")
	b.jar.SetCookies(accesstest.Got(url.Parse(paste)), []*http.Cookie{{Name: "sessionid", Value: "of-ann", Path: "/"}})
	for _, next := range []struct {
		name    string
		cookies int
	}{{"ann", 1}, {"bob", 0}} {
		a.Must(a.Logins.Logout(b.request("POST", wiki)))
		b.jar.SetCookies(a.url, a.logIn(next.name).jar.Cookies(a.url))
		want(t, b.open(paste+"/"), "200 "+next.name)
		if got := b.request("GET", paste).CookiesNamed("sessionid"); len(got) != next.cookies {
			t.Errorf("%s has the cookies %v, want %d", next.name, got, next.cookies)
		}
	}
}
