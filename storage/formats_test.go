package storage

import (
	"bytes"
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/internal/windowsfs"
)

// TestMarksAreIndependent: in any order, each mark outlasts the others, and a backup.
func TestMarksAreIndependent(t *testing.T) {
	restrict, guard, extend := (*Store).MarkRestricted, (*Store).MarkGuarded, (*Store).MarkExtended
	mount, erase := (*Store).MarkMounts, (*Store).MarkErased
	for _, c := range []struct {
		marks  []func(*Store) error
		text   string
		backup int
	}{
		{[]func(*Store) error{extend, extend}, datadir.ExtendedText + datadir.FormatText, extendedBackup},
		{[]func(*Store) error{extend, restrict}, datadir.ExtendedText + datadir.RestrictedText, extendedBackup},
		{[]func(*Store) error{restrict, extend, guard}, datadir.ExtendedText + datadir.GuardedText, extendedBackup},
		{[]func(*Store) error{guard, extend, restrict}, datadir.ExtendedText + datadir.GuardedText, extendedBackup},
		{[]func(*Store) error{mount, extend, restrict}, datadir.MountsText + datadir.RestrictedText, 6},
		{[]func(*Store) error{guard, extend, mount, mount}, datadir.MountsText + datadir.GuardedText, 6},
		{[]func(*Store) error{erase, (*Store).MarkSessions, guard, erase}, datadir.SessionsText + datadir.GuardedText, 8},
		{[]func(*Store) error{erase, MarkChoices, guard, (*Store).MarkSessions}, datadir.ChoicesText + datadir.GuardedText, 9},
		{[]func(*Store) error{erase, MarkLargeFiles, restrict, MarkChoices}, datadir.LargeFilesText + datadir.RestrictedText, 10},
		{[]func(*Store) error{erase, MarkBans, restrict, MarkLargeFiles}, datadir.MarkedBansText + datadir.RestrictedText, 11},
		{[]func(*Store) error{mount, erase, guard, mount, extend}, datadir.ErasedText + datadir.GuardedText, 7},
	} {
		fs := vfs.NewMem()
		s, err := Open(Config{Dir: "/first", FS: windowsfs.Wrap(fs)})
		if err != nil {
			t.Fatal(err)
		}
		for _, mark := range c.marks {
			err = errors.Join(err, mark(s))
		}
		var backup bytes.Buffer
		err = errors.Join(err, s.Backup(t.Context(), &backup), s.Close())
		about, restoreErr := Restore(t.Context(), Config{Dir: "/second", FS: windowsfs.Wrap(fs)}, &backup, false)
		if err := errors.Join(err, restoreErr); err != nil || about.Format != c.backup {
			t.Fatalf("backup format %d: %v", about.Format, err)
		}
		for _, dir := range []string{"/first", "/second"} {
			text, _ := datadir.ReadFile(fs, dir+"/format")
			if _, err := datadir.CheckFormat(fs, dir); err != nil || string(text) != c.text {
				t.Errorf("%s has %q, want %q: %v", dir, text, c.text, err)
			}
		}
	}
}
