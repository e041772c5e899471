package integration

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/applogin"
	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
)

// door is a way to a service: the address to dial, and the URL to ask for there.
type door struct{ address, url string }

func doorByName(n *harness.Node, app string) door {
	return door{n.Address, "http://" + n.Host(app) + "/"}
}

// open sends a request for a path, and follows no redirect. header holds names and values in turn.
func (d door) open(t *testing.T, path string, header ...string) (*http.Response, error) {
	r, err := http.NewRequestWithContext(t.Context(), "GET", d.url+path, nil)
	if err != nil {
		return nil, err
	}
	for pair := range slices.Chunk(header, 2) {
		r.Header[pair[0]] = []string{pair[1]}
	}
	dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, d.address)
	}
	return (&http.Transport{DialContext: dial, DisableKeepAlives: true, ResponseHeaderTimeout: timing.Patience}).RoundTrip(r)
}

// get returns the status, the headers and the body of a response, or the error.
func (d door) get(t *testing.T, path string, header ...string) string {
	response, err := d.open(t, path, header...)
	if err != nil {
		return err.Error()
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return fmt.Sprintf("%d %v %v\n%s", response.StatusCode, response.Header, err, body)
}

// await repeats a request until the result of get matches a pattern, and returns that.
func (d door) await(t *testing.T, pattern, path string, header ...string) (got string) {
	t.Helper()
	timing.Eventually(t, d.url+path, func() error {
		if got = d.get(t, path, header...); !regexp.MustCompile("(?s)" + pattern).MatchString(got) {
			return fmt.Errorf("got %q, want %q", got, pattern)
		}
		return nil
	})
	return got
}

// addEditor adds a user with a password to a wiki that stays open, and returns the header Authorization with their token.
func addEditor(n *harness.Node, name string) string {
	n.KeepOpen().Administer("user", "add", name, "--role", "editor", "--password-file", harness.SecretFile(n.T, harness.Password))
	return "Bearer " + n.Administer("user", "token", name)
}

func TestAppIsClosedAtEveryDoor(t *testing.T) {
	t.Parallel()
	e1, e2 := harness.AppHosts(t, harness.Domain)
	ann, bob := addEditor(e1, "ann"), addEditor(e1, "bob")
	e1.AwaitCommand("is ready at http://"+e1.Host("paste")+"/", harness.RunReporter(t, "paste", "--host", "paste."+harness.Domain, "--allow", "ann", "--prefer", "node=e1")...)
	const relay = `async function handle(request) {
		const response = await fetch("http://paste.service.erwik" + request.path, {headers: {"Authorization": request.headers.key ?? "", "Remote_Email": "forged"}})
		return {status: response.status, body: await response.text()}
	}`
	e1.MustOperate("run", harness.SourceDir(t, "relay.js", relay)+"/relay.js")
	var instances api.InstanceList
	harness.NoError(t, e1.Get("services/paste", &instances))
	port := instances.Items[0].Address

	for _, d := range []door{
		doorByName(e1, "paste"), doorByName(e2, "paste"), {e2.Address, "http://" + e2.Address + "/-/call/paste/"},
		{e2.Address, "http://paste.service.erwik/"}, {port, "http://" + port + "/"},
	} {
		got := d.await(t, "^200 .*Remote-User: ann\n", "x", "Authorization", ann, "Remote_User", "forged", "X-Forwarded-Groups", "forged",
			"Connection", "Remote-User", "Cookie", "erwik_session=forged; __Host-erwik_session=forged", "Erwik-Admitted", "forged")
		harness.WantText(t, got, "Erwik-Caller-Name: ann", "Cache-Control:[private]", "Cross-Origin-Resource-Policy:[same-origin]")
		if leaked := regexp.MustCompile("forged|planted|erwu_|Erwik-Admitted").FindString(got); leaked != "" {
			t.Errorf("%s passes on %q:\n%s", d.url, leaked, got)
		}
		d.await(t, "^401 ", "", "Remote-User", "ann", "Erwik-Admitted", "1")
		d.await(t, "^401 ", "", "Authorization", e1.OperatorHeader()["Authorization"])
		d.await(t, "^403 ", "", "Authorization", bob)
		d.await(t, `^303 .*Location:\[http://(paste.team.localhost:\d+/x\?y=1\]|wiki.team.localhost:\d+/-/apps/login.*next=%2Fx%3Fy%3D1)`, "x?y=1", "Accept", "text/html")
	}
	doorByName(e2, "paste").await(t, "^200 .*Authorization: Bearer own\n", "", "Authorization", "Bearer own", "Cookie", appSession(t, e1, "ann", "paste"))

	relayed := door{e1.Address, "http://" + e1.Address + "/-/call/relay/"}
	relayed.await(t, "^401 ", "")
	relayed.await(t, "^403 ", "", "Key", bob)
	if got := relayed.await(t, "^200 .*Remote-User: ann\n", "", "Key", ann); strings.Contains(got, "erwu_") || strings.Contains(got, "forged") {
		t.Errorf("another service passes on a token or a user:\n%s", got)
	}
}

// appSession logs a user in to an app, and returns the header Cookie for that.
func appSession(t *testing.T, n *harness.Node, user, app string) string {
	t.Helper()
	cookie, err := applogin.Cookie("http://"+n.Host(app)+"/", n.Address, user, harness.Password)
	harness.NoError(t, err)
	return cookie
}

func TestOpenCallsOfAnAppEnd(t *testing.T) {
	t.Parallel()
	e1, e2 := harness.AppHosts(t, harness.Domain)
	addEditor(e1, "ann")
	bob := addEditor(e1, "bob")
	e1.Administer("group", "add", "crew", "ann", "bob")
	e1.AwaitCommand("is ready", harness.RunReporter(t, "chat", "--host", "chat."+harness.Domain, "--allow", "@crew", "--on", "chat.new", "--prefer", "node=e1")...)
	chat, ann := doorByName(e2, "chat"), appSession(t, e1, "ann", "chat")
	chat.await(t, "^200 .*Remote-Groups: crew", "", "Cookie", ann)
	chat.await(t, "^403 .*may not publish", "", "Cookie", ann, api.ReplyToHeader, "orders.new")
	e1.MustOperate("topic", "pub", "chat.new", "hello")
	chat.await(t, "None:/ ", "seen", "Cookie", ann) // its own flow gets in, as no user

	socket, err := chat.open(t, "socket", "Cookie", ann, "Connection", "Upgrade", "Upgrade", "websocket")
	harness.NoError(t, err)
	defer socket.Body.Close()
	harness.NoError(t, harness.Same(socket.StatusCode, http.StatusSwitchingProtocols))
	closed, waiting := make(chan struct{}), make(chan string, 1)
	go func() {
		io.Copy(io.Discard, socket.Body)
		close(closed)
	}()
	go func() { waiting <- chat.get(t, "slow", "Authorization", bob) }()
	chat.await(t, "bob:/slow", "seen", "Cookie", ann)

	e1.Administer("group", "rm", "crew", "bob")
	harness.WantText(t, <-waiting, "403 ", "the user bob may not use the app chat")
	select {
	case <-closed:
		t.Error("the WebSocket of another user has ended, too")
	default:
	}
	e1.Administer("user", "suspend", "ann")
	timing.Eventually(t, "the WebSocket ends", func() error {
		select {
		case <-closed:
			return nil
		default:
			return errors.New("it is open")
		}
	})
}

func TestAppIsOpenedOnlyOnPurpose(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "process")[0]
	host := "notes." + harness.Domain
	run := func(flags ...string) []string { return harness.RunReporter(t, "notes", flags...) }
	notes := doorByName(n, "notes")
	n.WantRefusal("needs --host without --external", run("--allow", "ann")...)
	n.WantRefusal(`no user "ann"`, run("--host", host, "--allow", "ann")...)
	n.WantRefusal("e1 has no --url.*no accounts yet.*listens on all addresses, so whoever", run("--host", host, "--env", "BIND=0.0.0.0")...)
	ann, bob := addEditor(n, "ann"), addEditor(n, "bob")

	n.MustOperate(run("--host", host, "--external")...)
	notes.await(t, "^200 .*Remote-User: theirs", "", "Remote-User", "theirs")
	n.MustOperate("redeploy", "notes", "--env", "BIND=0.0.0.0", "--open-port")
	n.MustOperate("redeploy", "notes", "--external=false", "--allow", "ann", "--unset-env", "BIND", "--open-port=false")
	n.WantRefusal("listens on all addresses, so whoever", "rollback", "notes")
	n.MustOperate("redeploy", "notes", "--allow", "users", "--memory", "200MiB")
	n.WantRefusal("the earlier --allow still holds", "redeploy", "notes", "--allow", "ann", "--command", "exit 1")
	n.MustOperate("redeploy", "notes", "--allow", "ann", "--memory", "300MiB")
	notes.await(t, "^503 .*--url", "", "Accept", "text/html")
	n.WantRefusal("no longer be behind", run()...)
	n.WantRefusal("open to all users; to keep it narrow, add --allow ann", run("--host", host)...)
	harness.WantText(t, n.MustOperate("rollback", "notes"), "admits nobody new")
	notes.await(t, "^403 ", "", "Authorization", bob)

	n.Administer("user", "set", "ann", "--name", "anna")
	newAnn := addEditor(n, "ann")
	n.WantRefusal("add --open-port", "redeploy", "notes", "--env", "BIND=0.0.0.0", "--yes")
	n.MustOperate("redeploy", "notes", "--env", "BIND=0.0.0.0", "--open-port")
	notes.await(t, "^200 .*Remote-User: anna", "", "Authorization", ann)
	notes.await(t, "^403 ", "", "Authorization", newAnn)
	n.MustOperate("redeploy", "notes") // the open port stays accepted
}

