package windowsfs

import (
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/datadir"
)

func TestRefusals(t *testing.T) {
	disk := Wrap(vfs.NewMem())
	write := func(name string) error { return datadir.WriteFile(disk, "/dir", name, nil) }
	if err := errors.Join(datadir.MakeDir(disk, "/dir"), write("a")); err != nil {
		t.Fatal(err)
	}
	open, err := disk.Open("/dir/a")
	if err != nil {
		t.Fatal(err)
	}
	for what, err := range map[string]error{
		"a sync":                   open.SyncData(),
		"a removal":                disk.Remove("/dir/a"),
		"a replacement":            write("a"),
		"a rename":                 disk.Rename("/dir/a", "/dir/b"),
		"a rename of the folder":   disk.Rename("/dir", "/other"),
		"a removal of the folder":  disk.RemoveAll("/dir"),
		"a name with a colon":      write("12:00"),
		"the name of a device":     write("aux.log"),
		"a name that ends in dots": write("etc."),
	} {
		if err == nil {
			t.Errorf("%s has succeeded", what)
		}
	}
	if err := errors.Join(write("ab"), open.Close(), write("a"), disk.RemoveAll("/dir")); err != nil {
		t.Error(err)
	}
}
