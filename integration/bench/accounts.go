//go:build linux

package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
)

const (
	benchUsers, benchGroups, benchRules = 1000, 50, 200

	accountsMethod = "The wiki of the views twice: open, and with 1,000 users in 50 groups and 200 rules, which hide half of the pages from " +
		"most users. Each connection has the cookie of another user."
)

// operator calls the API of a node with its operator key. After the first error it does nothing.
type operator struct {
	address, key string
	err          error
}

func (b *bench) operatorOf(p *process, name string) *operator {
	key, err := os.ReadFile(filepath.Join(b.dir, name, "operator.key"))
	return &operator{p.address, strings.TrimSpace(string(key)), err}
}

func (o *operator) send(method, path, body string) (response []byte) {
	if o.err == nil {
		var status int
		if status, response, o.err = sendWithToken(o.address, o.key, method, path, body); o.err == nil && status/100 != 2 {
			o.err = fmt.Errorf("%s %s: %s", method, path, response)
		}
	}
	return response
}

func sendWithToken(address, token, method, path, body string) (status int, response []byte, err error) {
	return sendTo(address, token, method, "/-/api/v1/"+path, body)
}

func sendTo(address, token, method, path, body string) (status int, response []byte, err error) {
	r, err := http.NewRequest(method, "http://"+address+path, strings.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	r.Header = http.Header{"Authorization": {"Bearer " + token}, "Content-Type": {"application/json"}}
	got, err := http.DefaultClient.Do(r)
	if err != nil {
		return 0, nil, err
	}
	defer got.Body.Close()
	response, err = io.ReadAll(got.Body)
	return got.StatusCode, response, err
}

func (o *operator) addAccounts() {
	for i := range benchUsers {
		o.send("POST", "users", fmt.Sprintf(`{"name": "u%d", "role": "editor"}`, i))
		o.send("PATCH", fmt.Sprint("groups/g", i%benchGroups), fmt.Sprintf(`{"add": ["u%d"]}`, i))
	}
	o.send("PUT", "access/rules", `{"folder": "/", "read": ["users"], "write": ["users"], "confirm": true}`)
	for i := range benchRules - 1 {
		o.send("PUT", "access/rules", fmt.Sprintf(`{"folder": "f%d", "read": ["@g%d"], "write": ["users"]}`, 20+i, i%benchGroups))
	}
}

// cookies logs in one user for each connection.
func (o *operator) cookies() (all []string, err error) {
	client := &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	for i := range viewers {
		name := fmt.Sprint("u", i)
		o.send("PATCH", "users/"+name, `{"password": "words of a benchmark"}`)
		response, err := client.PostForm("http://"+o.address+"/-/login/password", url.Values{"name": {name}, "password": {"words of a benchmark"}})
		if err = cmp.Or(o.err, err); err != nil {
			return nil, err
		}
		response.Body.Close()
		cookie, _, _ := strings.Cut(response.Header.Get("Set-Cookie"), ";")
		all = append(all, cookie)
	}
	return all, nil
}

func (b *bench) accounts() error {
	folder := filepath.Join(b.dir, "input")
	err := errors.Join(writePages(folder, viewedPages), writeFile(filepath.Join(folder, "f0", "Hot.md"), newWriter().page(3700, viewedPages)))
	if err != nil {
		return err
	}
	open, err := b.nodeWith("open", folder)
	if err != nil {
		return err
	}
	defer open.stop()
	closed, err := b.nodeWith("closed", folder)
	if err != nil {
		return err
	}
	defer closed.stop()
	old, err := b.releasedNodeWith("released", folder)
	if err != nil {
		return err
	}
	defer old.stop()
	cookies, err := b.logIn(closed, "closed")
	if err != nil {
		return err
	}
	oldCookies, err := b.logIn(old, "released")
	if err != nil {
		return err
	}
	group{closed, old}.rest()
	word := url.QueryEscape(strings.Fields(newWriter().words(1))[0])
	for _, work := range [][2]string{{"views of a hot page", "/f0/Hot"}, {"searches", "/-/api/v1/search?limit=10&q=" + word}} {
		got, err := b.guardedRates(
			b.loading(closed, viewers, getWithCookies(work[1], cookies)),
			b.loading(old, viewers, getWithCookies(work[1], oldCookies)),
			b.loading(open, viewers, get(work[1])))
		if err != nil {
			return err
		}
		b.add(got.row(work[0]+" by logged-in users", "open wiki").inPlaceOf("a ratio ≥ 0.8"))
	}
	return b.revocation()
}

// logIn gives a node its accounts, and returns a cookie for each connection.
func (b *bench) logIn(p *process, name string) (cookies []string, err error) {
	admin := b.operatorOf(p, name)
	admin.addAccounts()
	return admin.cookies()
}

func getWithCookies(path string, cookies []string) requests {
	return func(client, _ int, buf []byte) []byte {
		return fmt.Appendf(buf, "GET %s HTTP/1.1\r\nHost: localhost\r\nCookie: %s\r\n\r\n", path, cookies[client])
	}
}

// revocation measures from the request that revokes a token until ten nodes refuse it.
func (b *bench) revocation() error {
	first, err := b.node("r0")
	if err != nil {
		return err
	}
	defer first.stop()
	admin, nodes := b.operatorOf(first, "r0"), []*process{first}
	admin.addAccounts()
	for i := 1; i < 10; i++ {
		p, err := b.node(fmt.Sprint("r", i), "--join", first.address)
		if err != nil {
			return err
		}
		defer p.stop()
		nodes = append(nodes, p)
	}
	var slowest time.Duration
	for range 5 {
		var token api.Token
		err := json.Unmarshal(admin.send("POST", "users/u0/tokens", "{}"), &token)
		if err := cmp.Or(admin.err, err, awaitTokenStatus(nodes, token.Secret, http.StatusOK)); err != nil {
			return err
		}
		begin := time.Now()
		admin.send("DELETE", "users/u0/tokens/"+token.ID, "")
		if err := cmp.Or(admin.err, awaitTokenStatus(nodes, token.Secret, http.StatusUnauthorized)); err != nil {
			return err
		}
		slowest = max(slowest, time.Since(begin))
	}
	b.bar("a revoked token is refused by ten nodes, slowest of five", ms(slowest), 2000, "ms", false)
	return nil
}

func awaitTokenStatus(nodes []*process, token string, want int) error {
	for poll, late := time.Tick(2*time.Millisecond), time.Now().Add(time.Minute); len(nodes) > 0; {
		switch status, _, err := sendWithToken(nodes[0].address, token, "GET", "pages/Home", ""); {
		case status == want:
			nodes = nodes[1:]
		case err != nil || (<-poll).After(late):
			return cmp.Or(err, fmt.Errorf("%s responds with %d, want %d", nodes[0].address, status, want))
		}
	}
	return nil
}
