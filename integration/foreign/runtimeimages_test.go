//go:build foreign

package foreign

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestRuntimeOrdinaryImages runs images that know nothing of erwik, on two hosts that share an engine.
func TestRuntimeOrdinaryImages(t *testing.T) {
	t.Parallel()
	e := newEngine(t)
	buildImages(t, e)
	n, other := e.node("e1", "8001"), e.node("e2", "8011")
	for _, host := range []*harness.Node{n, other} {
		host.Namespace, host.Env = e.space, append(host.Env, e.env...)
	}
	n.Start("--runtime", "container").AwaitReady()
	other.Start("--runtime", "container", "--join", n.Address).AwaitReady()
	n.AwaitNodes(2)
	checkReasonsOfEnds(t, n)
	checkServiceWithDatabase(t, e, n)
}

// buildImages makes the image web, whose entrypoint is a server, and db, which has a wrapper and a private folder.
func buildImages(t *testing.T, e *engine) {
	source := harness.SourceDir(t, "web", `FROM scratch
COPY root /
RUN ["/bin/busybox", "sh", "-c", "/bin/busybox --install -s /bin; mkdir /www; echo hello >/www/index.html"]
EXPOSE 22 80
STOPSIGNAL KILL
ENTRYPOINT ["httpd", "-f", "-h", "/www"]`, "db", `FROM web
RUN mkdir -p -m 700 /db/store && chown 1000 /db/store
USER 1000
VOLUME /db/store
STOPSIGNAL USR1
ENTRYPOINT ["env", "STATUS=7"]
CMD trap 'echo saved-$STATUS; exit' USR1; printf start, >>/db/store/log; while :; do sleep 1 & wait; done`)
	// It needs no libraries, unless the machine has the package busybox instead of busybox-static.
	e.must("sh", "-ec", `program=$(command -v busybox); install -D $program $0/bin/busybox
for library in $(ldd $program | grep -o '/[^ ]*'); do install -D $library $0$library; done`, source+"/root")
	for _, name := range []string{"web", "db"} {
		e.must("docker", "build", "--tag", name, "--file", filepath.Join(source, name), source)
	}
}

// checkReasonsOfEnds: a command replaces a server but not a wrapper, and only one host tries a program that fails.
// Any user can write to mounts that its image lacks, or has left to root.
func checkReasonsOfEnds(t *testing.T, n *harness.Node) {
	for want, flags := range map[string][]string{
		"exited with status 7": {"image:db", "--mount", "/new", "--mount", "/www", "--command", "touch /new/f /www/index.html && exit $STATUS"},
		"exited with status 8": {"image:web", "--mount", "/www", "--command", "test $(stat -c %a /www) = 777 && exit 8"},
		"out of memory":        {"image:web", "--memory", "32MiB", "--command", "sleep 1; exec dd if=/dev/zero of=/dev/null bs=200M"},
	} {
		out, _ := n.Operate(append([]string{"run"}, flags...)...)
		if !strings.Contains(out, want) || strings.Count(out, "trying v1") != 1 {
			t.Errorf("got:\n%s\nwant one trial, and %q", out, want)
		}
	}
}

// checkServiceWithDatabase: the folder of a sidecar keeps its data, owner and mode, and has one writer after a crash.
func checkServiceWithDatabase(t *testing.T, e *engine, n *harness.Node) {
	source := harness.SourceDir(t, "dockerfile", "FROM web", "service.toml", "name = 'shop'\nsidecars = [{image = 'db'}]")
	out := n.MustOperate("run", source, "--file", source+"/service.toml", "--mount", "/db", "--prefer", "node=e1")
	harness.WantText(t, out, "calls go to port 80", "saved-7")
	wantStore := func(want string) {
		t.Helper()
		n.AwaitServed("shop/", "hello")
		containers := strings.Fields(e.must("docker", "ps", "--all", "--quiet", "--filter", "label=erwik.service=shop"))
		if len(containers) != 2 {
			t.Fatalf("got the containers %q, want 2", containers)
		}
		harness.NoError(t, harness.Same(e.must("docker", "exec", containers[0], "sh", "-c", "stat -c '%u %a' /db/store; cat /db/store/log"), want))
	}
	wantStore("1000 700\nstart,")

	killWithSupervisors(n)
	runAsOldRelease := func(folder string) string {
		return e.must("docker", "run", "--detach", "--label=erwik", "--volume", folder+":/data", "web")
	}
	runAsOldRelease(filepath.Join(n.Dir, "volumes/shop"))
	foreign := runAsOldRelease(t.TempDir())
	n.Start("--runtime", "container").AwaitReady()
	wantStore("1000 700\nstart,start,")
	n.AwaitOutput("now has its volume on e2", "volume", "move", "shop", "e2")
	wantStore("1000 700\nstart,start,start,")
	n.AwaitOutput("its volume has moved here", "ps")
	n.MustOperate("stop", "shop")
	harness.NoError(t, harness.Same(e.must("docker", "ps", "--all", "--quiet", "--no-trunc"), foreign))
}

