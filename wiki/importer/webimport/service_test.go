package webimport

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/route/routetest"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki"
	"github.com/erwik/erwik/wiki/importer"
	"github.com/erwik/erwik/wiki/server"
)

func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == Argument {
		os.Exit(Main(func(_ importer.Summary, r *importer.Result) string { return fmt.Sprint(r.Outcomes) }))
	}
	os.Exit(m.Run())
}

// site is the service before a real wiki.
type site struct {
	*Service
	t    *testing.T
	web  *routetest.Server
	wiki *wiki.Handler
	room atomic.Int64
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newSite(t *testing.T) *site {
	store, err := storage.Open(storage.Config{Dir: t.TempDir(), Name: "e1"})
	must(t, err)
	t.Cleanup(func() { store.Close() })
	s := &site{t: t}
	s.wiki, err = wiki.Open(server.Config{Store: store, OperatorKey: "key"})
	must(t, err)
	t.Cleanup(s.wiki.Close)
	must(t, s.wiki.Mount(server.Features{}))
	s.room.Store(1 << 30)
	s.Service = Open(Config{
		Dir: filepath.Join(t.TempDir(), "import"), Wiki: s.wiki, OperatorKey: "key", Memory: 256 << 20, Room: s.room.Load,
		Audit: func(context.Context, authz.Principal, string, i18n.Message) error { return nil },
	})
	t.Cleanup(func() { s.Close() })
	s.web = routetest.New(t, s.Routes(), routetest.Operator())
	return s
}

func (s *site) send(name, content string) routetest.Response { return s.sendEncoded(name, content, "") }

// sendEncoded also says in which encoding the names in an archive are.
func (s *site) sendEncoded(name, content, encoding string) routetest.Response {
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	must(s.t, form.WriteField("into", "In/"))
	must(s.t, form.WriteField("zip_encoding", encoding))
	file, err := form.CreateFormFile("file", name)
	must(s.t, err)
	fmt.Fprint(file, content)
	must(s.t, form.Close())
	r := httptest.NewRequest("POST", address+"/upload", &body)
	r.Header.Set("Content-Type", form.FormDataContentType())
	return s.web.Send(r)
}

// settle waits until no child runs, and checks that the page can be shown.
func (s *site) settle() (now status) {
	timing.Eventually(s.t, "the child has ended", func() error {
		s.web.Do("GET", address, "").Want(s.t, 200, "")
		if now = s.current(); now.Phase != previewed && now.Phase != ended {
			return errors.New(string(now.Phase))
		}
		return nil
	})
	if _, err := os.Stat(s.cfg.Dir); now.Phase == ended && err == nil {
		s.t.Error("the upload is still there")
	}
	return now
}

func (s *site) importAll(name, content string) *report {
	s.send(name, content).Want(s.t, 303, "")
	must(s.t, s.settle().Failure)
	must(s.t, s.approve(s.t.Context(), s.current().ID, routetest.Operator()))
	must(s.t, s.settle().Failure)
	return s.current().Report
}

// zipOf packs files. link.png becomes a symbolic link.
func zipOf(t *testing.T, files map[string]string) string {
	var packed strings.Builder
	archive := zip.NewWriter(&packed)
	for name, content := range files {
		header := &zip.FileHeader{Name: name}
		if name == "link.png" {
			header.SetMode(fs.ModeSymlink | 0o777)
		}
		file, err := archive.CreateHeader(header)
		must(t, err)
		fmt.Fprint(file, content)
	}
	must(t, archive.Close())
	return packed.String()
}

func TestPreviewThenImport(t *testing.T) {
	s := newSite(t)
	archive := zipOf(t, map[string]string{"船.md": "![](a.png)", "a.png": "picture"})
	s.send("notes.zip", archive).Want(t, 303, "")
	preview := s.settle()
	must(t, preview.Failure)
	if preview.Report.Pages != 1 || s.wiki.Pages.IsLive("In/船") {
		t.Errorf("the preview is %+v, or has written", preview.Report)
	}
	if listed := preview.Report.Listed; len(listed) != 1 || listed[0].Name != "In/船" {
		t.Errorf("the preview lists %v", listed)
	}
	s.send("other.md", "text").Want(t, 409, "busy")
	s.web.Do("POST", address, "start=old").Want(t, 409, "conflict")
	s.stop(preview.ID)
	if got := s.settle().Failure; !errors.Is(got, errCancelled) {
		t.Errorf("it has ended with %v", got)
	}
	if r := s.importAll("notes.zip", archive); r.Files != 1 || !s.wiki.Pages.IsLive("In/船") {
		t.Errorf("the import gives %+v", r)
	}
	if r := s.importAll("notes.zip", archive); r.Pages+r.Files+r.Conflicts != 0 {
		t.Errorf("its repetition gives %+v", r)
	}
}

func TestFormAsksForTheEncodingOfNames(t *testing.T) {
	s := newSite(t)
	const choice = `<option value="cp866">Cyrillic (cp866)</option>`
	form := func() string { return s.web.Do("GET", address, "").Body }
	if got := form(); strings.Contains(got, choice) {
		t.Errorf("before a refusal: got %s, want no choice of encodings", got)
	}
	archive := zipOf(t, map[string]string{"\x8c\xae\xe1\xaa\xa2\xa0.md": "text"})
	for _, encoding := range []string{"", "utf-8"} {
		s.sendEncoded("notes.zip", archive, encoding).Want(t, 303, "")
		if got := s.settle().Failure; !errors.Is(got, errNames) {
			t.Fatalf("as %q: got %v, want %v", encoding, got, errNames)
		}
		for _, want := range []string{choice, `name="into" value="In"`} {
			if got := form(); !strings.Contains(got, want) {
				t.Errorf("as %q: got %s, want %s in it", encoding, got, want)
			}
		}
	}
	s.sendEncoded("notes.zip", archive, "cp866").Want(t, 303, "")
	must(t, s.settle().Failure)
	must(t, s.approve(t.Context(), s.current().ID, routetest.Operator()))
	done := s.settle()
	if !s.wiki.Pages.IsLive("In/Москва") {
		t.Errorf("got %+v, %v, want the page In/Москва", done.Report, done.Failure)
	}
}

func TestOnlyUploadedBytesAreRead(t *testing.T) {
	s := newSite(t)
	private := filepath.Join(s.cfg.Dir, "..", "static", "private.png")
	must(t, os.Mkdir(filepath.Dir(private), 0o700))
	must(t, os.WriteFile(private, []byte("private"), 0o600))
	text := "![](/private.png) ![](../../static/private.png) ![](link.png) ![](" + private + ")"
	for name, content := range map[string]string{
		`..\..\a.md`: text,
		"b.html":     `<p>text <img src="/private.png"><img src="file://` + private + `">`,
		"c.zip":      zipOf(t, map[string]string{"c.md": text, "link.png": private, "../out.md": "x", ".git/HEAD": "ref: refs/heads/main"}),
	} {
		if r := s.importAll(name, content); r.Pages != 1 || r.Files != 0 {
			t.Errorf("%s gives %+v", name, r)
		}
	}
	s.send("wiki.bundle", "# v2 git bundle\n").Want(t, 400, "bad_request")
}

func TestFailuresAreNamed(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	s := newSite(t)
	for name, want := range map[string]string{"a.docx": "needs the program pandoc", "a.zip": "no zip archive"} {
		s.send(name, "text")
		if got := fmt.Sprint(s.settle().Failure); !strings.Contains(got, want) {
			t.Errorf("%s ends with %s", name, got)
		}
	}
	s.cfg.Memory = 1 << 20
	s.send("a.html", strings.Repeat("<p>words", 50_000))
	if got := s.settle().Failure; !errors.Is(got, errTooLarge) {
		t.Errorf("without memory, it ends with %v", got)
	}
	s.room.Store(1000)
	s.send("a.md", "text").Want(t, 507, "disk_full")
	s.settle()
}

func TestLeftoversAreDeleted(t *testing.T) {
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "a.zip"), nil, 0o600))
	must(t, Open(Config{Dir: dir}).Close())
	if _, err := os.Stat(dir); err == nil {
		t.Error("the folder is still there")
	}
}

