package js

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// serveOnce returns the response of a script to one request, and its log.
func serveOnce(t *testing.T, source string, host Host) (*httptest.ResponseRecorder, string) {
	t.Helper()
	var log strings.Builder
	host.Env, host.Log, host.Trial, host.Timeout = map[string]string{"K": "v"}, &log, true, cmp.Or(host.Timeout, time.Minute)
	host.Stuck = func(err error) { t.Error(err) }
	if host.Call == nil {
		host.Call = echo
	}
	h, err := NewHandler(source, host)
	if err != nil {
		t.Fatalf("%s: %v", source, err)
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest("POST", "/a?q=1", strings.NewReader(`{"n":"ü"}`)))
	return w, log.String()
}

func wantResults(t *testing.T, host Host, cases map[string]string) {
	t.Helper()
	for body, want := range cases {
		w, log := serveOnce(t, `const hex = (b) => Array.from(new Uint8Array(b), (n) => n.toString(16).padStart(2, "0")).join("");
			const utf8 = (s) => new TextEncoder().encode(s);
			async function handle(r) {`+body+"}", host)
		if got := cmp.Or(log, w.Body.String()); !strings.Contains(got, want) {
			t.Errorf("%s\ngives %.300q, want %q", body, got, want)
		}
	}
}

func TestWebAPIs(t *testing.T) {
	const key = `const key = await crypto.subtle.importKey("raw", utf8("Jefe"), {name: "HMAC", hash: "SHA-256"}, false, ["sign", "verify"]);
		const data = utf8("what do ya want for nothing?"), mac = await crypto.subtle.sign("HMAC", key, data);`
	wantResults(t, Host{}, map[string]string{
		`await null; throw new Error("late")`: "Error: late at handle (script:3:",
		`await new Promise(() => {})`:         "nothing will settle",
		`const id = setTimeout(() => { throw 1 }); clearTimeout(id); return await new Promise((done) => setTimeout(done, 2, "woke"))`: "woke",
		`setTimeout(() => {}, 1e9); return "left"`: "left",
		`for (;;) setTimeout(() => {}, 1e9)`:       "1000 timers",
		`const u = new URL("../b c?x=1#h", "https://Example.org/a/d"); u.searchParams.set("y", "ü"); return u.href`:                 "https://example.org/b%20c?x=1&y=%C3%BC#h",
		`return hex(utf8("ü€").slice().buffer) + new TextDecoder().decode(utf8("xü").subarray(1))`:                                  "c3bce282acü",
		`return new TextDecoder().decode(new Uint8Array([0xe2, 0x82, 65]))`:                                                         "\ufffdA",
		`return btoa("ü\0") + atob("/AA").charCodeAt(0) + atob(" aG k= ")`:                                                          "/AA=252hi",
		`const u = new URL("http://bücher.example:80/?a=1+2&a=%zz&b"); u.port = 81; return [u.origin, ...u.searchParams].join("|")`: "http://xn--bcher-kva.example:81|a,1 2|a,%zz|b,",
		`return URL.canParse("/a") + String(new URLSearchParams({"a b": "*~&"}))`:                                                   "falsea+b=*%7E%26",
		`return (await new Response(new URLSearchParams("a=b+c")).formData()).get("a")`:                                             "b c",
		`fetch("http://b.service.erwik/"); return "early"`:                                                                          "a fetch was cancelled",
		`return btoa("€")`: "Latin-1",
		`return hex(await crypto.subtle.digest("SHA-256", utf8("abc")))`: "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad",
		`await crypto.subtle.digest("MD" + 5, utf8(""))`:                 "not MD5",
		key + `return hex(mac)`:                                          "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843", // RFC 4231
		key + `return [await crypto.subtle.verify("HMAC", key, mac, data), await crypto.subtle.verify("HMAC", key, mac, utf8("x"))].join()`:      "true,false",
		`await crypto.subtle.importKey("raw", utf8(env.MISSING), {name: "HMAC", hash: "SHA-1"}, false, [])`:                                      "key is empty",
		`const [a, b] = [crypto.randomUUID(), crypto.randomUUID()]; return String(a !== b && /^\w{8}-\w{4}-4\w{3}-[89ab]\w{3}-\w{12}$/.test(a))`: "true",
		`const a = new Uint32Array(6); crypto.getRandomValues(a.subarray(1, 5)); return [a[0], a[5], a.some((n) => n > 0)].join()`:               "0,0,true",
	})
	w, _ := serveOnce(t, `async function handle() { await new Promise((done) => setTimeout(done, 1e7)) }`, Host{Timeout: 500 * time.Millisecond})
	if w.Code != http.StatusGatewayTimeout {
		t.Errorf("a call that waits too long gets %d", w.Code)
	}
}

