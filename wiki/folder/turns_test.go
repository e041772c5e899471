package folder_test

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

const (
	libreLock = ".~lock.Budget.xlsx#"
	lockText  = "Ann Lee,ann,desk,09.01.2027 12:00,file:///home/ann/.config/libreoffice/4;"
)

// shareBudget syncs Budget.xlsx, and returns its first revision.
func shareBudget(t *testing.T) (*shared, storage.Hash) {
	s := share(t, nil)
	first := s.upload("Budget.xlsx", "first")
	s.awaitFile("Budget.xlsx", binary("first"))
	s.awaitRest()
	return s, first
}

func TestPeopleTakeTurns(t *testing.T) {
	t.Parallel()
	s, _ := shareBudget(t)
	for turn := range 3 {
		theirs, ours := fmt.Sprint("theirs ", turn), fmt.Sprint("ours ", turn)
		s.upload("Budget.xlsx", theirs)
		s.awaitFile("Budget.xlsx", binary(theirs))
		s.save("Budget.xlsx", ours)
		s.awaitAttachment("Budget.xlsx", ours)
	}
	s.wantFileRevisions("Budget.xlsx", 7)
}

func TestOpenFileIsNotReplaced(t *testing.T) {
	t.Parallel()
	for file, lock := range map[string]string{
		"Budget.xlsx": "~$Budget.xlsx", "Plan.odt": ".~lock.Plan.odt#", "Annual report.docx": "~$nual report.docx", "Hall.dwg": "Hall.dwl",
	} {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			s, name := share(t, nil), page.FileName(file)
			s.upload(name, "first")
			s.awaitFile(file, binary("first"))
			s.write(lock, lockText)
			s.upload(name, "second")
			s.awaitReport(file, "has it open")
			s.awaitFile(file, binary("first"))
			s.must(os.Remove(s.path(lock)))
			s.awaitEntries(file + "=second")
			s.awaitLeftOut()
		})
	}
}

func TestOpenFileIsNotRemoved(t *testing.T) {
	t.Parallel()
	s, _ := shareBudget(t)
	s.write(libreLock, lockText)
	s.renameFile("Budget.xlsx", "Plan.xlsx", "")
	s.awaitReport("Budget.xlsx", "has it open")
	s.awaitFile("Plan.xlsx", binary("first"))
	s.awaitFile("Budget.xlsx", binary("first"))
	s.must(os.Remove(s.path(libreLock)))
	s.awaitEntries("Plan.xlsx=first")
}

func TestSaveOfOpenFileConflictsWithLaterEdit(t *testing.T) {
	t.Parallel()
	s, _ := shareBudget(t)
	s.write(libreLock, lockText)
	s.upload("Budget.xlsx", "theirs")
	s.awaitReport("Budget.xlsx", "has it open")
	s.save("Budget.xlsx", "ours")
	s.awaitAttachment("Budget.xlsx", "ours", "theirs")
}

func TestSaveAfterExpiredLockConflicts(t *testing.T) {
	t.Parallel()
	s, _ := shareBudget(t)
	s.write(libreLock, lockText)
	s.age(libreLock, 25*time.Hour)
	s.upload("Budget.xlsx", "theirs")
	s.awaitFile("Budget.xlsx", binary("theirs"))
	s.awaitRest()
	s.close() // what the node knows of the buffer outlasts a restart
	s.open()
	s.save("Budget.xlsx", "ours")
	s.awaitAttachment("Budget.xlsx", "ours", "theirs")
}

func TestSaveAfterRemovedExpiredLockFollows(t *testing.T) {
	t.Parallel()
	s, _ := shareBudget(t)
	s.write(libreLock, lockText)
	s.age(libreLock, 25*time.Hour)
	s.upload("Budget.xlsx", "theirs")
	s.awaitFile("Budget.xlsx", binary("theirs"))
	s.awaitRest()
	s.must(os.Remove(s.path(libreLock)))
	s.await("the node notices", func() error { return s.sync.CheckUnbuffered("Budget.xlsx", false) })
	s.save("Budget.xlsx", "ours")
	s.awaitAttachment("Budget.xlsx", "ours")
}

// The same figure of a text is corrected twice. Only the lock file shows that the second program has read the first correction.
func TestLockFileProvesThatTextWasRead(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"Sums.md": "total 5\n"})
	s.awaitPage("Sums", "total 5\n")
	s.edit("Sums", "total 6\n")
	s.awaitFile("Sums.md", "total 6\n")
	s.awaitRest()
	s.write(".~lock.Sums.md#", lockText)
	s.await("the node notices", func() error { return s.sync.CheckUnbuffered("Sums.md", true) })
	s.write("Sums.md", "total 7\n")
	s.awaitPage("Sums", "total 7\n")
}

func TestErasureDoesNotWaitForLock(t *testing.T) {
	t.Parallel()
	s, first := shareBudget(t)
	s.write(libreLock, lockText)
	s.upload("Budget.xlsx", "clean")
	s.awaitReport("Budget.xlsx", "has it open")
	s.store.Hide(map[storage.Hash]storage.Erasure{first: {By: "Root"}})
	s.must(s.sync.Forget(t.Context()))
	s.awaitFile("Budget.xlsx", binary("clean"))
	s.save("Budget.xlsx", "first, and more")
	s.awaitDoubt("Budget.xlsx")
	s.awaitAttachment("Budget.xlsx", "clean")
}
