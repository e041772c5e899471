//go:build foreign

package foreign

import (
	"archive/zip"
	"bytes"
	"mime/multipart"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/erwik/erwik/integration/internal/harness"
)

// installed returns a path below the folder that make test-deps fills.
func installed(t testing.TB, name string) string {
	path := harness.Cached(t, name)
	if _, err := os.Stat(path); err != nil {
		t.Fatalf("%v; run: make test-deps", err)
	}
	return path
}

// copyInto copies files and folders, given as sources and their new names in turn.
func copyInto(t *testing.T, dir string, pairs ...string) {
	t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		from, to := pairs[i], filepath.Join(dir, pairs[i+1])
		if text, err := os.ReadFile(from); err == nil {
			harness.NoError(t, os.WriteFile(to, text, 0o644))
		} else {
			harness.NoError(t, os.CopyFS(to, os.DirFS(from)))
		}
	}
}

// TestRuntimeGin: a module for Go 1.19, with its program in cmd/, runs unchanged in wasm.
//
//suite:long
func TestRuntimeGin(t *testing.T) {
	t.Parallel()
	n, source := harness.HostMesh(t, "wasm")[0], t.TempDir()
	key := filepath.Join(n.Dir, "operator.key")
	copyInto(t, source, "testdata/runtime/gin", ".",
		installed(t, "gin/vendor"), "vendor", installed(t, "gin/go.mod"), "go.mod", installed(t, "gin/go.sum"), "go.sum")
	harness.NoError(t, os.Symlink("/etc/passwd", filepath.Join(source, "link")))
	harness.NoError(t, harness.Holds(n.MustOperate("run", source, "--name", "gin"), "found Go, in cmd/greeter, for the wasm driver"))
	n.WantCall("gin/?name=Ada", 200, "Hello, Ada, at 01:00")
	for file, want := range map[string]string{
		"go.mod": "read true, written false", "/tmp/new": "read false, written true",
		"link": "read false, written false", "../../socket": "read false, written false", key: "read false, written false",
	} {
		n.WantCall("gin/try?file="+file, 200, want)
	}

	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	file, err := form.CreateFormFile("file", "large")
	harness.NoError(t, err)
	_, err = file.Write(make([]byte, 3e6))
	harness.NoError(t, err, form.Close())
	_, size, err := n.Do("POST", "/-/call/gin/upload", map[string]string{"Content-Type": form.FormDataContentType()}, &body)
	harness.NoError(t, err, harness.Holds(string(size), "3000000 bytes"))
}

// greetingWheel returns a Python package, which pip installs without an index.
func greetingWheel(t *testing.T) string {
	var wheel strings.Builder
	out := zip.NewWriter(&wheel)
	harness.NoError(t, out.AddFS(fstest.MapFS{
		"greeting.py":                   {Data: []byte("text = 'installed by pip'\n")},
		"greeting-1.dist-info/METADATA": {Data: []byte("Metadata-Version: 2.1\nName: greeting\nVersion: 1\n")},
		"greeting-1.dist-info/WHEEL":    {Data: []byte("Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")},
		"greeting-1.dist-info/RECORD":   {},
	}), out.Close())
	return wheel.String()
}

// TestRuntimeFlaskAndSite uses the Flask of the machine.
//
//suite:long
func TestRuntimeFlaskAndSite(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "process")[0]
	app := harness.SourceDir(t, "requirements.txt", "--no-index\n--find-links .\ngreeting\n", "greeting-1-py3-none-any.whl", greetingWheel(t),
		"app.py", "import flask, greeting\napp = flask.Flask(__name__)\napp.get('/')(lambda: greeting.text)\n")
	n.WantRefusal("found a Python app.*add --driver process", "run", app, "--name", "app")
	n.MustOperate("run", app, "--name", "app", "--driver", "process")
	n.WantCall("app/", 200, "installed by pip")
	if out := n.MustOperate("run", app, "--name", "app", "--driver", "process", "--env", "A=b"); harness.Contains([]byte(out), "building") {
		t.Errorf("the same source was built again:\n%s", out)
	}

	site := harness.SourceDir(t, "index.html", "<h1>你好</h1>", "script.js", "document.title = 'a'")
	harness.NoError(t, harness.Holds(n.MustOperate("run", site, "--name", "site"), "found a static site"))
	n.WantCall("site/", 200, "你好")
	n.WantRefusal("exit status 7", "run", site, "--name", "site", "--build", "exit 7")
	n.WantCall("site/script.js", 200, "document.title")
}