func TestFetchParsesItsAddressAsBrowsersDo(t *testing.T) {
	wantResults(t, Host{}, map[string]string{
		`return fetch("http://b.service.erwik/s?q=red boat&r=Möwe#100%")`: "GET /b/s?q=red%20boat&r=M%C3%B6we ",
		`return fetch(" HTTP://B.service.erwik/a/../100%/x%2Fy|z")`:       "GET /b/100%25/x%2Fy%7Cz ",
	})
}

func TestRarerAPIs(t *testing.T) {
	wantResults(t, Host{}, map[string]string{
		`console.time("t"); console.assert(true, "no"); console.assert(false, "yes"); console.timeEnd("t"); return ""`:              "Assertion failed: yes\nt: ",
		`console.table([{a: 1}]); console.count(); return ""`:                                                                       "[{\"a\":1}]\ndefault: 1",
		`return URL.parse("/a") + URL.parse("b", "http://c/").href`:                                                                 "nullhttp://c/b",
		`return JSON.stringify(new TextEncoder().encodeInto("a😀€", new Uint8Array(7)))`:                                             `{"read":3,"written":5}`,
		`return ["a10", "a2"].sort((a, b) => a.localeCompare(b, undefined, {numeric: true})).join()`:                                "a2,a10",
		`return ["ä".localeCompare("z"), "ä".localeCompare("z", "sv"), "ä".localeCompare("A", "de", {sensitivity: "base"})].join()`: "-1,1,0",
	})
}

func TestModules(t *testing.T) {
	for source, want := range map[string]string{
		"export default async (r) => r.path": "/a",
		"// export default\r\nconst s = 'ü export {';\r\n/* 字 */ export default function (r) { return s }":                                         "ü export {",
		"const text = main.name;\nexport default async function main() { return text }":                                                            "main",
		"export const n = 2;\nexport async function handle() { return 'n' + n }":                                                                   "n2",
		"var a = {fetch: () => new Response('b')}, c = 1\nexport {\n  c,\n  a as default\n};":                                                      "b",
		"export default {\n async fetch(r, env) { return Response.json([r.method, r.url, await r.json(), env.K]) }\n}":                             `["POST","http://example.com/a?q=1",{"n":"ü"},"v"]`,
		"export default\nfunction () {\n undeclared = 1 }":                                                                                         "script:3:",
		"export default { fetch(r, env, c) { c.waitUntil(new Promise((done) => setTimeout(done)).then(() => console.log('late'))); return 'a' } }": "late",
		"const URL = 'own'; function fetch() { return URL } function handle() { return fetch() }":                                                  "own",
	} {
		if w, log := serveOnce(t, source, Host{}); !strings.Contains(cmp.Or(log, w.Body.String()), want) {
			t.Errorf("%s\ngives %q %s, want %q", source, w.Body, log, want)
		}
	}
	w, _ := serveOnce(t, `export default () => new Response(null, {status: 303, headers: [["Set-Cookie", "a=1"], ["set-cookie", "b=2"]]})`, Host{})
	if got := fmt.Sprint(w.Code, w.Header()["Set-Cookie"]); got != "303 [a=1 b=2]" {
		t.Errorf("a Response gives %s", got)
	}
}

