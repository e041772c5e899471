package driver

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/compute/runtime/stray"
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
