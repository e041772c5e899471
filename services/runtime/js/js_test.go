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

func echo(_, r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	w.WriteHeader(http.StatusCreated)
	fmt.Fprintf(w, "%s %s %s ", r.Method, r.URL, r.Header.Get("A"))
	io.Copy(w, r.Body)
	return w.Result(), nil
}

func TestHandle(t *testing.T) {
	for _, c := range []struct {
		body   string
		status int
		want   string // in the response, or after a failure in the log
	}{
		{`return [r.method, r.path, r.query.q, r.headers["x-y"], env.K].join()`, 200, "PUT,/a b,ü,z,v"},
		{`return r.query.odd`, 200, "a;b 5%%"},
		{`return {status: 418, body: r.body}`, 418, "\xff\x00"},
		{`return {body: new Uint8Array([104, 105])}`, 200, "hi"},
		{`return {body: {a: [1]}}`, 200, `{"a":[1]}`},
		{`return call("b", "/c?d=e f", {method: "post", headers: {a: 1}, body: "text"})`, 201, "POST /b/c?d=e%20f 1 text"},
		{`globalThis.n = (globalThis.n ?? 0) + 1; return "n" + n`, 200, "n1"},
		{`return eval("'no file'\n//# sourceMappingURL=missing.map")`, 200, "no file"},
		{`return {total: 3}`, 500, `unknown field "total"`},
		{`return {status: 7}`, 500, "want 200 to 599"},
		{`return {headers: {a: "b\r\nc"}}`, 500, "HTTP forbids"},
		{`return`, 500, "returned undefined"},
		{`return Promise.resolve("x")`, 200, "x"},
		{`call()`, 500, "must name a service"},
		{`handle()`, 500, "stack overflow"},
		{`return {get body() { throw new Error("late") }}`, 500, "late"},
		{`for (;;) try { for (;;) {} } catch {}`, 504, "timeout"},
		{`return {get body() { for (;;) {} }}`, 504, "timeout"},
		{`throw {toString() { for (;;) {} }}`, 504, "timeout"},
	} {
		var log strings.Builder
		h, err := NewHandler("\ufeffconst handle = r => {\r\n"+c.body+"}", Host{
			Env: map[string]string{"K": "v"}, Timeout: time.Minute, Log: &log, Call: echo, Stuck: func(err error) { t.Error(err) },
		})
		if err != nil {
			t.Fatal(err)
		}
		if c.status == 504 {
			h.(*handler).Timeout = 10 * time.Millisecond
		}
		for range 2 {
			w, r := httptest.NewRecorder(), httptest.NewRequest("PUT", "/a%20b?q=%C3%BC&odd=a;b+5%25%", strings.NewReader("\xff\x00"))
			r.Header.Set("X-Y", "z")
			h.ServeHTTP(w, r)
			if got := cmp.Or(log.String(), w.Body.String()); w.Code != c.status || !strings.Contains(got, c.want) {
				t.Errorf("%s: %d %.200q, want %d %q", c.body, w.Code, got, c.status, c.want)
			}
		}
	}
}

func TestScriptsThatDoNotLoad(t *testing.T) {
	for source, want := range map[string]string{"": "no function handle", "(": "SyntaxError", "'\xe9'": "not UTF-8", "nothing()": "ReferenceError"} {
		if _, err := NewHandler(source, Host{Timeout: time.Minute}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", source, err, want)
		}
	}
}