func TestFetch(t *testing.T) {
	forbidden := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("a forbidden host was reached") }))
	defer forbidden.Close()
	both := make(chan struct{})
	allowed := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch to := r.URL.Query().Get("to"); {
		case to != "":
			http.Redirect(w, r, to, http.StatusFound)
		case r.URL.Path == "/send":
			both <- struct{}{}
		case r.URL.Path == "/receive":
			<-both
		case r.URL.Path == "/large":
			w.Write(make([]byte, maxBody+1))
		default:
			body, _ := io.ReadAll(r.Body)
			fmt.Fprintf(w, `{"got":"%s %s %s"}`, r.Method, r.Header.Get("Content-Type"), body)
		}
	}))
	defer allowed.Close()
	urls := fmt.Sprintf("const allowed = %q, forbidden = %q;", allowed.URL, forbidden.URL)
	wantResults(t, Host{AllowHosts: []string{strings.TrimPrefix(allowed.URL, "http://")}}, map[string]string{
		urls + `return (await (await fetch(allowed, {method: "post", body: new URLSearchParams({a: "b c"})})).json()).got`:       "POST application/x-www-form-urlencoded;charset=UTF-8 a=b+c",
		urls + `const a = await fetch(allowed + "?to=/x"); return [a.ok, a.redirected, a.url.slice(-2)].join()`:                  "true,true,/x",
		urls + `return String((await fetch(allowed + "?to=" + forbidden, {redirect: "manual"})).status)`:                         "302",
		urls + `return (await Promise.all([fetch(allowed + "/send"), fetch(allowed + "/receive")])).map((a) => a.status).join()`: "200,200",
		urls + `await fetch(forbidden)`:                                                                   "--allow-host " + strings.TrimPrefix(forbidden.URL, "http://"),
		urls + `await fetch(allowed + "?to=" + forbidden)`:                                                "--allow-host",
		urls + `await fetch(allowed + "?to=http://echo.service.erwik/")`:                                  "may not redirect to a service",
		urls + `await fetch(allowed + "/large")`:                                                          "at most 8 MiB",
		`await fetch("/relative")`:                                                                        "begins with http",
		`await fetch("http://-.service.erwik/api/v1/status")`:                                             "names no service",
		`return fetch("http://b.service.erwik:8000/c?d", {method: "PUT", headers: {a: 1}, body: "text"})`: "PUT /b/c?d 1 text",
	})
}

func TestTrialNamesWhatIsLacking(t *testing.T) {
	for source, name := range map[string]string{
		`function handle(r) { return r.query.rare ? new Intl.NumberFormat("de").format(1) : "v" }`: "Intl",
		`function handle() { try { return process.env.K } catch (e) { return env.K } }`:            "process",
	} {
		w, log := serveOnce(t, source, Host{})
		if w.Body.String() != "v" || !strings.HasPrefix(log, "warning:") || !strings.Contains(log, "lacks "+name) {
			t.Errorf("%s responds %q, and logs %q", source, w.Body, log)
		}
		var later strings.Builder
		if _, err := NewHandler(source, Host{Timeout: time.Minute, Log: &later}); err != nil || later.Len() > 0 {
			t.Errorf("%s, once deployed: %v, %q", source, err, &later)
		}
	}
}

func TestTrialRefusesWhatFailsToLoad(t *testing.T) {
	for source, name := range map[string]string{
		`const key = process.env.K`: "process",
		`import a from "a"`:         "import of",
		`export { a } from "a"`:     "import of",
		`export * from "a"`:         "import of",
	} {
		_, err := NewHandler(source+"; function handle() {}", Host{Timeout: time.Minute, Trial: true, Log: io.Discard})
		if err == nil || !strings.Contains(err.Error(), "lacks "+name) {
			t.Errorf("%s: %v", source, err)
		}
	}
}

func FuzzWithoutExports(f *testing.F) {
	f.Add("export default function a() {}\nexport { a as handle };\u2028export const b = 1")
	f.Fuzz(func(t *testing.T, source string) {
		script, err := withoutExports(source)
		if err == nil && !strings.Contains(source, "export") && script != source {
			t.Errorf("%q became %q", source, script)
		}
	})
}