// killWithSupervisors kills a node and its descendants at once, as systemd does after a crash. Containers go on.
func killWithSupervisors(n *harness.Node) {
	n.T.Helper()
	pid := fmt.Sprint(n.Cmd.Process.Pid)
	// Each supervisor leads a process group. Other children are commands that end by themselves.
	const script = `kill -s STOP $0; for child in $(pgrep -P $0); do kill -s KILL -- -$child || true; done`
	harness.NoError(n.T, exec.Command("sh", "-ec", script, pid).Run())
	n.Kill()
}

// TestRuntimeImageMeetsItsHost has an image with files in /data, at a node that is root without its capabilities.
func TestRuntimeImageMeetsItsHost(t *testing.T) {
	t.Parallel()
	e := newEngine(t)
	buildImages(t, e)
	n := e.node("e1", "8001")
	n.Namespace, n.Env = e.space, append(n.Env, e.env...)
	n.Binary = filepath.Join(t.TempDir(), "bounded")
	script := fmt.Sprintf("#!/bin/sh\nexec setpriv --bounding-set=-all --inh-caps=-all %q \"$@\"\n", harness.Binary())
	harness.NoError(t, os.WriteFile(n.Binary, []byte(script), 0o700))
	n.Start("--runtime", "container", "--backup-dir", t.TempDir(), "--backup-every", "2s").AwaitReady()
	checkImagesGoWithVersions(t, e, n) // first, because a refused deployment leaves its image for an hour
	checkHiddenFiles(t, n)

	out := n.MustOperate("run", "image:web", "--name", "store", "--mount", "/www")
	harness.WantText(t, out, "lacks the capabilities CAP_CHOWN, CAP_DAC_OVERRIDE, CAP_FOWNER")
	e.must("install", "-d", "-o", "999", "-m", "700", filepath.Join(n.Dir, "volumes/store/private"))
	n.AwaitFinding("ACT +backup: .* lacks this host's volume of store .*permission denied")
}

// imageInData returns the source of an image that serves the page text from /data.
func imageInData(t *testing.T, text string) string {
	return harness.SourceDir(t, "Dockerfile", `FROM web
WORKDIR /data
RUN mkdir uploads && touch uploads/kept && echo `+text+` >index.html
EXPOSE 8080
ENTRYPOINT ["httpd", "-f", "-p", "8080"]`)
}

func checkHiddenFiles(t *testing.T, n *harness.Node) {
	source := imageInData(t, "page")
	n.MustOperate("run", source, "--name", "shop")
	n.WantRefusal(`(?s)would hide files of the image: /data/index.html\n.*--yes`, "redeploy", "shop", "--mount", "uploads")
	n.AwaitServed("shop/", "page")
	n.MustOperate("redeploy", "shop", "--mount", "/data") // as advised
	n.AwaitServed("shop/", "page")

	n.MustOperate("run", source, "--name", "insisting")
	const warning = "warning: the volume hides files of the image: /data/index.html;"
	harness.WantText(t, n.MustOperate("redeploy", "insisting", "--mount", "uploads", "--yes"), warning)
	n.WantRefusal("would hide files of the image", "run", source, "--name", "first", "--mount", "uploads")
	harness.WantText(t, n.MustOperate("run", source, "--name", "first", "--mount", "uploads", "--yes"), warning)

	// A wider mount keeps what a narrower one has, and gets the rest from the image.
	n.MustOperate("run", source, "--name", "wider", "--mount", "/data/uploads", "--yes")
	n.AwaitServed("wider/uploads/kept", "")
	harness.NoError(t, os.WriteFile(filepath.Join(n.Dir, "volumes/wider/data/uploads/photo"), []byte("mine"), 0o644))
	n.MustOperate("redeploy", "wider", "--mount", "/data")
	n.AwaitServed("wider/", "page")
	n.AwaitServed("wider/uploads/photo", "mine")

	// With other files on the volume, it copies nothing, so the warning stays.
	harness.NoError(t, os.WriteFile(filepath.Join(n.Dir, "volumes/first/app.db"), nil, 0o644))
	harness.WantText(t, n.MustOperate("redeploy", "first", "--mount", "/data", "--yes"), "warning: the volume hides files of the image")
	for _, service := range []string{"shop", "insisting", "first", "wider"} {
		n.MustOperate("stop", service)
	}
}

// checkImagesGoWithVersions leaves alone the build of another node.
func checkImagesGoWithVersions(t *testing.T, e *engine, n *harness.Node) {
	e.must("docker", "tag", "web", "erwik-build:foreign")
	awaitBuilds := func(count int) {
		t.Helper()
		timing.Eventually(t, "the images are those of the versions", func() error {
			tags := strings.Fields(e.must("docker", "image", "ls", "--format", "{{.Tag}}", "erwik-build"))
			if len(tags) != count+1 || !slices.Contains(tags, "foreign") {
				return fmt.Errorf("got %q, want foreign and %d more", tags, count)
			}
			return nil
		})
	}
	for _, text := range []string{"one", "two", "three"} {
		n.MustOperate("run", imageInData(t, text), "--name", "site")
	}
	awaitBuilds(2)
	n.MustOperate("service", "rollback", "site")
	n.AwaitServed("site/", "two")
	n.MustOperate("stop", "site")
	awaitBuilds(0)
}
