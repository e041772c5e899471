package node

import (
	"encoding/xml"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/route"
)

// mount is a client of WebDAV.
type mount struct{ caller }

func (c caller) token() string { return strings.TrimPrefix(c.header.Get("Authorization"), "Bearer ") }

// mount sends the caller's token as a password.
func (c caller) mount() mount {
	r := &http.Request{Header: http.Header{}}
	r.SetBasicAuth("anybody", c.token())
	return mount{caller{c.t, c.node, r.Header}}
}

func onDrive(path string) string { return (&url.URL{Path: route.Drive + "/" + path}).EscapedPath() }

// do sends a request, whose headers are pairs of a name and a value.
func (m mount) do(method, path, body string, headers ...string) *httptest.ResponseRecorder {
	c := caller{m.t, m.node, maps.Clone(m.header)}
	for pair := range slices.Chunk(headers, 2) {
		c.header.Set(pair[0], pair[1])
	}
	return c.send(method, onDrive(path), body)
}

func (m mount) must(status int, method, path, body string, headers ...string) *httptest.ResponseRecorder {
	m.t.Helper()
	w := m.do(method, path, body, headers...)
	if w.Code != status {
		m.t.Fatalf("%s %s %q: got %d, want %d: %s", method, path, headers, w.Code, status, w.Body)
	}
	return w
}

// put saves a file, which may be new or not, and makes its folders.
func (m mount) put(path, content string, headers ...string) {
	m.t.Helper()
	for i, r := range path {
		if r == '/' {
			m.do("MKCOL", path[:i], "")
		}
	}
	if w := m.do("PUT", path, content, headers...); w.Code != 201 && w.Code != 204 {
		m.t.Fatalf("PUT %s: got %d, want 201 or 204: %s", path, w.Code, w.Body)
	}
}

func (m mount) wantFile(path, want string) {
	m.t.Helper()
	if got := m.must(200, "GET", path, "").Body.String(); got != want {
		m.t.Fatalf("%s: got %q, want %q", path, got, want)
	}
}

func (m mount) transfer(status int, method, from, to string, headers ...string) {
	m.t.Helper()
	m.must(status, method, from, "", append(headers, "Destination", "http://localhost"+onDrive(to))...)
}

const lockBody = `<lockinfo xmlns="DAV:"><lockscope><exclusive/></lockscope><locktype><write/></locktype><owner>a program</owner></lockinfo>`

// lock returns the header If for what it has locked.
func (m mount) lock(path string, headers ...string) []string {
	m.t.Helper()
	w := m.do("LOCK", path, lockBody, headers...)
	if w.Code != 200 && w.Code != 201 {
		m.t.Fatalf("LOCK %s: got %d, want a lock: %s", path, w.Code, w.Body)
	}
	return []string{"If", "(" + w.Header().Get("Lock-Token") + ")"}
}

func (m mount) unlock(path string, lock []string) {
	m.t.Helper()
	m.must(204, "UNLOCK", path, "", "Lock-Token", strings.Trim(lock[1], "()"))
}

// listed is a response to PROPFIND.
type listed struct {
	Href  string `xml:"href"`
	Size  int    `xml:"propstat>prop>getcontentlength"`
	Owner string `xml:"propstat>prop>lockdiscovery>activelock>owner"`
}

// describe returns a file, or a folder and its entries. It is empty if there is none.
func (m mount) describe(path string) []listed {
	m.t.Helper()
	w := m.do("PROPFIND", path, "", "Depth", "1")
	if w.Code != 207 {
		return nil
	}
	var all struct {
		Responses []listed `xml:"response"`
	}
	if err := xml.Unmarshal(w.Body.Bytes(), &all); err != nil {
		m.t.Fatalf("%v in %s", err, w.Body)
	}
	return all.Responses
}

// tree returns the paths below a folder. Those of folders end with a slash.
func (m mount) tree(folder string) (paths []string) {
	m.t.Helper()
	for i, entry := range m.describe(folder) {
		address, err := url.PathUnescape(entry.Href)
		if err != nil {
			m.t.Fatal(err)
		}
		if i == 0 {
			continue
		}
		path := strings.TrimPrefix(address, route.Drive+"/")
		paths = append(paths, path)
		if strings.HasSuffix(path, "/") {
			paths = append(paths, m.tree(path)...)
		}
	}
	slices.Sort(paths)
	return paths
}

func (m mount) checkTree(want []string) error {
	if got := m.tree(""); !slices.Equal(got, want) {
		return fmt.Errorf("got the drive %q, want %q", got, want)
	}
	return nil
}

func (m mount) wantTree(want ...string) {
	m.t.Helper()
	if err := m.checkTree(want); err != nil {
		m.t.Fatal(err)
	}
}

func (m mount) awaitTree(want ...string) {
	m.t.Helper()
	timing.Eventually(m.t, "the drive", func() error { return m.checkTree(want) })
}

// letTimePass does what a node does once the held files have had their ten minutes.
func (m mount) letTimePass() {
	m.t.Helper()
	if err := m.node.drive.KeepDue(m.t.Context(), time.Now().Add(11*time.Minute)); err != nil {
		m.t.Fatal(err)
	}
}

// driveTeam has the editors ann and bob. Only ann may use the folder HR.
type driveTeam struct {
	operator, annsToken, bobsToken caller
	ann, bob                       mount
}

func newDriveTeam(t *testing.T, cfg Config) driveTeam {
	d := driveTeam{operator: startAsOperator(t, cfg)}
	d.annsToken, d.bobsToken = d.operator.addUser("ann", api.RoleEditor), d.operator.addUser("bob", api.RoleEditor)
	d.ann, d.bob = d.annsToken.mount(), d.bobsToken.mount()
	d.operator.restrict("/", "users", "users")
	d.operator.restrict("HR", "ann", "ann")
	return d
}

// at returns the team at another node.
func (d driveTeam) at(n *Node) driveTeam {
	operator := n.bearer(d.operator.t, n.operatorKey)
	ann, bob := d.annsToken.at(operator), d.bobsToken.at(operator)
	return driveTeam{operator, ann, bob, ann.mount(), bob.mount()}
}

func (d driveTeam) restart() driveTeam {
	d.operator.stop()
	return d.at(start(d.operator.t, Config{Name: d.operator.node.cfg.Name, Data: d.operator.node.cfg.Data}))
}

// wantAuthors fails unless the revisions of a file have these authors, the oldest first.
func (d driveTeam) wantAuthors(file string, want ...string) {
	d.operator.t.Helper()
	got := api.Map(d.operator.fileLog(file), func(r api.Revision) string { return r.Author })
	if slices.Reverse(got); !slices.Equal(got, want) {
		d.operator.t.Fatalf("%s: got revisions by %q, want %q", file, got, want)
	}
}

// wantPaths fails unless the store has had just these paths.
func (d driveTeam) wantPaths(want ...string) {
	d.operator.t.Helper()
	all, err := d.operator.node.store.Paths("", "", 100)
	var got []string
	for _, p := range all {
		got = append(got, p.Path)
	}
	if err != nil || !slices.Equal(got, want) {
		d.operator.t.Fatalf("got the paths %q and %v, want %q", got, err, want)
	}
}
