//go:build network || compat

package compat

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

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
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
	Erased    []string // addresses of erased revisions

	Contractor string // the token of an external user

	login string // the cookie of the latest login; it expires, so it is not stored
}

const callPrice = 2

// featureNode describes a node that has a broker and runs scripts and processes.
func featureNode(w *harness.Network, dir, host string) *harness.Node {
	n := storedNode(w, dir, host)
	n.Args = []string{"--runtime", "js,process"}
	return n
}

// beginFeatures switches all features on. The nodes must be all members.
func beginFeatures(options featureOptions, nodes ...*harness.Node) *features {
	n := nodes[0]
	f := &features{Options: options, Readers: map[string]string{}, Keys: map[string]string{}}
	n.MustPut("Board/Pay", "salaries\n")
	n.MustPut("Plan", "Close the blue valve.\n")
	f.addAccounts(n)
	n.AwaitOperator("credit", "enable")
	n.AwaitOperator("topic", "keep", "orders.>", "--for", "876000h")
	n.Send(f.Ann, "PUT", "kv/shop/deleted", "gone")
	n.Send(f.Ann, "DELETE", "kv/shop/deleted", "")
	resolved := f.comment(n, "Which valve?", `"quote": "blue valve"`)
	n.Send(f.Ann, "PATCH", "comments/Plan", fmt.Sprintf(`{"id": %q, "resolved": true}`, resolved))
	f.Thread = f.comment(n, "Grüße, @bob", `"quote": "Close"`)
	f.beginOptions(n)
	harness.AwaitEqual(n.T, nodes...)
	return f
}

func (f *features) addAccounts(n *harness.Node) {
	n.AsOperator("user", "add", "root", "--role", "admin")
	if n.Binary == "" { // the first account has closed the wiki, which no earlier release does
		n.AsOperator("access", "rm", "/")
	}
	n.AsOperator("user", "add", "ann", "--role", "editor", "--password-file", harness.SecretFile(n.T, harness.Password))
	n.AsOperator("user", "add", "bob", "--role", "editor", "--email", "bob@example.org")
	n.AsOperator("user", "add", "eve", "--role", "admin")
	f.Admin = n.AsOperator("user", "token", "root")
	f.Ann = n.AsOperator("user", "token", "ann", "--spend", "100000", "--label", "laptop")
	f.Revoked = n.AsOperator("user", "token", "ann")
	f.Removed = n.AsOperator("user", "token", "eve")
	n.AsOperator("user", "token", "ann", "--revoke", f.Revoked)
	n.AsOperator("user", "rm", "eve")
	n.AsOperator("group", "add", "board", "ann")
	n.AwaitOperator("access", "set", "Board", "--read", "@board", "--write", "@board", "--yes")
}

// comment adds a comment with one further JSON field, and returns its ID.
func (f *features) comment(n *harness.Node, text, field string) string {
	var added api.Comment
	response := n.Send(f.Ann, "POST", "comments/Plan", fmt.Sprintf(`{"text": %q, %s}`, text, field))
	harness.NoError(n.T, json.Unmarshal([]byte(response), &added))
	f.Comments = append(f.Comments, "ann: "+text)
	return added.ID
}

// use changes something in each feature, at a node that has all earlier changes and a neighbor with a broker.
func (f *features) use(n *harness.Node) {
	f.Rounds++
	name := fmt.Sprint("round-", f.Rounds)

	n.AsOperator("user", "add", name, "--role", "reader")
	f.Readers[name] = n.AsOperator("user", "token", name)

	f.comment(n, name, fmt.Sprintf(`"reply_to": %q`, f.Thread))

	object := strings.Repeat(name+"\n", 10_000)
	for key, value := range map[string]string{name: "value of " + name, "latest": name, "object-" + name: object} {
		n.Send(f.Ann, "PUT", "kv/shop/"+key, value)
		f.Keys[key] = fmt.Sprintf("%x", sha256.Sum256([]byte(value)))
	}

	n.AwaitBody("topics", "orders.")
	n.Send(f.Ann, "POST", "topics/orders.new", name)
	f.Messages = append(f.Messages, name)

	n.AsOperator("credit", "grant", "ann", "1000", "--memo", name)
	f.Balance += 1000

	f.Version = "deployed in " + name
	script := filepath.Join(harness.SourceDir(n.T, "paid.js", harness.Returning(f.Version)), "paid.js")
	n.AsOperator("run", script, "--name", strings.TrimSuffix(filepath.Base(script), ".js"),
		"--price", fmt.Sprint(callPrice), "--owner", "bob", "--prefer", "node=e1")

	f.useOptions(n, name)
}

// want waits until each node shows everything. It pays for calls at each of them.
func (f *features) want(nodes ...*harness.Node) {
	for _, n := range nodes {
		for _, feature := range []struct {
			name  string
			check func(*harness.Node) error
		}{
			{"accounts", f.checkAccounts}, {"logins", f.checkLogins}, {"comments", f.checkComments}, {"keys", f.checkKeys},
			{"kept messages", f.checkMessages}, {"the service", f.callService},
			{"the order", f.checkOrder}, {"the login rules", f.checkLoginRules}, {"the app", f.checkApp},
			{"the erasures", f.checkErasures}, {"the shared saves", f.checkTogether}, {"the newer services", f.checkNewerServices},
			{"the large file", f.checkLargeFile}, {"the stored layout", f.checkLayout},
			{"the marked ban", f.checkMarkedBan}, {"the external user", f.checkExternalUser},
		} {
			timing.Eventually(n.T, n.Name+" has "+feature.name, func() error { return feature.check(n) })
		}
	}
	for _, n := range nodes {
		timing.Eventually(n.T, n.Name+" has the credits", func() error { return f.checkCredits(n) })
	}
}

