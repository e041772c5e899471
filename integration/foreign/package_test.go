//go:build foreign && deploy

package foreign

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// atTop runs a command at the top of the repository.
func atTop(t *testing.T, command ...string) string {
	t.Helper()
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Dir = "../.."
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%q: %v\n%s", command, err, out)
	}
	return strings.TrimSpace(string(out))
}

// TestInstallPackage runs the package under systemd. It needs the files of `make package-files`.
//
//suite:deploy
func TestInstallPackage(t *testing.T) {
	dir, version := t.TempDir(), strings.TrimPrefix(atTop(t, "bin/erwik", "version"), "erwik ")
	atTop(t, "deploy/debian/build", "bin/erwik", runtime.GOARCH, version, dir)
	atTop(t, "cp", "-r", "examples/hello-c", dir)
	atTop(t, "install", "-D", "integration/foreign/testdata/runtime/server.c", dir+"/server/server.c")
	t.Log(atTop(t, "timeout", "--signal=KILL", "10m", "unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc",
		"bash", "integration/foreign/testdata/boot.sh", "integration/foreign/testdata/package.sh", dir, version))
}

// TestInstallWithGo installs the last commit, with this repository in place of the module's git URL.
//
//suite:deploy
func TestInstallWithGo(t *testing.T) {
	const module = "github.com/erwik/erwik"
	top, err := filepath.Abs("../..")
	harness.NoError(t, err)
	bin, commit := t.TempDir(), atTop(t, "git", "rev-parse", "HEAD")
	atTop(t, "unshare", "--net", "env", "-C", os.TempDir(), "GOBIN="+bin, "GOPRIVATE="+module, "GOSUMDB=off",
		"GOPROXY=file://"+atTop(t, "go", "env", "GOMODCACHE")+"/cache/download",
		"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=url.file://"+top+".insteadOf", "GIT_CONFIG_VALUE_0=https://"+module,
		"go", "install", module+"/cmd/erwik@"+commit)
	_, built, _ := strings.Cut(atTop(t, bin+"/erwik", "version"), "+g")
	harness.NoError(t, harness.Holds(atTop(t, "git", "rev-parse", built+"^{commit}"), commit))
	harness.NoError(t, harness.Holds(atTop(t, bin+"/erwik", "help", "mesh"), "## Across the Internet"))
}
