package integration

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

// features uses accounts, comments, keys, kept messages, a deployed service and credits, and remembers what every
// node must show of them. Commands run with the node's own binary, so this works with each release from f1db717 on.
// The exported fields are stored beside the data of a release.
type features struct {
	Admin, Ann string            // tokens; Ann is in the group that reads Board, and pays for calls
	Revoked    string            // a token of Ann
	Removed    string            // the token of a removed user
	Readers    map[string]string // tokens by user
	Thread     string            // the ID of the open thread
	Comments   []string          // of both threads, as "author: text"
	Keys       map[string]string // SHA-256 of the value by key
	Messages   []string
	Version    string // what the service responds
	Balance    int64  // of Ann
	Rounds     int

	Options   featureOptions
	Chapters  []string // the pages of Handbook, in their order
	Suspended []string // tokens of suspended users
	Notes     string   // what the app has in its volume

	login string // the cookie of the latest login; it expires, so it is not stored
}

const callPrice = 2

// featureNode describes a node that has a broker and runs scripts and processes.
func (w *network) featureNode(dir, host string) *node {
	n := w.storedNode(dir, host)
	n.args = []string{"--runtime", "js,process"}
	return n
}

// asOperator runs a command of the node's own binary with its operator key.
func (n *node) asOperator(args ...string) string {
	n.t.Helper()
	return n.command(append(args, "--data", n.dir)...)
}