func (f *features) checkAccounts(n *harness.Node) error {
	problems := []error{
		harness.Holds(n.Exchange(f.Ann, "GET", "/Board/Pay.md", ""), "200 salaries"),
		harness.Holds(n.Exchange(f.Admin, "GET", "users/bob", ""), "bob@example.org"),
	}
	refusals := map[string]string{"": "404 ", f.Revoked: "401 ", f.Removed: "401 "}
	for _, token := range f.Readers {
		refusals[token] = "404 " // an unknown token would get 401
	}
	for token, want := range refusals {
		got := n.Exchange(token, "GET", "pages/Board/Pay", "")
		if !strings.HasPrefix(got, want) {
			problems = append(problems, fmt.Errorf("token %q gets %.100s, want %s", token, got, want))
		}
	}
	return errors.Join(problems...)
}

// checkLogins uses the previous login, which another node or release may have made, and logs in anew.
func (f *features) checkLogins(n *harness.Node) error {
	if f.login != "" {
		if err := readsBoard(n, f.login); err != nil {
			return err
		}
	}
	form := url.Values{"name": {"ann"}, "password": {harness.Password}}
	client := *n.Client
	client.Timeout = timing.Patience
	client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	response, err := client.PostForm("http://"+n.Address+"/-/login/password", form)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	var cookies []string
	for _, c := range response.Cookies() {
		cookies = append(cookies, c.Name+"="+c.Value)
	}
	login := strings.Join(cookies, "; ")
	if err := readsBoard(n, login); err != nil {
		return fmt.Errorf("after a login with status %d: %w", response.StatusCode, err)
	}
	f.login = login
	return nil
}

func readsBoard(n *harness.Node, cookie string) error {
	status, text, err := n.Do("GET", "/Board/Pay.md", map[string]string{"Cookie": cookie}, nil)
	if err != nil || !bytes.Equal(text, []byte("salaries\n")) {
		return fmt.Errorf("status %d, %v: %.100s", status, err, text)
	}
	return nil
}

func (f *features) checkComments(n *harness.Node) error {
	var threads api.List[api.Thread]
	if err := n.GetAs(f.Ann, "comments/Plan", &threads); err != nil {
		return err
	}
	got := map[string][]string{}
	for _, thread := range threads.Items {
		about := fmt.Sprintf("%s, resolved: %t", thread.Quote, thread.Resolved)
		for _, c := range thread.Comments {
			got[about] = append(got[about], c.Author+": "+c.Text)
		}
	}
	return harness.Same(got, map[string][]string{"blue valve, resolved: true": f.Comments[:1], "Close, resolved: false": f.Comments[1:]})
}

func (f *features) checkKeys(n *harness.Node) error {
	var keys api.List[api.Key]
	if err := n.GetAs(f.Ann, "kv/shop", &keys); err != nil {
		return err
	}
	got := map[string]string{}
	for _, item := range keys.Items {
		response := n.Exchange(f.Ann, "GET", "kv/shop/"+item.Key, "")
		value, ok := strings.CutPrefix(response, "200 ")
		if !ok {
			return fmt.Errorf("%s: %s", item.Key, response)
		}
		got[item.Key] = fmt.Sprintf("%x", sha256.Sum256([]byte(value)))
	}
	return harness.Same(got, f.Keys)
}

func (f *features) checkMessages(n *harness.Node) error {
	if err := harness.Holds(n.Exchange(f.Ann, "GET", "topics", ""), "orders."); err != nil {
		return err
	}
	replayed, err := replay(n, f.Ann, "orders.>")
	slices.Sort(replayed) // origins have no order among them
	return errors.Join(err, harness.Same(replayed, slices.Sorted(slices.Values(f.Messages))))
}

// callService counts each successful call, also one to an earlier version.
func (f *features) callService(n *harness.Node) error {
	response := n.Exchange(f.Ann, "GET", "/-/call/paid/", "")
	if strings.HasPrefix(response, "200 ") {
		f.Balance -= callPrice
	}
	return harness.Same(response, "200 "+f.Version)
}

func (f *features) checkCredits(n *harness.Node) error {
	var account api.Balance
	var statement api.List[api.Posting]
	err := errors.Join(n.GetAs(f.Ann, "credit/balance", &account), n.GetAs(f.Ann, "credit/statement", &statement))
	sums := map[string]int64{}
	for _, posting := range statement.Items {
		sums[posting.Kind+" "+posting.Counterparty] += posting.Amount
	}
	granted := 1000 * int64(f.Rounds)
	want := map[string]int64{"grant system:mint": granted, "calls bob": f.Balance - granted}
	return errors.Join(err, harness.Same(account.Balance, f.Balance), harness.Same(sums, want))
}

// wantNoAlarms checks the logs for signs that releases misread one another.
func wantNoAlarms(t testing.TB, nodes ...*harness.Node) {
	t.Helper()
	for _, n := range nodes {
		for _, alarm := range []string{"alarm=hostile", "alarm=state"} {
			if strings.Contains(n.Log.String(), alarm) {
				t.Errorf("%s: %s", n.Name, harness.LineWith(n.Log.String(), alarm))
			}
		}
	}
}