func TestProcessOnAllAddressesNeedsAnOpenPort(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "process")[0]
	n.WantRefusal("listens on all addresses, so whoever", harness.RunReporter(t, "inner", "--env", "BIND=0.0.0.0")...)
	n.WantRefusal("listens on all addresses, so whoever", harness.RunReporter(t, "outer", "--env", "BIND=0.0.0.0", "--external")...)
	n.MustOperate(harness.RunReporter(t, "inner", "--env", "BIND=0.0.0.0", "--open-port")...)
	n.WantCall("inner/", 200, "Host")
}

// A trial has an empty volume, so only a real start shows the port of an app that keeps its settings there.
func TestOpenPortIsFoundAfterTheTrial(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "process")[0]
	ann := addEditor(n, "ann")
	const opensLater = `if test -e "$DATA_DIR/set-up"; then export BIND=0.0.0.0; fi; touch "$DATA_DIR/set-up"; exec python3 app.py`
	n.MustOperate(harness.RunReporter(t, "forge", "--host", "forge."+harness.Domain, "--volume", "--command", opensLater)...)
	forge := doorByName(n, "forge")
	forge.await(t, "^200 .*Remote-User: ann", "", "Authorization", ann)

	n.WantRefusal("listens on all addresses, so whoever", "redeploy", "forge")
	n.MustOperate("redeploy", "forge", "--open-port")
	forge.await(t, "^200 .*Remote-User: ann", "", "Authorization", ann)
}

