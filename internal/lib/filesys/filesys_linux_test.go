package filesys

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// readerList lets the owner write and user 1234 read, but gives the group nothing. Its mode is 0640.
const readerList = "\x02\x00\x00\x00" + "\x01\x00\x06\x00\xff\xff\xff\xff" + "\x02\x00\x04\x00\xd2\x04\x00\x00" +
	"\x04\x00\x00\x00\xff\xff\xff\xff" + "\x10\x00\x04\x00\xff\xff\xff\xff" + "\x20\x00\x00\x00\xff\xff\xff\xff"

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func newRoot(t *testing.T) *os.Root {
	root, err := os.OpenRoot(t.TempDir())
	must(t, err)
	t.Cleanup(func() { root.Close() })
	return root
}

type attributes struct {
	mode, user, group uint32
	list, tags        string
}

func attributesAt(t *testing.T, path string) attributes {
	var stat syscall.Stat_t
	must(t, syscall.Stat(path, &stat))
	valueOf := func(name string) string {
		value, _ := readSized(func(into []byte) (int, error) { return unix.Getxattr(path, name, into) })
		return string(value)
	}
	return attributes{stat.Mode, stat.Uid, stat.Gid, valueOf(accessList), valueOf("user.xdg.tags")}
}

func TestCopyAttributes(t *testing.T) {
	for name, prepare := range map[string]func(old string) error{
		"an access list": func(old string) error { return unix.Setxattr(old, accessList, []byte(readerList), 0) },
		"a tag":          func(old string) error { return unix.Setxattr(old, "user.xdg.tags", []byte("urgent"), 0) },
		"a later default list": func(old string) error {
			return unix.Setxattr(filepath.Dir(old), "system.posix_acl_default", []byte(readerList), 0)
		},
	} {
		root := newRoot(t)
		old := filepath.Join(root.Name(), "old")
		must(t, os.WriteFile(old, nil, 0o640), prepare(old))
		if os.Geteuid() == 0 {
			must(t, os.Chown(old, 4321, 4322))
		}
		next, err := root.Create("new")
		must(t, err)
		must(t, CopyAttributes(root, "old", next), next.Close())
		if got, want := attributesAt(t, next.Name()), attributesAt(t, old); got != want {
			t.Errorf("with %s: got %#v, want %#v", name, got, want)
		}
	}
}

func TestProbesLeaveNothing(t *testing.T) {
	root := newRoot(t)
	if ignores, err := IgnoresCase(root, ".probe"); ignores || err != nil {
		t.Errorf("ignores case: %v, %v", ignores, err)
	}
	for name, want := range map[string]bool{"Why?": true, "etc.": true, "a\x00b": false} {
		if got, err := Accepts(root, ".probe", name); got != want || err != nil {
			t.Errorf("accepts %q: %v, %v", name, got, err)
		}
	}
	if left, err := os.ReadDir(root.Name()); len(left) > 0 || err != nil {
		t.Errorf("left: %v, %v", left, err)
	}
}

func TestAnotherGroupGainsNothing(t *testing.T) {
	groupReads := strings.Replace(readerList, "\x04\x00\x00\x00\xff", "\x04\x00\x04\x00\xff", 1)
	for before, want := range map[attributes]attributes{
		{mode: 0o640}:                   {mode: 0o600},
		{mode: 0o664}:                   {mode: 0o644},
		{mode: 0o604}:                   {mode: 0o600},
		{mode: 0o640, list: groupReads}: {mode: 0o640, list: readerList},
	} {
		root := newRoot(t)
		old, err := root.Create("old")
		must(t, err)
		next, err := root.Create("new")
		must(t, err)
		if before.list != "" {
			must(t, unix.Setxattr(old.Name(), accessList, []byte(before.list), 0))
		}
		must(t, copyRights(old, next, os.FileMode(before.mode), false), old.Close(), next.Close())
		if got := attributesAt(t, next.Name()); got.mode&0o777 != want.mode || got.list != want.list {
			t.Errorf("%#v became %#v, want %#v", before, got, want)
		}
	}
}
