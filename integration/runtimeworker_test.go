package integration

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

func TestRuntimeWorker(t *testing.T) {
	t.Parallel()
	all := harness.HostMesh(t, "", "process")
	n := all[0]
	run := func(procfile string) []string {
		return []string{"run", harness.SourceDir(t, "Procfile", procfile), "--name", "bot", "--driver", "process", "--volume"}
	}
	// It ends when it finds the file end.
	const bot = `worker: echo >>$DATA_DIR/starts; echo start $(wc -l <$DATA_DIR/starts); until rm $DATA_DIR/end 2>/dev/null; do sleep 0.1; done`
	n.AwaitCommand(`no node of the mesh can go back.*bot v1-\w+ is running`, run(bot)...)
	n.AwaitRunning("bot", 1)
	n.WantCall("bot/", 404, "takes no calls")
	n.WantRefusal("failed to start: sh: exit status 4", run("worker: exit 4")...)
	n.WantRefusal("takes no calls, and so no --check", "redeploy", "bot", "--check", "/")

	harness.NoError(t, os.WriteFile(filepath.Join(all[1].Dir, "volumes/bot/end"), nil, 0o600))
	n.AwaitOutput("start 2", "logs", "bot")
	n.AwaitCommand("running .* restarted after a failure: the program has exited", "ps")
}
