package main

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli/credential"
	"github.com/erwik/erwik/cmd/erwik/cli/helpcmd"
	"github.com/erwik/erwik/cmd/erwik/cli/servicecmd"
	"github.com/erwik/erwik/internal/api"
)

// clientCalls has a call of each command that asks a node. Each list is a column of the table in TestCredentials.
var clientCalls = [][]string{{
	"page get P", "page put P", "page rm P", "page mv P Q", "page log P", "page diff P", "page blame P", "page ls",
	"page revert P 1", "page restore P", "page undo --by ann --since 1h", "file put f", "file get f", "file mv f g",
	"file log f", "file restore f",
	"file rm f", "file ls", "search q", "task ls", "conflicts", "conflicts accept", "export out", "status", "mcp",
	"network events", "id token --key key.pem", "robin z --service s --dry-run", "service register s --address :1",
	"service ls", "service describe s", "service rm s 1", "service watch s", "ps",
}, {
	"kv put b k v", "kv get b k", "kv rm b k", "kv ls", "topic pub s d", "topic sub s", "topic keep s", "topic ls",
}, {
	"network nodes", "network links", "network routes", "network graph", "network sites", "network services",
	"network pending", "network bans",
}, {
	"doctor", "network safe-to-remove",
}, {
	"id", "trust show n", "credit balance", "credit rate", "policy show", "policy explain s",
}, {
	"user add u --role reader", "user ls", "user rm u", "user set u --role reader", "user passwd u", "user invite",
	"user token u", "user invitations", "user logins u", "user suspend u", "user resume u", "user reset-factor u",
	"group add g", "group rm g", "group ls", "access set / --read users --write users", "access ls", "access rm f",
	"access check P", "access link add P", "access link ls", "access link rm 1", "access link forbid",
	"access link allow", "access personal on", "access personal off", "access personal ls", "access personal mine",
	"logins show", "logins set --yes", "logins audit", "settings", "file allow-large", "mail test a", "webhook add u", "webhook ls",
	"webhook rm 1", "webhook test 1", "webhook refused 1", "webhook resend 1", "erase text", "erase revision P 1",
	"erase page P", "erase file f", "erase deleted",
	"erase ls", "erase confirm", "erase cancel i", "run wiki:P", "redeploy s", "logs s", "stop s", "service exec s -- c",
	"rollback s", "volume ls", "volume move s n", "volume rebind s n", "volume rm s --yes", "service export s --kubernetes",
	"kv quota b 1MiB", "topic resend s", "credit enable", "credit grant a 1", "credit revoke a 1", "credit send a 1",
	"credit statement", "policy propose P", "policy approve 1",
}, {
	"network forget n", "network ban n", "network unban n", "network recover", "repair --accept-loss", "folder adopt d", "folder restore",
	"folder confirm",
}, {
	"import notes",
}}

// firstRequest is a transport that refuses all requests, and notes the credential of the first.
type firstRequest struct{ credential string }

func (f *firstRequest) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Path == "/-/healthz" { // asks for the node's release before a change, as a visitor
		return &http.Response{StatusCode: http.StatusOK, Header: http.Header{api.LevelHeader: {api.Level}}, Body: http.NoBody}, nil
	}
	if f.credential == "fails" {
		f.credential = "none"
		if sent, found := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer "); found {
			f.credential = strings.TrimRight(strings.TrimPrefix(sent, "erwu_"), "0")
		}
	}
	body := io.NopCloser(strings.NewReader(`{"title":"Unauthorized","code":"no_token"}`))
	return &http.Response{StatusCode: http.StatusUnauthorized, Header: http.Header{}, Body: body, Request: r}, nil
}

// credentialSent runs a call in a situation, whose words are variables or further arguments. It returns the name of
// the credential, "none" for a request without one, or "fails" if there was no request.
func credentialSent(t *testing.T, call, situation string) string {
	transport := &firstRequest{"fails"}
	original := http.DefaultTransport
	http.DefaultTransport = transport
	defer func() { http.DefaultTransport = original }()
	args, variables := strings.Fields(call), map[string]string{"HOME": "empty"}
	for word := range strings.FieldsSeq(situation) {
		if strings.HasPrefix(word, "--") {
			args = slices.Insert(args, flagsEnd(args), word)
			continue
		}
		name, value, _ := strings.Cut(word, "=")
		variables[name] = value
	}
	if call == "mcp" {
		return credentialOfAgent(t, args, variables, transport)
	}
	run(t.Context(), args, func(name string) string { return variables[name] }, strings.NewReader("text"), io.Discard, io.Discard)
	return transport.credential
}

// flagsEnd returns where a further flag belongs in args.
func flagsEnd(args []string) int {
	if at := slices.Index(args, "--"); at >= 0 {
		return at
	}
	return len(args)
}