func TestListOfAnAppOutlastsItsVersions(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "process")[0]
	ann, bob, root := addEditor(n, "ann"), addEditor(n, "bob"), n.AddUser("root", "admin")
	run := func(flags ...string) []string { return harness.RunReporter(t, "pay", append(flags, "--volume")...) }
	host, pay := "pay."+harness.Domain, doorByName(n, "pay")
	n.MustOperate(run("--host", host, "--allow", "ann,bob")...)
	pay.await(t, "^200 ", "before", "Authorization", bob)

	harness.WantText(t, n.MustOperate("redeploy", "pay", "--allow", "ann"), "pay v1-")
	harness.WantText(t, pay.get(t, "", "Authorization", bob), "403 ")
	harness.WantText(t, pay.get(t, "seen", "Authorization", ann), "bob:/before") // it has not restarted
	wiki := door{n.Address, "http://" + n.Address + "/"}
	wiki.await(t, "set who may use the app pay: ann", "-/api/v1/access/audit", "Authorization", "Bearer "+root)
	wiki.await(t, "Open to: ann<", "-/apps", "Authorization", "Bearer "+root)
	wiki.await(t, "pay.team.localhost</small>", "-/apps", "Authorization", ann)

	n.MustOperate("stop", "pay")
	n.WantRefusal("no longer be behind", run()...)
	n.WantRefusal("add --allow ann", run("--host", host)...)
	n.MustOperate("volume", "rm", "pay", "--yes")
	n.MustOperate(run()...)
}
