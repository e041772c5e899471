package stray

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func write(t *testing.T, dir, names, text string) {
	t.Helper()
	for name := range strings.FieldsSeq(names) {
		file := filepath.Join(dir, name)
		err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.RemoveAll(file), os.WriteFile(file, []byte(text), 0o600))
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestMountKeepsTheFileAndHidesNoCode(t *testing.T) {
	for written, want := range map[string]string{
		"":                     "0 [] ",
		"data/a/b.txt data/c":  "2 [data] ",
		"public/uploads/图.png": "1 [public/uploads] ",
		"boards/new.svg boards/demo.svg boards/old/a": "3 [boards] ",
		"app.db app.db-wal":                           "2 [app.db] ",
		"src/db.sqlite":                               "1 [src/db.sqlite] ",
		"state.d/a":                                   "1 [state.d/] ",
		"public/manifest.json":                        "1 [] public/manifest.json",
		"counter":                                     "1 [] counter",
		"linked.json":                                 "1 [] linked.json",
		"mounted/a src/__pycache__/a.pyc node_modules/.cache/a": "0 [] ",
	} {
		dir := t.TempDir()
		write(t, dir, "src/lib/app.py public/index.html boards/demo.svg", "source")
		if err := errors.Join(os.Symlink(t.TempDir(), dir+"/mounted"), os.Symlink("missing", dir+"/linked.json")); err != nil {
			t.Fatal(err)
		}
		folder := Snapshot(dir)
		write(t, dir, written, "data")
		r := Summarize(folder.Files())
		if got := fmt.Sprintf("%d %s %s", r.Count, r.Mounts, r.Unmountable); got != want {
			t.Errorf("%s: %q, want %q", written, got, want)
		}
	}
}

const diff = "C /app\nA /app/db\nA /app/db/a\nA /app/db/a/b c\nA /app/x.db\nA /data\nC /tmp\nA /tmp/a\nC /opt\nD /opt/gone\n" +
	"C /var/lib/nginx\nA /var/lib/nginx/body\n"

func TestContainer(t *testing.T) {
	c := Container{Diff: diff, WorkDir: "/app", Bound: []string{"/data"}, Anonymous: []string{"/srv"}}
	if got := fmt.Sprint(c.Files()); got != "[{/srv/ /srv} {/app/db/a/b c /app/db} {/app/x.db }]" {
		t.Error(got)
	}
}

func FuzzContainer(f *testing.F) {
	f.Add(diff)
	f.Fuzz(func(t *testing.T, diff string) {
		for _, file := range (Container{Diff: diff, WorkDir: "/app"}).Files() {
			if file.Mount == "/" || file.Mount == "/app" {
				t.Errorf("%+v", file)
			}
		}
	})
}
