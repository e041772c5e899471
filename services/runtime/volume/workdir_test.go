package volume

import (
	"bytes"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
)

// sh runs a script in a folder of a volume, with that as $D.
func (d Dir) sh(t *testing.T, folder, script string) string {
	t.Helper()
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir, cmd.Env = d.Path(folder), append(os.Environ(), "D="+string(d))
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v: %s", script, err, out)
	}
	return string(out)
}

// files lists all that is no folder and not erwik's own, with its content.
func (d Dir) files(t *testing.T) string {
	var all []string
	must(t, filepath.WalkDir(string(d), func(file string, entry fs.DirEntry, err error) error {
		if name := strings.TrimPrefix(file, string(d)+"/"); err == nil && !entry.IsDir() && !strings.HasPrefix(name, OwnPrefix) {
			content, _ := os.ReadFile(file)
			all = append(all, name+"="+strings.TrimSpace(string(content)))
		}
		return err
	}))
	return strings.Join(all, " ")
}

func wantSame(t *testing.T, what, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %q, want %q", what, got, want)
	}
}

const seeded = "a.db=1 a.db-wal=w var/数据/f=1"

func testMounts() []string { return []string{"a.db", "var/数据"} }

// withWorkDir returns a volume whose mounts are not yet in its working directory.
func withWorkDir(t *testing.T) (Folder, Dir) {
	f := Folder(t.TempDir())
	d := f.Dir("app")
	must(t, f.Create("app"), d.Provide("a.db", true), d.Provide("var/数据", false))
	_, err := d.MakeWorkDir()
	must(t, err)
	d.sh(t, ".", "echo 1 >a.db; echo w >a.db-wal; echo 1 >var/数据/f; mkdir erwik-work/var; echo code >erwik-work/app.py")
	return f, d
}

func copyOf(t *testing.T, from Folder) Dir {
	var archive bytes.Buffer
	to := Folder(t.TempDir())
	must(t, from.Pack(t.Context(), "app", &archive))
	must(t, to.Receive("app", &archive, func(d Dir) error { return to.Install("app", d) }))
	return to.Dir("app")
}

// Steps that a bar divides have a call between them.
func TestMountsBehaveLikeFolders(t *testing.T) {
	for script, want := range map[string]string{
		"test ! -L a.db; test ! -L var/数据; test -f a.db-wal":                         seeded,
		"rm -r var/数据; mkdir var/数据; echo 2 >var/数据/g":                               "a.db=1 a.db-wal=w var/数据/g=2",
		"rm -r var a.db a.db-wal":                                                    "",
		"echo 2 >new; mv new a.db; echo 3 >$D/var/数据/f":                              "a.db=2 a.db-wal=w var/数据/f=3",
		"echo 2 >$D/new; mv $D/new $D/a.db":                                          "a.db=2 var/数据/f=1",
		"echo 2 >$D/new; mv $D/new $D/a.db | grep 2 a.db; echo 3 >n; mv n a.db":      "a.db=3 var/数据/f=1",
		"rm $D/a.db | test ! -e a.db":                                                "var/数据/f=1",
		"rm $D/a.db | echo 2 >a.db":                                                  "a.db=2 var/数据/f=1",
		"rm -r $D/var/数据; mkdir $D/var/数据 | echo 2 >var/数据/g":                        "a.db=1 a.db-wal=w var/数据/g=2",
		"mv $D/var/数据 $D/old; mkdir $D/var/数据; echo 2 >$D/var/数据/f":                  "a.db=1 a.db-wal=w old/f=1 var/数据/f=2",
		"mv $D/a.db $D/b.db | mv $D/b.db $D/a.db; mv $D/b.db-wal $D/a.db-wal":        seeded,
		"mkdir \"$(printf 'var/数据/\\351')\"; echo 2 >\"$(printf 'var/数据/\\351/f')\"": seeded + " var/数据/\xe9/f=2",
	} {
		f, d := withWorkDir(t)
		must(t, d.Mount(Layout{Mounts: testMounts()}))
		for step := range strings.SplitSeq(script, "|") {
			if !d.AreLinked(testMounts()) {
				_, err := d.Relink()
				must(t, err)
			}
			d.sh(t, WorkName, step)
		}
		crashed := f.Dir("crashed")
		d.sh(t, "..", "cp -a app crashed")
		copied := copyOf(t, f)
		must(t, crashed.RemoveWorkDir(), d.RemoveWorkDir())
		for what, dir := range map[string]Dir{"stopped": d, "backed up": copied, "copied by hand": crashed} {
			wantSame(t, script+", "+what, dir.files(t), want)
			if dir.Lacks("a.db") || dir.Lacks("var/数据") {
				t.Errorf("%s, %s: the source would seed a mount again", script, what)
			}
		}
	}
}

