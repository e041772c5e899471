package driver

import (
	"context"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/erwik/erwik/services/runtime/bundle"
)

func TestStaticSite(t *testing.T) {
	private := filepath.Join(t.TempDir(), "key")
	if err := os.WriteFile(private, []byte("secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	files := fstest.MapFS{"link": {Data: []byte(private), Mode: fs.ModeSymlink}}
	for _, name := range []string{"index.html", "404.html", "about.html", "文档/index.html", "img/a.css", ".env", ".well-known/a", ".well-known/.b"} {
		files[name] = &fstest.MapFile{Data: []byte(name)}
	}
	artifact := bundle.Reader(files, ".")
	defer artifact.Close()
	g, err := Start(t.Context(), static{}, &Program{Artifact: artifact, Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer g.Stop()
	client := &http.Client{Transport: &http.Transport{
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) { return g.Dial(ctx) },
	}}
	for target, want := range map[string]string{
		"/": "200 index.html", "/index.html": "200 index.html", "/about": "200 about.html", "/文档?a": "200 文档/index.html",
		"/img/a.css": "200 img/a.css", "/.well-known/a": "200 .well-known/a",
		"/img/": "404 404.html", "/img": "404 404.html", "/.env": "404 404.html", "/.well-known/.b": "404 404.html",
		"/link": "404 404.html", "/../socket": "404 404.html",
	} {
		response, err := client.Get("http://site" + target)
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(response.Body)
		response.Body.Close()
		if code, _, _ := strings.Cut(response.Status, " "); code+" "+string(body) != want {
			t.Errorf("%s: %s %s, want %s", target, code, body, want)
		}
	}
}
