package integration

import (
	"errors"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// smallDisk is a file system of 64 MiB, whose reserve is 16 MiB.
type smallDisk struct {
	t   *testing.T
	dir string
}

const (
	belowReserve = 13 << 20 // free bytes with which half of the reserve is left
	plentyFree   = 64 << 20
)

// onSmallDisk puts the data directory of a node that has not started on a disk of its own.
func onSmallDisk(t *testing.T, n *node) smallDisk {
	t.Helper()
	dir := filepath.Dir(n.dir)
	if err := unix.Mount("tmpfs", dir, "tmpfs", 0, "size=64m"); err != nil {
		t.Fatalf("this test mounts a small file system and needs root: %v", err)
	}
	t.Cleanup(func() { unix.Unmount(dir, unix.MNT_DETACH) })
	return smallDisk{t, dir}
}

// leave resizes a file of ballast so that some bytes are free, or as many as possible.
func (d smallDisk) leave(free int64) {
	d.t.Helper()
	ballast, err := os.OpenFile(filepath.Join(d.dir, "ballast"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	noError(d.t, err)
	defer ballast.Close()
	var disk unix.Statfs_t
	noError(d.t, unix.Statfs(d.dir, &disk))
	info, err := ballast.Stat()
	noError(d.t, err)
	surplus := int64(disk.Bavail)*disk.Bsize - free
	if surplus < 0 {
		noError(d.t, ballast.Truncate(max(0, info.Size()+surplus)))
		return
	}
	if free == 0 {
		surplus += 1 << 20 // to the last byte
	}
	if _, err := ballast.Write(make([]byte, surplus)); !errors.Is(err, syscall.ENOSPC) {
		noError(d.t, err)
	}
}

// newReader adds a user, and returns a token.
func (n *node) newReader(name string) (token string) {
	n.t.Helper()
	n.mustOperate("user", "add", name, "--role", "reader")
	return n.administer("user", "token", name)
}

// stopCleanly stops a node, and wants the status 0.
func (n *node) stopCleanly() {
	n.t.Helper()
	n.stop()
	if status := n.cmd.ProcessState.ExitCode(); status != 0 {
		n.t.Errorf("exit status %d: %s", status, n.log)
	}
}

// TestRemovalsOnFullDisk removes users while the disk of a node is low, then full to the last byte, and restarts it.
func TestRemovalsOnFullDisk(t *testing.T) {
	t.Parallel()
	e1 := newNode(t, "e1")
	disk := onSmallDisk(t, e1)
	e1.start().awaitReady()
	e2 := newNode(t, "e2", "--join", e1.address).start().awaitReady()
	e1.mustPut("Open", "a quokka\n")
	e1.mustPut("Staff/Pay", "secret\n")
	ann, bob, cy, dee := e2.newReader("ann"), e2.newReader("bob"), e2.newReader("cy"), e2.newReader("dee")
	e1.awaitStatus(http.StatusOK, "/Open.md", dee)

	disk.leave(belowReserve)
	e1.awaitFinding("ACT +disk: disk full")
	if _, status, _ := e1.put("Refused", "text"); status != http.StatusInsufficientStorage {
		t.Errorf("a save below the reserve: status %d", status)
	}
	e1.restrict("Staff", "users", "users")
	e1.mustOperate("user", "rm", "ann")
	e1.awaitStatus(http.StatusUnauthorized, "/Staff/Pay.md", ann)
	photo := randomBytes(200_000)
	e2.putFile("photo.bin", photo)
	e2.mustOperate("user", "rm", "bob")
	e1.awaitStatus(http.StatusUnauthorized, "/Staff/Pay.md", bob)
	if f, err := e1.file("photo.bin"); err != nil || f.Missing != f.Size {
		t.Errorf("a file below the reserve: %+v, %v; want its commit without chunks", f, err)
	}

	disk.leave(0)
	e1.awaitFinding("ACT +disk: .*also those of other nodes")
	e2.mustOperate("user", "rm", "cy")
	withheld := func() {
		for _, path := range []string{"/Staff/Pay.md", "/Staff/Pay", "/-/api/v1/pages/Staff/Pay", "/-/api/v1/pages", "/wiki.git/info/refs"} {
			e1.awaitStatus(http.StatusServiceUnavailable, path, cy)
		}
		e1.awaitStatus(http.StatusOK, "/Open.md", dee)
		e1.awaitResponse("/-/api/v1/search?q=quokka", `"Open"`)
	}
	const unfit = "ACT +node e2: .*do not fit on the disk of this node"
	withheld()
	e1.awaitFinding(unfit)
	e1.kill()
	disk.leave(0)
	e1.start().awaitReady()
	withheld()
	e1.awaitFinding("ACT +disk: disk full since the start")
	e1.awaitFinding(unfit)
	e1.awaitFinding("ACT +node e2: .*this node misses [1-9]")
	e2.stop()
	e1.awaitFinding("[a-zA-Z]+ +node e2: (unreachable|dead)")
	withheld()
	e1.stopCleanly()
	disk.leave(0)
	e1.start().awaitReady()
	withheld()
	e2.start().awaitReady()

	disk.leave(plentyFree)
	e1.awaitStatus(http.StatusUnauthorized, "/Staff/Pay.md", cy)
	e1.awaitStatus(http.StatusOK, "/Staff/Pay.md", dee)
	e1.mustPut("Again", "room\n")
	e1.awaitFile("photo.bin", photo)
	awaitEqual(t, e1, e2)
}

// TestStartOnFullDisk starts nodes with no byte left. They serve what needs no writing, or end with one line.
func TestStartOnFullDisk(t *testing.T) {
	t.Parallel()
	n := newNode(t, "e1", "--runtime", "js", "--nats", "127.0.0.1:0", "--backup-dir", t.TempDir(), "--folder", t.TempDir()+"=Notes")
	disk := onSmallDisk(t, n)
	wantOneLine := func(cause string) {
		t.Helper()
		out, err := exec.Command("timeout", "60", erwik, "serve", "--listen", "127.0.0.1:0", "--data", n.dir).CombinedOutput()
		if exitStatus(err) != 1 || strings.Count(string(out), "\n") != 1 || !strings.Contains(string(out), "disk nearly full: "+cause) {
			t.Errorf("want status 1 and one line about %s, got %v: %s", cause, err, out)
		}
	}
	disk.leave(0)
	wantOneLine("a new wiki")

	disk.leave(plentyFree)
	n.start().awaitReady().mustPut("Kept", "kept\n")
	sameMain(t, patience, map[string]string{"Kept": "kept\n"}, n)
	backup := filepath.Join(t.TempDir(), "backup")
	n.mustOperate("backup", backup)
	n.stop()
	disk.leave(0)
	n.start().awaitReady()
	sameMain(t, patience, map[string]string{"Kept": "kept\n"}, n)
	n.stop()

	noError(t, os.RemoveAll(filepath.Join(n.dir, "git")), os.RemoveAll(filepath.Join(n.dir, "search")))
	disk.leave(0)
	n.start().awaitReady().awaitResponse("/-/api/v1/search?q=kept", `"Kept"`)
	if _, status, _ := n.put("Refused", "text"); status != http.StatusInsufficientStorage {
		t.Errorf("a save: status %d", status)
	}
	out, _ := tryGit(t.TempDir(), "clone", n.gitURL())
	noError(t, holds(out, "its disk is full"))
	n.stopCleanly()

	manifests, err := filepath.Glob(filepath.Join(n.dir, "pebble", "MANIFEST-*"))
	noError(t, err)
	for _, name := range manifests {
		noError(t, os.Truncate(name, 10))
	}
	disk.leave(0)
	wantOneLine("the repair")

	disk.leave(plentyFree)
	noError(t, os.RemoveAll(n.dir))
	n.mustOperate("restore", backup, "--end-logins")
	disk.leave(1 << 20)
	wantOneLine("the end of all logins")
}

// TestStopOnFullDisk stops a node whose disk has filled while it ran, and then one that started read-only.
func TestStopOnFullDisk(t *testing.T) {
	t.Parallel()
	n := newNode(t, "e1")
	disk := onSmallDisk(t, n)
	n.start().awaitReady().mustOperate("credit", "enable")
	n.mustPut("Kept", "kept\n")
	ann := n.newReader("ann")
	sameMain(t, patience, map[string]string{"Kept": "kept\n"}, n)
	n.restrict("Kept", "users", "users")
	disk.leave(0)
	n.stopCleanly()

	disk.leave(0)
	n.start().awaitReady().awaitStatus(http.StatusOK, "/Kept.md", ann) // it has nobody to be behind
	eventually(t, "a failed write of reputations", func() error { return holds(n.log, "maintain reputation") })
	n.stopCleanly()
	noError(t, holds(n.log, "no saves are lost"))
}

// TestJoinRescuesLowNode adds a node to an only copy.
func TestJoinRescuesLowNode(t *testing.T) {
	t.Parallel()
	e1 := newNode(t, "e1")
	disk := onSmallDisk(t, e1)
	e1.start().awaitReady().mustPut("Only", "copy\n")
	disk.leave(4 << 20)
	e1.awaitFinding("ACT +disk: .*also those of other nodes")
	e2 := newNode(t, "e2", "--join", e1.address).start()
	wantText(t, e2.awaitFinding("ACT +join: .*too full"), "free some space on the other node")

	disk.leave(belowReserve)
	e2.awaitReady().awaitResponse("/Only.md", "copy")
}

// TestDeployPastFullDisk replaces a service whose host cannot even store the new deployment.
func TestDeployPastFullDisk(t *testing.T) {
	t.Parallel()
	e1 := newNode(t, "e1", "--runtime", "js")
	disk := onSmallDisk(t, e1)
	version := func(text string) string { return sourceDir(t, "hello.js", returning(text)) + "/hello.js" }
	e1.start().awaitReady().mustOperate("run", version("one"))
	e2 := newNode(t, "e2", "--runtime", "js", "--join", e1.address).start().awaitReady()
	e2.awaitResponse("/-/call/hello/", "one")

	disk.leave(0)
	e1.awaitFinding("ACT +disk: .*also those of other nodes")
	out := e2.mustOperate("run", version("two"), "--name", "hello")
	noError(t, holds(out, "healthy on e2"), holds(out, "the disk of e1 is nearly full"))
	e2.awaitResponse("/-/call/hello/", "two")

	disk.leave(belowReserve)
	eventually(t, "e1 retires the old version", func() error {
		if out := e2.mustOperate("ps", "--json"); strings.Contains(out, `"e1"`) {
			return errors.New(out)
		}
		return nil
	})
	e1.awaitResponse("/-/call/hello/", "two")
}
