//go:build network || compat

package compat

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
)

// featureOptions chooses among the features that releases from 924e44bb on have added. Some of them raise a format.
type featureOptions struct {
	Order          bool // pages are arranged by hand
	BackupMessages bool // the backup has the kept messages
	LoginRules     bool // logins are restricted, and users suspended
	App            bool // a guest has a volume and its own host name

	Mount    bool // the app has a mount, a release step and an expanded variable
	Erasures bool // a text, a revision, a page and a file are erased
	Together bool // people have written together

	Spared        bool // each erasure of a text spares a longer word, and a folder
	NewerServices bool // one service speaks h2c, and the mount of another is a real folder

	LargeFile bool // an attachment has more than 64 MiB
	Layout    bool // a service has a stored layout that no node would guess

	MarkedBan    bool // e2 has banned the node through which it joined
	ExternalUser bool // a contractor may read one folder, and does not count among all users
}

// notebook keeps what is posted in its volume, and responds with all of it.
const notebook = `
import http.server, os
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        with open(os.environ.get("NOTES", os.environ["DATA_DIR"] + "/notes"), "ab+") as notes:
            notes.write(self.rfile.read(int(self.headers.get("Content-Length", 0))))
            notes.seek(0)
            text = notes.read()
        self.send_response(200)
        self.end_headers()
        self.wfile.write(text)
    do_POST = do_GET
    def log_message(*_): pass
http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
`

// mountedProcfile starts the notebook only if its variable leads into its mount.
const mountedProcfile = `release: echo released >>kept/notes
web: test "${NOTES%/notes}" -ef kept && exec python3 app.py
`

const notebookHost = "notes.example.org"

func (f *features) beginOptions(n *harness.Node) {
	if f.Options.Order {
		n.Send(f.Ann, "PUT", "pages/Handbook/Appendix", `{"text": "comes last"}`)
		f.Chapters = []string{"Appendix"}
	}
	if f.Options.LoginRules {
		n.AwaitOperator("logins", "set", "--second-factor", "admins", "--yes")
	}
	if f.Options.App {
		f.deployApp(n)
	}
	if f.Options.NewerServices {
		deployNewerServices(n)
	}
	if f.Options.LargeFile {
		uploadLargeFile(n)
	}
	if f.Options.Layout {
		deployWithLayout(n)
	}
	if f.Options.ExternalUser {
		f.Contractor = addContractor(n)
	}
	if f.Options.Erasures {
		f.eraseEachKind(n)
	}
	if f.Options.Together && n.Binary != "" { // the binary under test has no such switch
		n.AwaitOperator("together", "enable")
	}
}

func (f *features) deployApp(n *harness.Node) {
	run := []string{"run", "--name", "notes", "--driver", "process", "--external", "--host", notebookHost, "--prefer", "node=e1", "--yes"}
	if !f.Options.Mount {
		source := harness.SourceDir(n.T, "app.py", notebook)
		n.AsOperator(append(run, source, "--command", "python3 app.py", "--volume")...)
		return
	}
	source := harness.SourceDir(n.T, "app.py", notebook, "Procfile", mountedProcfile)
	n.AsOperator(append(run, source, "--mount", "kept", "--env", "NOTES=$DATA_DIR/kept/notes")...)
	f.Notes = "released\n" // only once, whatever restarts
}

// useOptions is the part of use for the chosen options.
func (f *features) useOptions(n *harness.Node, round string) {
	if f.Options.Order {
		n.Send(f.Ann, "PUT", "pages/Handbook/"+round, `{"text": "a chapter"}`)
		move := fmt.Sprintf(`{"path": "Handbook/%s", "before": "Handbook/%s"}`, round, f.Chapters[0])
		timing.Eventually(n.T, "the new page is arranged", func() error { return harness.Same(n.Exchange(f.Ann, "POST", "order", move), "204 ") })
		f.Chapters = slices.Insert(f.Chapters, 0, round)
	}
	if f.Options.LoginRules {
		user := "left-" + round
		n.AsOperator("user", "add", user, "--role", "reader")
		f.Suspended = append(f.Suspended, n.AsOperator("user", "token", user))
		n.AsOperator("user", "suspend", user)
		n.AsOperator("logins", "set", "--lifetime", f.loginLifetime())
	}
	if f.Options.App {
		timing.Eventually(n.T, n.Name+" reaches the app", func() error { return f.checkApp(n) })
		f.Notes += round + "\n"
		harness.NoError(n.T, f.callApp(n, "POST", round+"\n"))
	}
	if f.Options.Erasures {
		f.eraseText(n, round)
	}
	if f.Options.Together {
		f.writeTogether(n, round)
	}
}

// loginLifetime is another in each round.
func (f *features) loginLifetime() string { return fmt.Sprint(100+f.Rounds, "h") }

var chapterLink = regexp.MustCompile(`<a href="/Handbook/([\w-]+)"`)

func (f *features) checkOrder(n *harness.Node) error {
	if !f.Options.Order {
		return nil
	}
	var names []string
	for _, link := range chapterLink.FindAllStringSubmatch(n.Exchange(f.Ann, "GET", "/-/pages?part=menu&in=Handbook", ""), -1) {
		names = append(names, link[1])
	}
	return harness.Same(names, f.Chapters)
}

func (f *features) checkLoginRules(n *harness.Node) error {
	if !f.Options.LoginRules {
		return nil
	}
	var rules api.LoginSettings
	err := n.GetAs(f.Admin, "access/logins", &rules)
	for _, token := range f.Suspended {
		err = errors.Join(err, harness.Holds(n.Exchange(token, "GET", "pages/Plan", ""), `"code":"suspended"`))
	}
	return errors.Join(err, harness.Same(rules.SecondFactor, "admins"), harness.Holds(rules.Lifetime, f.loginLifetime()))
}

func (f *features) checkApp(n *harness.Node) error {
	if !f.Options.App {
		return nil
	}
	return f.callApp(n, "GET", "")
}

// callApp asks a node for the app's host name, and wants all notes back.
func (f *features) callApp(n *harness.Node, method, body string) error {
	request, err := http.NewRequest(method, "http://"+n.Address+"/", strings.NewReader(body))
	if err != nil {
		return err
	}
	request.Host = notebookHost
	client := *n.Client
	client.Timeout = timing.Patience
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	notes, err := io.ReadAll(response.Body)
	return errors.Join(err, harness.Same(response.StatusCode, 200), harness.Same(string(notes), f.Notes))
}