// credentialOfAgent makes erwik mcp read a page, and keeps its input open until it has answered.
func credentialOfAgent(t *testing.T, args []string, variables map[string]string, transport *firstRequest) string {
	const requests = `{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-06-18"}}
{"jsonrpc":"2.0","method":"notifications/initialized"}
{"jsonrpc":"2.0","id":2,"method":"tools/call","params":{"name":"search","arguments":{"query":"q"}}}
`
	rest, end := io.Pipe()
	output := writerFunc(func(p []byte) {
		if strings.Contains(string(p), `"id":2`) {
			end.Close()
		}
	})
	input := io.MultiReader(strings.NewReader(requests), rest)
	run(t.Context(), args, func(name string) string { return variables[name] }, input, output, io.Discard)
	return transport.credential
}

type writerFunc func([]byte)

func (f writerFunc) Write(p []byte) (int, error) {
	f(p)
	return len(p), nil
}

// enterMachine makes a working directory in which each file with a credential holds its own name.
func enterMachine(t *testing.T) {
	t.Chdir(t.TempDir())
	padding := strings.Repeat("0", 40)
	for name, content := range map[string]string{
		"typed/operator.key":                   "typed" + padding,
		"named/operator.key":                   "named" + padding,
		"home/.local/share/erwik/operator.key": "home" + padding,
		"notes/A.md":                           "a",
	} {
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// TestCredentials pins what each command sends. Scripts depend on it, so only a cell that says "fails" may change.
func TestCredentials(t *testing.T) {
	enterMachine(t)
	if err := credential.Logins("config/erwik/logins").Store("http://127.0.0.1:8000", "erwu_login"); err != nil {
		t.Fatal(err)
	}
	const (
		home, named, key = "HOME=home ", "ERWIK_DATA=named ", "ERWIK_OPERATOR_KEY=key "
		edit, user       = "ERWIK_EDIT_TOKEN=edit ", "ERWIK_EDIT_TOKEN=erwu_user "
		far, login       = "--node=https://far.invalid ", "XDG_CONFIG_HOME=config "
	)
	for _, row := range []struct{ sent, situation string }{
		// wiki programs network doctor public admin operator import
		{"none  none  none  none  none  fails fails none ", ""},
		{"none  none  none  none  home  home  home  home ", home},
		{"none  none  none  none  none  fails fails none ", home + far},
		{"none  none  named named named named named named", named + home},
		{"none  none  none  none  named named named named", named + far},
		{"none  key   none  none  key   key   key   key  ", key + home},
		{"none  key   key   key   key   key   key   key  ", key + named},
		{"edit  edit  edit  edit  edit  fails fails edit ", edit},
		{"edit  edit  edit  named named named named named", edit + named},
		{"user  user  user  user  user  user  fails user ", user},
		{"user  user  user  named user  user  named named", user + named},
		{"user  user  user  user  key   key   key   key  ", user + key},
		{"typed typed typed typed typed typed typed typed", user + named + far + "--data=typed"},
		{"key   key   key   key   key   key   key   key  ", user + key + "--data=typed"},
		{"fails fails fails fails fails fails fails edit ", edit + "--data=missing"},
		{"login login login login login login fails login", login},
		{"login login login login home  home  home  home ", login + home},
		{"edit  edit  edit  edit  edit  login fails edit ", login + edit},
		{"none  none  none  none  none  fails fails none ", login + far},
	} {
		for column, want := range strings.Fields(row.sent) {
			for _, call := range clientCalls[column] {
				if got := credentialSent(t, call, row.situation); got != want {
					t.Errorf("%s, with %q: %s, want %s", call, row.situation, got, want)
				}
			}
		}
	}
	for _, call := range localCalls {
		if got := credentialSent(t, call.text, user+key+far); got != call.sent {
			t.Errorf("%s: %s, want %s", call.text, got, call.sent)
		}
	}
}

// localCalls ask a node only if they cannot work in its data directory.
var localCalls = []struct{ text, sent string }{{"backup file", "key"}, {"carry notes", "key"}, {"token", "user"}}

// TestEachClientCommandIsPinned: and takes --data.
func TestEachClientCommandIsPinned(t *testing.T) {
	root := newRoot()
	pinned := map[*cobra.Command]bool{}
	for _, call := range slices.Concat(clientCalls...) {
		pinned[helpcmd.CalledBy(root, "erwik "+call)] = true
		if first, _, _ := strings.Cut(call, " "); slices.Contains(servicecmd.ShortNames(), first) {
			pinned[helpcmd.CalledBy(root, "erwik service "+call)] = true // the same function makes both
		}
	}
	for _, call := range localCalls {
		pinned[helpcmd.CalledBy(root, "erwik "+call.text)] = true
	}
	eachCommand(root, func(c *cobra.Command) {
		if c.Flags().Lookup("node") != nil && (!pinned[c] || c.Flags().Lookup("data") == nil) {
			t.Errorf("%s is not in clientCalls, or lacks --data", c.CommandPath())
		}
	})
}