// awaitOperator repeats an idempotent command until it succeeds.
func (n *node) awaitOperator(args ...string) {
	n.t.Helper()
	line := slices.Concat([]string{n.executable()}, args, []string{"--data", n.dir})
	eventually(n.t, fmt.Sprint(n.name, args), func() error {
		if out, err := n.here(line...); err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
}

// send demands a 2xx response to a request below the API, and returns its body.
func (n *node) send(token, method, path, body string) string {
	n.t.Helper()
	status, response, _ := strings.Cut(n.exchange(token, method, path, body), " ")
	if status[0] != '2' {
		n.t.Fatalf("%s: %s %s: %s %.500s", n.name, method, path, status, response)
	}
	return response
}

// getAs reads JSON below the API with a token.
func (n *node) getAs(token, path string, v any) error {
	response := n.exchange(token, "GET", path, "")
	body, ok := strings.CutPrefix(response, "200 ")
	if !ok {
		return fmt.Errorf("GET %s: %.300s", path, response)
	}
	return json.Unmarshal([]byte(body), v)
}

// beginFeatures switches all features on. The nodes must be all members.
func beginFeatures(options featureOptions, nodes ...*node) *features {
	n := nodes[0]
	f := &features{Options: options, Readers: map[string]string{}, Keys: map[string]string{}}
	n.mustPut("Board/Pay", "salaries\n")
	n.mustPut("Plan", "Close the blue valve.\n")
	f.addAccounts(n)
	n.awaitOperator("credit", "enable")
	n.awaitOperator("topic", "keep", "orders.>", "--for", "876000h")
	n.send(f.Ann, "PUT", "kv/shop/deleted", "gone")
	n.send(f.Ann, "DELETE", "kv/shop/deleted", "")
	resolved := f.comment(n, "Which valve?", `"quote": "blue valve"`)
	n.send(f.Ann, "PATCH", "comments/Plan", fmt.Sprintf(`{"id": %q, "resolved": true}`, resolved))
	f.Thread = f.comment(n, "Grüße, @bob", `"quote": "Close"`)
	f.beginOptions(n)
	awaitEqual(n.t, nodes...)
	return f
}

func (f *features) addAccounts(n *node) {
	n.asOperator("user", "add", "root", "--role", "admin")
	n.asOperator("user", "add", "ann", "--role", "editor", "--password-file", secretFile(n.t, testPassword))
	n.asOperator("user", "add", "bob", "--role", "editor", "--email", "bob@example.org")
	n.asOperator("user", "add", "eve", "--role", "admin")
	f.Admin = n.asOperator("user", "token", "root")
	f.Ann = n.asOperator("user", "token", "ann", "--spend", "100000", "--label", "laptop")
	f.Revoked = n.asOperator("user", "token", "ann")
	f.Removed = n.asOperator("user", "token", "eve")
	n.asOperator("user", "token", "ann", "--revoke", f.Revoked)
	n.asOperator("user", "rm", "eve")
	n.asOperator("group", "add", "board", "ann")
	n.awaitOperator("access", "set", "Board", "--read", "@board", "--write", "@board", "--yes")
}

// comment adds a comment with one further JSON field, and returns its ID.
func (f *features) comment(n *node, text, field string) string {
	var added api.Comment
	response := n.send(f.Ann, "POST", "comments/Plan", fmt.Sprintf(`{"text": %q, %s}`, text, field))
	noError(n.t, json.Unmarshal([]byte(response), &added))
	f.Comments = append(f.Comments, "ann: "+text)
	return added.ID
}

// use changes something in each feature, at a node that has all earlier changes and a neighbor with a broker.
func (f *features) use(n *node) {
	f.Rounds++
	name := fmt.Sprint("round-", f.Rounds)

	n.asOperator("user", "add", name, "--role", "reader")
	f.Readers[name] = n.asOperator("user", "token", name)

	f.comment(n, name, fmt.Sprintf(`"reply_to": %q`, f.Thread))

	object := strings.Repeat(name+"\n", 10_000)
	for key, value := range map[string]string{name: "value of " + name, "latest": name, "object-" + name: object} {
		n.send(f.Ann, "PUT", "kv/shop/"+key, value)
		f.Keys[key] = fmt.Sprintf("%x", sha256.Sum256([]byte(value)))
	}

	n.awaitBody("topics", "orders.")
	n.send(f.Ann, "POST", "topics/orders.new", name)
	f.Messages = append(f.Messages, name)

	n.asOperator("credit", "grant", "ann", "1000", "--memo", name)
	f.Balance += 1000

	f.Version = "deployed in " + name
	script := filepath.Join(sourceDir(n.t, "paid.js", returning(f.Version)), "paid.js")
	n.asOperator("run", script, "--name", strings.TrimSuffix(filepath.Base(script), ".js"),
		"--price", fmt.Sprint(callPrice), "--owner", "bob", "--prefer", "node=e1")

	f.useOptions(n, name)
}

// want waits until each node shows everything. It pays for calls at each of them.
func (f *features) want(nodes ...*node) {
	for _, n := range nodes {
		for _, feature := range []struct {
			name  string
			check func(*node) error
		}{
			{"accounts", f.checkAccounts}, {"logins", f.checkLogins}, {"comments", f.checkComments}, {"keys", f.checkKeys},
			{"kept messages", f.checkMessages}, {"the service", f.callService},
			{"the order", f.checkOrder}, {"the login rules", f.checkLoginRules}, {"the app", f.checkApp},
		} {
			eventually(n.t, n.name+" has "+feature.name, func() error { return feature.check(n) })
		}
	}
	for _, n := range nodes {
		eventually(n.t, n.name+" has the credits", func() error { return f.checkCredits(n) })
	}
}

func (f *features) checkAccounts(n *node) error {
	problems := []error{
		holds(n.exchange(f.Ann, "GET", "/Board/Pay.md", ""), "200 salaries"),
		holds(n.exchange(f.Admin, "GET", "users/bob", ""), "bob@example.org"),
	}
	refusals := map[string]string{"": "404 ", f.Revoked: "401 ", f.Removed: "401 "}
	for _, token := range f.Readers {
		refusals[token] = "404 " // an unknown token would get 401
	}
	for token, want := range refusals {
		got := n.exchange(token, "GET", "pages/Board/Pay", "")
		if !strings.HasPrefix(got, want) {
			problems = append(problems, fmt.Errorf("token %q gets %.100s, want %s", token, got, want))
		}
	}
	return errors.Join(problems...)
}

// checkLogins uses the previous login, which another node or release may have made, and logs in anew.
func (f *features) checkLogins(n *node) error {
	if f.login != "" {
		if err := n.readsBoard(f.login); err != nil {
			return err
		}
	}
	form := url.Values{"name": {"ann"}, "password": {testPassword}}
	client := *n.client
	client.Timeout = patience
	client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	response, err := client.PostForm("http://"+n.address+"/-/login/password", form)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	var cookies []string
	for _, c := range response.Cookies() {
		cookies = append(cookies, c.Name+"="+c.Value)
	}
	login := strings.Join(cookies, "; ")
	if err := n.readsBoard(login); err != nil {
		return fmt.Errorf("after a login with status %d: %w", response.StatusCode, err)
	}
	f.login = login
	return nil
}

func (n *node) readsBoard(cookie string) error {
	status, text, err := n.do("GET", "/Board/Pay.md", map[string]string{"Cookie": cookie}, nil)
	if err != nil || !bytes.Equal(text, []byte("salaries\n")) {
		return fmt.Errorf("status %d, %v: %.100s", status, err, text)
	}
	return nil
}

func (f *features) checkComments(n *node) error {
	var threads api.List[api.Thread]
	if err := n.getAs(f.Ann, "comments/Plan", &threads); err != nil {
		return err
	}
	got := map[string][]string{}
	for _, thread := range threads.Items {
		about := fmt.Sprintf("%s, resolved: %t", thread.Quote, thread.Resolved)
		for _, c := range thread.Comments {
			got[about] = append(got[about], c.Author+": "+c.Text)
		}
	}
	return same(got, map[string][]string{"blue valve, resolved: true": f.Comments[:1], "Close, resolved: false": f.Comments[1:]})
}

func (f *features) checkKeys(n *node) error {
	var keys api.List[api.Key]
	if err := n.getAs(f.Ann, "kv/shop", &keys); err != nil {
		return err
	}
	got := map[string]string{}
	for _, item := range keys.Items {
		response := n.exchange(f.Ann, "GET", "kv/shop/"+item.Key, "")
		value, ok := strings.CutPrefix(response, "200 ")
		if !ok {
			return fmt.Errorf("%s: %s", item.Key, response)
		}
		got[item.Key] = fmt.Sprintf("%x", sha256.Sum256([]byte(value)))
	}
	return same(got, f.Keys)
}

func (f *features) checkMessages(n *node) error {
	if err := holds(n.exchange(f.Ann, "GET", "topics", ""), "orders."); err != nil {
		return err
	}
	replayed, err := n.replay(f.Ann, "orders.>")
	slices.Sort(replayed) // origins have no order among them
	return errors.Join(err, same(replayed, slices.Sorted(slices.Values(f.Messages))))
}

// callService counts each successful call, also one to an earlier version.
func (f *features) callService(n *node) error {
	response := n.exchange(f.Ann, "GET", "/-/call/paid/", "")
	if strings.HasPrefix(response, "200 ") {
		f.Balance -= callPrice
	}
	return same(response, "200 "+f.Version)
}

func (f *features) checkCredits(n *node) error {
	var account api.Balance
	var statement api.List[api.Posting]
	err := errors.Join(n.getAs(f.Ann, "credit/balance", &account), n.getAs(f.Ann, "credit/statement", &statement))
	sums := map[string]int64{}
	for _, posting := range statement.Items {
		sums[posting.Kind+" "+posting.Counterparty] += posting.Amount
	}
	granted := 1000 * int64(f.Rounds)
	want := map[string]int64{"grant system:mint": granted, "calls bob": f.Balance - granted}
	return errors.Join(err, same(account.Balance, f.Balance), same(sums, want))
}

// same returns an error unless two values print alike.
func same[T any](got, want T) error {
	if fmt.Sprint(got) != fmt.Sprint(want) {
		return fmt.Errorf("got %v, want %v", got, want)
	}
	return nil
}

// wantNoAlarms checks the logs for signs that releases misread one another.
func wantNoAlarms(t testing.TB, nodes ...*node) {
	t.Helper()
	for _, n := range nodes {
		for _, alarm := range []string{"alarm=hostile", "alarm=state"} {
			if strings.Contains(n.log.String(), alarm) {
				t.Errorf("%s: %s", n.name, lineWith(n.log.String(), alarm))
			}
		}
	}
}