func TestGatePassesOnlyImports(t *testing.T) {
	g := &gate{key: "right", cfg: &Config{Wiki: http.NotFoundHandler()}}
	for _, c := range []struct {
		key, path string
		want      int
	}{{"right", "import/items", 404}, {"wrong", "import/items", 403}, {"right", "import", 403}, {"right", "users", 403}} {
		r, w := httptest.NewRequest("POST", route.V1+c.path, nil), httptest.NewRecorder()
		r.Header.Set("Authorization", "Bearer "+c.key)
		g.ServeHTTP(w, r)
		if w.Code != c.want {
			t.Errorf("%+v: status %d", c, w.Code)
		}
	}
}

func TestPreviewNamesWhatIsReplaced(t *testing.T) {
	s := newSite(t)
	if r := s.importAll("Notes.md", "first"); r.Changed != "" {
		t.Errorf("the first import changes %q", r.Changed)
	}
	s.send("Notes.md", "unrelated").Want(t, 303, "")
	preview := s.settle()
	must(t, preview.Failure)
	if preview.Report.Changed != "In/Notes" {
		t.Errorf("the preview is %+v", preview.Report)
	}
}

func TestFolderIsUploaded(t *testing.T) {
	s := newSite(t)
	send := func(file string, cut int, folder ...string) routetest.Response {
		var body bytes.Buffer
		form := multipart.NewWriter(&body)
		for i, name := range append([]string{file}, folder...) {
			part, err := form.CreateFormFile(map[bool]string{true: "file", false: folderField}[i == 0], name)
			must(t, err)
			fmt.Fprint(part, "text of ", name)
		}
		must(t, form.Close())
		body.Truncate(body.Len() - cut)
		r := httptest.NewRequest("POST", address+"/upload", &body)
		r.Header.Set("Content-Type", form.FormDataContentType())
		return s.web.Send(r)
	}
	send("", 0, "Notes/Plan.md", "Notes/会议/Größe.md", "Notes/.obsidian/app.json").Want(t, 303, "")
	now := s.settle()
	must(t, now.Failure)
	if got, want := fmt.Sprint(api.Map(now.Report.Listed, func(p listedPage) string { return p.Name })), "[Plan 会议/Größe]"; got != want {
		t.Errorf("the preview lists %s, want %s", got, want)
	}
	for _, refused := range []func() routetest.Response{
		func() routetest.Response { return send("", 0, "") },
		func() routetest.Response { return send("a.md", 0, "Notes/Plan.md") },
		func() routetest.Response { return send("", 70, "Notes/Plan.md", "Notes/More.md") },
	} {
		s = newSite(t)
		refused().Want(t, 400, "bad_request")
	}
	s = newSite(t)
	s.send("empty.zip", zipOf(t, nil))
	if got := s.settle().Failure; !errors.Is(got, errEmpty) {
		t.Errorf("an empty archive ends with %v, want %v", got, errEmpty)
	}
}
