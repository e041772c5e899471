package storage

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestReturnedCommitsWereNotSavedHere(t *testing.T) {
	lost := openTest(t, vfs.NewMem(), "e1")
	kept := mustSave(t, lost, page("Kept.md", "in the backup"))[0]
	file, vector := backup(t, lost), lost.Vector()
	var drafts []Draft
	for i := range minRun + 1 {
		drafts = append(drafts, page(fmt.Sprint(i, ".md"), "after the backup"))
	}
	later := mustSave(t, lost, drafts...)
	sent := records(t, lost, vector)
	first := &history{records: sent[:minRun]}

	for _, inBulk := range []bool{false, true} {
		disk, _ := restore(t, file, false)
		s := openTest(t, disk, "e1")
		s.cfg.Bulk = inBulk
		if inBulk {
			mustBulk(t, s, first.deltas(t), minRun)
		} else {
			mustReceive(t, s, first.records)
		}
		mustReceive(t, s, sent[minRun:])
		fresh := mustSave(t, s, page("New.md", "after the restore"))[0]
		s.Close()
		s = openTest(t, disk, "e1")
		for c, want := range map[*Commit]bool{kept: true, later[0]: false, later[minRun]: false, fresh: true} {
			if got, err := s.SavedHere(c); got != want || err != nil {
				t.Errorf("in bulk: %t: SavedHere(%s) = %t, %v", inBulk, c.Path, got, err)
			}
		}
	}
}