func TestMountsThatStayInTheDataDir(t *testing.T) {
	for script, want := range map[string]string{
		"mv $D/a.db $D/b.db; echo 2 >a.db; cp -r $D/var/数据 $D/copy": "a.db=2 a.db-wal=w b.db=1 copy/f=1 var/数据/f=1",
		"rm -r a.db var/数据; mkdir var/数据; echo 2 >var/数据/g":         "var/数据/g=2",
		"rm -r $D/*; echo 2 >$D/a.db":                               "a.db=2",
		"rm -r $D/var/数据":                                           "a.db=1 a.db-wal=w",
	} {
		_, d := withWorkDir(t)
		must(t, d.Mount(Layout{Mounts: testMounts(), Stay: testMounts(), UsesDataDir: true}))
		d.sh(t, WorkName, script)
		must(t, d.RemoveWorkDir(), d.Provide("var/数据", false))
		wantSame(t, script, d.files(t), want)
	}
}

// Mounting and unmounting pass through the same states, and a crash can leave each.
func TestHalfMountedVolumeIsWhole(t *testing.T) {
	steps := []string{
		"true", "mv a.db erwik-work", "mv a.db-wal erwik-work", "ln -s $D/erwik-work/a.db",
		"mv var/数据 erwik-work/var", "ln -s $D/erwik-work/var/数据 var", "rm a.db", "mv erwik-work/a.db .",
	}
	for count := range steps {
		f, d := withWorkDir(t)
		must(t, d.writeWork(workState{Mounts: []workMount{{Path: "a.db"}, {Path: "var/数据"}}}))
		d.sh(t, ".", strings.Join(steps[:count+1], "; "))
		wantSame(t, "a backup after "+steps[count], copyOf(t, f).files(t), seeded)
		must(t, d.RemoveWorkDir())
		wantSame(t, "after "+steps[count], d.files(t), seeded)
	}
}

func TestWorkDirIsNotRemovedInDoubt(t *testing.T) {
	for _, harm := range []string{"rm .erwik-work", "echo x >.erwik-work", "sed -i s/a.db/b.db/ .erwik-work"} {
		_, d := withWorkDir(t)
		must(t, d.Mount(Layout{Mounts: testMounts()}))
		d.sh(t, ".", harm)
		d.RemoveWorkDir()
		if _, err := d.MakeWorkDir(); err == nil {
			t.Errorf("%s: a program would start", harm)
		}
		wantSame(t, harm, d.sh(t, WorkName, "cat a.db"), "1\n")
	}
}

func TestMountOnAnotherDiskStaysThere(t *testing.T) {
	_, d := withWorkDir(t)
	d.sh(t, ".", "mv var/数据 ../disk; ln -s ../../disk var/数据")
	must(t, d.Mount(Layout{Mounts: testMounts()}))
	d.sh(t, WorkName, "echo 2 >var/数据/f")
	usage, err := d.Measure(t.Context())
	must(t, err, d.RemoveWorkDir())
	wantSame(t, "the link", usage.Outside, "var/数据")
	wantSame(t, "the file", d.sh(t, ".", "cat ../disk/f var/数据/f"), "2\n2\n")
}

func TestCopyThatFailsAtItsEndIsNotAccepted(t *testing.T) {
	from, _ := withWorkDir(t)
	var archive bytes.Buffer
	must(t, from.Pack(t.Context(), "app", &archive))
	to := Folder(t.TempDir())
	err := to.Receive("app", io.MultiReader(&archive, iotest.ErrReader(fs.ErrInvalid)), func(d Dir) error { return to.Install("app", d) })
	if left, _ := os.ReadDir(string(to)); err == nil || len(left) > 0 {
		t.Errorf("%v, and left %v", err, left)
	}
}

func TestLeftoversLastADay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		data := t.TempDir()
		l := LeftoversOf(data, "app")
		for _, name := range strings.Fields("first a.db-wal third crash crash a.db") {
			timing.Pause(time.Minute)
			dir, err := l.Add()
			must(t, err, os.WriteFile(dir.Path(name), []byte("x"), 0o600))
		}
		app := Dir(t.TempDir())
		must(t, l.Restore("a.db", app.Path("a.db"), func() error { return nil }))
		wantSame(t, "the files of one instance", app.files(t), "a.db=x")
		for _, want := range []bool{true, false} {
			timing.Pause(23 * time.Hour)
			must(t, ExpireLeftovers(data, false))
			if l.Has("first") != want || l.Has("crash") {
				t.Errorf("want the first file %t, got %v", want, l.instances())
			}
		}
	})
}
