package farm

import (
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
)

// TestMain lets the test binary stand in for the process of a wiki.
func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == Argument {
		fakeWiki()
		syscall.Exit(0) // os.Exit takes a second under the race detector
	}
	os.Exit(m.Run())
}

// visit is what a fake wiki responds with.
type visit struct {
	Host          string
	PID           int
	Client, Proto string
	FromFarm      bool
	Unpaid        bool
}

// fakeWiki serves until its input ends. The wiki named "broken" fails to start.
func fakeWiki() {
	var job Job
	if json.NewDecoder(os.Stdin).Decode(&job) != nil || job.Host == "broken" {
		return
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/crash" {
			syscall.Exit(1)
		}
		io.Copy(io.Discard, r.Body)
		json.NewEncoder(w).Encode(visit{
			Host: job.Host, PID: os.Getpid(), FromFarm: r.Header.Get(api.FarmHeader) == job.Secret,
			Unpaid: r.Header.Get(api.UnpaidHeader) == "true",
			Client: r.Header.Get("X-Forwarded-For") + r.Header.Get("X-Real-Ip"), Proto: r.Header.Get("X-Forwarded-Proto"),
		})
	}))
	fmt.Fprint(os.Stderr, job.Host)
	fmt.Println("listening on", server.URL)
	io.Copy(io.Discard, os.Stdin)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func testConfig(t *testing.T) Config {
	program, err := os.Executable()
	must(t, err)
	return Config{Dir: Dir(t.TempDir()), Program: program, Idle: time.Hour, Awake: 2, Logger: slog.New(slog.DiscardHandler)}
}

// untended returns a farm with some wikis. It tends them only when the test says so.
func untended(t *testing.T, cfg Config, wikis ...Settings) *Farm {
	f, err := newFarm(cfg)
	must(t, err)
	t.Cleanup(func() { f.Close() })
	for _, s := range wikis {
		must(t, cfg.Dir.Add(s, nil))
	}
	return f
}

func plain(host string) Settings { return Settings{Host: host, Quota: minQuota} }

func withMesh(host string) Settings {
	return Settings{Host: host, Quota: minQuota, MeshListen: "127.0.0.1:0"}
}

// overwrite changes the settings of a wiki by hand.
func overwrite(t *testing.T, d Dir, host, text string) {
	must(t, os.WriteFile(filepath.Join(d.folder(host), settingsFile), []byte(text), 0o600))
}

func (f *Farm) do(method, url string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	f.ServeHTTP(w, httptest.NewRequest(method, url, nil))
	return w
}

func (f *Farm) visit(t *testing.T, host string) visit {
	t.Helper()
	return decodeVisit(t, f.do("GET", "http://"+host+"/"))
}

func decodeVisit(t *testing.T, w *httptest.ResponseRecorder) (v visit) {
	t.Helper()
	if w.Code != http.StatusOK || json.Unmarshal(w.Body.Bytes(), &v) != nil {
		t.Fatalf("%d %s", w.Code, w.Body)
	}
	return v
}

func wantRefusal(t *testing.T, w *httptest.ResponseRecorder, status int, text string) {
	t.Helper()
	if w.Code != status || !strings.Contains(w.Body.String(), text) {
		t.Errorf("got %d %s, want %d %s", w.Code, w.Body, status, text)
	}
}

// process returns nil for a sleeping wiki.
func (f *Farm) process(host string) *process {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.processes[host]
}

// awake reports whether a wiki runs, and is not stopping.
func (f *Farm) awake(host string) bool {
	p := f.process(host)
	return p != nil && p.ctx.Err() == nil
}
