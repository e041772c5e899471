package storage

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/datadir"
)

const (
	format1  = "erwik data directory, format 1\n"
	format2  = "erwik data directory, format 2\n"
	format3  = "erwik data directory, format 3\n"
	format10 = "erwik data directory, format 10\n"
)

// TestOpeningRaisesTheFormat: whether the wiki has rules outlasts that, and a backup. The minimum release reads the result.
func TestOpeningRaisesTheFormat(t *testing.T) {
	for _, c := range []struct {
		stored    string
		restricts bool // the wiki gets its first rule now
		want      string
	}{
		{format1, false, format10 + format1},
		{format1, true, format10 + format2},
		{format2, false, format10 + format2},
		{format3, true, format10 + format3},
		{"erwik data directory, format 4\n" + format3, false, format10 + format3},
		{"erwik data directory, format 9\n" + format1, false, format10 + format1},
		{format10 + format2, false, format10 + format2},
	} {
		fs := vfs.NewMem()
		noError(t, openTest(t, fs, "e1").Close())
		noError(t, datadir.WriteFile(fs, "/data", datadir.FormatName, []byte(c.stored)))
		s := openTest(t, fs, "e1")
		if c.restricts {
			noError(t, s.MarkRestricted())
		}
		if got, err := datadir.ReadFile(fs, "/data/format"); string(got) != c.want {
			t.Errorf("from %q: got %q, %v; want %q", c.stored, got, err, c.want)
		}
		restored, about := restore(t, backup(t, s), false)
		got, want := datadir.IsRestricted(restored, "/data"), c.want != format10+format1
		if about.Format != 11 || got != want {
			t.Errorf("from %q: got a backup of format %d, restricted: %t; want 11, %t", c.stored, about.Format, got, want)
		}
	}
}

// TestRestoreKeepsTheFormatOfOldBackups: below 10, the first Open judges marked bans again.
func TestRestoreKeepsTheFormatOfOldBackups(t *testing.T) {
	for _, c := range []struct {
		about description
		want  string
	}{
		{description{Backup{Format: 1}, nil}, format1},
		{description{Backup{Format: 2}, nil}, format2},
		{description{Backup{Format: 2}, new(false)}, format1},
		{description{Backup{Format: 4}, new(true)}, format2},
		{description{Backup{Format: 5}, new(true)}, "erwik data directory, format 4\n" + format2},
		{description{Backup{Format: 10}, new(false)}, "erwik data directory, format 9\n" + format1},
		{description{Backup{Format: 11}, new(true)}, format10 + format2},
	} {
		if got := c.about.formatText(); got != c.want {
			t.Errorf("backup format %d: got %q, want %q", c.about.Format, got, c.want)
		}
	}
}
