//go:build compat

package compat

import (
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

//suite:long
func TestCompatStoredLayouts(t *testing.T) {
	t.Parallel()
	withReleases(t, checkStoredLayouts, sixthRelease)
}

// checkStoredLayouts: a service keeps the layout that the old release has guessed from its README. That release can
// return until somebody confirms that the layout is stored.
func checkStoredLayouts(t *testing.T, old release) {
	a := harness.NewNode(t, "a", "--runtime", "process")
	a.Binary = old.binary
	a.Start().AwaitReady()
	b := harness.NewNode(t, "b", "--join", a.Address).Start().AwaitReady()
	a.AwaitNodes(2)
	b.AwaitNodes(2)
	source := harness.SourceDir(t, "db.json", "orders", "README.md", "It does not use DATA_DIR.",
		"Procfile", `web: echo $(stat -c %F db.json; cat db.json) >index.html; exec python3 -m http.server -b 127.0.0.1 $PORT`)
	deploy := []string{"run", source, "--name", "app", "--driver", "process", "--mount", "db.json"}
	const asBefore = "symbolic link orders"
	a.AwaitOutput("is ready", deploy...)
	b.AwaitServed("app/", asBefore)
	harness.WantText(t, b.MustOperate(deploy...), "runs without a stored layout")
	b.WantRefusal("--layout: these nodes have not announced .*: a", "redeploy", "app", "--layout", "workdir", "--yes")
	b.WantRefusal("DATA_DIR.*: these nodes have not announced .*: a", "redeploy", "app", "--env", "DATA_DIR=.", "--yes")

	restartWith := func(binary string) {
		a.Stop()
		a.Binary = binary
		a.Start().AwaitServed("app/", asBefore)
	}
	restartWith("")
	harness.WantText(t, a.MustOperate(deploy...), "--yes would store one")
	restartWith(old.binary)
	restartWith("")
	harness.WantText(t, a.MustOperate("redeploy", "app", "--yes"), "ends rollbacks", "db.json=data-dir")
	a.WantCall("app/", 200, asBefore)
	a.MustOperate("redeploy", "app", "--layout", "auto")
	b.AwaitServed("app/", "regular file orders")
	harness.AwaitEqual(t, a, b)
	wantShutOut(t, old, a, b)
}
