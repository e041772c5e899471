package driver

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/services/runtime/stray"
)

func TestMountIsRealWhereItsProgramNamesIt(t *testing.T) {
	for code, want := range map[string]string{
		`rm -rf data`:                         "",
		`open(os.environ["DATA_DIR"] + "/x")`: "a.db",
		`sqlite3 $DATA_DIR/data/app.db`:       "a.db",
		`tar c $DATA_DIR/database`:            "a.db",
		`tar c ${DATA_DIR}/data/ >out`:        "a.db ./data",
		`join(process.env.DATA_DIR, 'data')`:  "a.db ./data",
		`rmtree(environ["DATA_DIR"] + "/上传")`: "a.db 上传",
	} {
		source := t.TempDir()
		p := &Program{Volume: t.TempDir(), Mounts: []string{"a.db", "./data", "上传"}, Command: []string{code}}
		bySettings := layoutOf(p, stray.Snapshot(source))
		p.Command = nil
		if err := os.WriteFile(filepath.Join(source, "app"), []byte(code), 0o600); err != nil {
			t.Fatal(err)
		}
		bySource := layoutOf(p, stray.Snapshot(source))
		if strings.Join(bySettings.Stay, " ") != want || strings.Join(bySource.Stay, " ") != want {
			t.Errorf("%s: got %q and %q, want %q", code, bySettings.Stay, bySource.Stay, want)
		}
	}
}

func TestProseDecidesNoStoredLayout(t *testing.T) {
	for _, c := range []struct {
		file, text string
		stored     Layout
		env        map[string]string
		stays      bool
	}{
		{file: "README.md", text: "no DATA_DIR", stays: true}, // as with release 0.6.0
		{file: "README.md", text: "no DATA_DIR", stored: Layout{}},
		{file: "README", text: "no DATA_DIR", stored: Layout{}},
		{file: "app.py", text: "x = 1\n  # DATA_DIR? No DATA_DIR", stored: Layout{}},
		{file: "notes.py", text: "# DATA_DIR\nenviron['DATA_DIR']", stored: Layout{}, stays: true},
		{file: "app.py", text: "environ['DATA_DIR']", stored: Layout{"a.db": "workdir"}},
		{file: "app.py", text: "environ['DATA_DIR']", stored: Layout{}, env: map[string]string{"DATA_DIR": "."}},
		{file: "app.py", stored: Layout{"a.db": "data-dir"}, stays: true},
	} {
		source := t.TempDir()
		if err := os.WriteFile(filepath.Join(source, c.file), []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		p := &Program{Volume: t.TempDir(), Mounts: []string{"./a.db"}, Layout: c.stored, Env: c.env}
		if got := len(layoutOf(p, stray.Snapshot(source)).Stay) > 0; got != c.stays {
			t.Errorf("%+v: stays in $DATA_DIR: got %t, want %t", c, got, c.stays)
		}
	}
}

func TestVolumeSetsDataDirUnlessTheServiceDoes(t *testing.T) {
	for setting, want := range map[string]string{
		"A=1":                     "map[A:1 DATA_DIR:/v DB:/v/db]",
		"DATA_DIR=":               "map[DB:/v/db]",
		"DATA_DIR=data":           "map[DATA_DIR:data DB:data/db]",
		"DATA_DIR=$DATA_DIR/data": "map[DATA_DIR:/v/data DB:/v/data/db]",
	} {
		name, value, _ := strings.Cut(setting, "=")
		p := &Program{Volume: "/v", Expand: true, Env: map[string]string{name: value, "DB": "$DATA_DIR/db"}}
		if got := fmt.Sprint(p.variables("80", p.Volume)); got != want {
			t.Errorf("%s: got %s, want %s", setting, got, want)
		}
	}
}
