//go:build foreign

package foreign

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestRuntimeAdviceForAnAppThatReadsDataDir: the advised mount does not send the app to another folder.
func TestRuntimeAdviceForAnAppThatReadsDataDir(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "process")[0]
	const start = "import os\nfolder = os.getenv('DATA_DIR', 'var/notes'); os.makedirs(folder, exist_ok=True); os.chdir(folder)"
	n.MustOperate(runNotepad(harness.SourceDir(t, "app.py", start+notepad))...)
	n.WantCall("pad/monday?a", 200, "[a]")
	_, advice, _ := strings.Cut(n.AwaitFinding(".*without a volume.*monday"), "erwik ")
	n.MustOperate(strings.Fields(advice)...)
	n.WantCall("pad/monday?b", 200, "[ab]")
	n.MustOperate("rollback", "pad")
	n.WantCall("pad/monday", 200, "[ab]")
	harness.WantText(t, n.MustOperate("redeploy", "pad", "--unset-env", "DATA_DIR"), "warning: DATA_DIR is now the volume")
}

// TestRuntimeLayoutLasts: prose does not choose a layout, and only the flag changes it.
func TestRuntimeLayoutLasts(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "process")[0]
	deploy := func(file, text string) []string {
		source := harness.SourceDir(t, "app.py", notepad, "db.json", "orders", file, text)
		return runNotepad(source, "--mount", "db.json", "--command", "stat --printf %F db.json >kind; exec python3 app.py")
	}
	wantAfter := func(layout string, command ...string) {
		t.Helper()
		n.MustOperate(command...)
		n.WantCall("pad/kind", 200, map[string]string{"workdir": "[regular file]", "data-dir": "[symbolic link]"}[layout])
		n.WantCall("pad/db.json", 200, "[orders]")
		harness.WantText(t, n.MustOperate("volume", "ls"), "db.json="+layout)
	}
	withProse, withCode := deploy("README.md", "It does not use DATA_DIR."), deploy("tool.sh", "ls $DATA_DIR")
	wantAfter("workdir", withProse...)
	wantAfter("workdir", withCode...)
	wantAfter("data-dir", "redeploy", "pad", "--layout", "auto")
	wantAfter("workdir", "rollback", "pad")
	wantAfter("data-dir", append(withProse, "--layout", "data-dir")...)
	n.MustOperate("stop", "pad")
	wantAfter("data-dir", withProse...)
}
