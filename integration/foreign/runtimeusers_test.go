//go:build foreign

package foreign

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestRuntimeImageKeepsItsVolume: the files have the user of an earlier node, and then root, as after a restore
// under systemd. Each start appends to a file in a folder of the image, one in a mount that it lacks, and one in /data.
func TestRuntimeImageKeepsItsVolume(t *testing.T) {
	t.Parallel()
	e := newEngine(t)
	buildImages(t, e)
	n := e.host("8001")
	source := harness.SourceDir(t, "Dockerfile", `FROM web
RUN echo app:x:1234:1235::/:/bin/sh >/etc/passwd && mkdir -m 700 /store && chown app /store
USER app
EXPOSE 8080
ENTRYPOINT ["sh", "-ec", "for d in /store /new /data; do mkdir -p $d/in; printf x >>$d/in/log; done; cat /*/in/log >/store/index.html; exec httpd -f -p 8080 -h /store"]`)
	n.MustOperate("run", source, "--name", "notes", "--mount", "/store", "--mount", "/new")
	n.AwaitServed("notes/", "xxx")
	for i, owner := range []string{"4242:4242", "0:0"} {
		n.Stop()
		e.must("chown", "-R", owner, filepath.Join(n.Dir, "volumes/notes"))
		n.Start("--runtime", "container").AwaitReady()
		n.AwaitServed("notes/", strings.Repeat("xxx", i+2))
	}
}
