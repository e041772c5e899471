//go:build systems

package systems

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage/datadir"
)

const (
	wine     = "/usr/lib/wine/wine64"
	compiler = "x86_64-w64-mingw32-gcc"
)

//suite:wine
func TestWindows(t *testing.T) {
	windows := through(t, wine, build(t, "windows", "amd64", "erwik.exe"))
	bootWine(t)
	t.Run("tour", windows.tour)
	t.Run("attachments", windows.attachments)
	t.Run("backup", windows.backup)
	t.Run("carry", windows.carry)
	t.Run("erase", windows.erase)
	t.Run("repair", windows.repair)
	t.Run("folder", func(t *testing.T) { windows.syncCaseless(t, t.TempDir()) })
	t.Run("export", func(t *testing.T) { windows.exportCaseless(t, t.TempDir()) })
	t.Run("open file", windows.openFile)
	t.Run("private files", windows.privateFiles)
	t.Run("script", windows.deployScript)
}

// bootWine installs a Windows of the test's own, and keeps it running.
func bootWine(t *testing.T) {
	prefix := t.TempDir()
	t.Setenv("WINEPREFIX", prefix)
	t.Setenv("WINEDEBUG", "-all")
	t.Setenv("WINEDLLOVERRIDES", "mscoree=;mshtml=;winemenubuilder.exe=") // no downloads, and no entries in the user's menu
	t.Setenv("LC_ALL", "C.UTF-8")
	mask := syscall.Umask(0o022) // or each file might be private anyway
	t.Cleanup(func() { syscall.Umask(mask) })

	// No output is read here, because the services that these start would keep the pipe open.
	harness.NoError(t, exec.Command("wineserver", "--persistent=120").Run())
	t.Cleanup(func() { // both concern only this prefix
		harness.NoError(t, exec.Command("wineserver", "--kill").Run(), exec.Command("wineserver", "--wait").Run())
	})
	harness.NoError(t, exec.Command(wine, "wineboot", "--init").Run())
	harness.NoError(t, exec.Command(wine, "winecfg", "-v", "win10").Run())
	shim := filepath.Join(prefix, "drive_c/windows/system32/bcryptprimitives.dll")
	mustRun(t, exec.Command(compiler, "-shared", "-Wl,--image-base,0x190000000", "testdata/shim.c", "-ladvapi32", "-o", shim))
}

// hold has a Windows program keep a file open.
func hold(t *testing.T, file string) (release func()) {
	program := filepath.Join(t.TempDir(), "hold.exe")
	mustRun(t, exec.Command(compiler, "testdata/hold.c", "-o", program))
	cmd := exec.CommandContext(t.Context(), wine, program, file)
	input, inputErr := cmd.StdinPipe()
	output, outputErr := cmd.StdoutPipe()
	harness.NoError(t, inputErr, outputErr, cmd.Start())
	_, err := bufio.NewReader(output).ReadString('\n')
	harness.NoError(t, err)
	return func() { harness.NoError(t, input.Close(), cmd.Wait()) }
}

func (s system) openFile(t *testing.T) {
	dir := harness.SourceDir(t, "Edited.md", "one\n", "Deleted.md", "old\n")
	n := s.start(t, "e1", "--folder", dir)
	awaitPrinted(n, "2 files, equal to the wiki", "doctor")
	releaseEdited, releaseDeleted := hold(t, dir+"/Edited.md"), hold(t, dir+"/Deleted.md")
	n.MustPut("Edited", "two\n")
	operate(n, "page", "rm", "Deleted")
	for _, file := range []string{"Edited.md", "Deleted.md"} {
		awaitPrinted(n, file+" is not synced: another program has the file open", "doctor")
	}
	releaseEdited()
	releaseDeleted()
	awaitFiles(t, dir, map[string]string{"Edited.md": "two\n"})
	awaitPrinted(n, "1 file, equal to the wiki", "doctor")
}

// privateFiles reads modes, because wine stores an access list as one. Without a list, everybody can read a file.
func (s system) privateFiles(t *testing.T) {
	backups, exported := t.TempDir(), t.TempDir()
	n := s.start(t, "e1")
	n.MustPut("Plan", "text\n")
	interrupt(n)
	n.Start("--backup-dir", backups).AwaitReady()
	manual := filepath.Join(t.TempDir(), "wiki.backup")
	operate(n, "backup", manual)
	var private []string
	timing.Eventually(t, "a scheduled backup", func() error {
		private, _ = filepath.Glob(backups + "/*.backup")
		return harness.Same(len(private), 1)
	})
	restored := s.node(t, "e1")
	restored.Address = n.Address
	operate(restored, "restore", manual)
	private = append(private, manual, filepath.Join(n.Dir, datadir.OperatorKeyName))
	for _, dir := range []string{n.Dir, restored.Dir} {
		private = append(private, dir, filepath.Join(dir, datadir.KeyName))
	}
	for _, file := range private {
		if isPublic(t, file) {
			t.Errorf("other accounts can read %s", file)
		}
	}

	page := filepath.Join(exported, "Plan.md")
	operate(n, "export", exported)
	if !isPublic(t, page) {
		t.Fatal("an ordinary file is private too, so this test shows nothing")
	}
	harness.NoError(t, os.Chmod(page, 0o600))
	operate(n, "export", exported)
	if isPublic(t, page) {
		t.Error("a rewritten file has lost its access list")
	}
}

func isPublic(t *testing.T, file string) bool {
	info, err := os.Stat(file)
	harness.NoError(t, err)
	return info.Mode()&0o007 != 0
}

// deployScript sends a source without execute bits to a native host.
func (s system) deployScript(t *testing.T) {
	host := native().start(t, "host", "--runtime", "process")
	source := harness.SourceDir(t, "greeting", "hello", "start.sh", "#!/bin/sh\nexec /usr/bin/python3 -m http.server --bind 127.0.0.1 $PORT\n")
	mustRun(t, s.command(host, "service", "run", source, "--name", "greeter", "--driver", "process", "--command", "./start.sh"))
	host.AwaitServed("greeter/greeting", "hello")
}
