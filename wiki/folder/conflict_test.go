package folder_test

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

const (
	budget     = "Money/Budget.xlsx"
	budgetCopy = "Money/Budget (conflicted copy, e1).xlsx"
)

// conflict has an attachment saved as "ours" in the folder, and as "theirs" in the wiki. It returns both revisions before ours.
func (s *shared) conflict(name page.FileName) (first, theirs storage.Hash) {
	s.t.Helper()
	first = s.upload(name, "first")
	s.awaitFile(string(name), binary("first"))
	s.save(string(name), "ours")
	s.awaitAttachment(name, "ours")
	return first, s.upload(name, "theirs", first)
}

func shareConflict(t *testing.T) (s *shared, first, theirs storage.Hash) {
	s = share(t, nil)
	first, theirs = s.conflict(budget)
	s.awaitEntries("Money/", budgetCopy+"=theirs", budget+"=ours")
	s.awaitRest()
	return s, first, theirs
}

func TestOtherVersionLiesBesideItsFile(t *testing.T) {
	t.Parallel()
	s, _, theirs := shareConflict(t)
	s.close()
	s.open()
	s.awaitOnlyHere("")
	s.awaitRest()
	if got := s.sync.Status(); !slices.Equal(got.InConflict, []string{page.FilesFolder + budget}) || got.Conflicts != 1 || len(got.Unfit) > 0 || got.Files != 1 {
		t.Errorf("got %+v, want one file, which is in conflict, and nothing left out", got)
	}
	s.awaitAttachment(budgetCopy)
	s.upload(budget, "theirs again", theirs)
	s.awaitEntries("Money/", budgetCopy+"=theirs again", budget+"=ours")
	s.upload(budget, "decided in the browser")
	s.awaitEntries("Money/", budget+"=decided in the browser")
	s.awaitRest()
	if got := s.sync.Status().Conflicts; got != 0 {
		t.Errorf("got %d conflicts, want 0", got)
	}
}

func TestCopyHasTheModeOfItsFile(t *testing.T) {
	t.Parallel()
	s, first, _ := shareConflict(t)
	s.must(os.Chmod(s.path(budget), 0o600))
	s.upload(budget, "third", first)
	const second = "Money/Budget (conflicted copy 2, e1).xlsx"
	s.awaitFile(second, binary("third"))
	if got, want := s.stat(second).Mode(), s.stat(budget).Mode(); got != want {
		t.Errorf("got the mode %v, want %v", got, want)
	}
	s.must(os.Remove(s.path(second)))
	s.awaitAttachment(budget, "ours", "theirs")
	s.save(budget, "ours and the third")
	s.awaitAttachment(budget, "ours and the third", "theirs")
}

func TestSecondSaveOverrulesDeletion(t *testing.T) {
	t.Parallel()
	s, first := shareBudget(t)
	s.write(libreLock, lockText)
	_, err := s.pages.SaveFile(t.Context(), page.FileEdit{Name: "Budget.xlsx", Delete: true, Base: []storage.Hash{first}})
	s.must(err)
	s.save("Budget.xlsx", "ours")
	s.awaitAttachment("Budget.xlsx", "deleted", "ours")
	s.save("Budget.xlsx", "ours again")
	s.awaitAttachment("Budget.xlsx", "ours again")
}

// A deleted file moves with its folder, so that it can be restored there.
func TestSecondSaveOverrulesMovedDeletion(t *testing.T) {
	t.Parallel()
	s := share(t, nil)
	s.upload(budget, "first")
	s.awaitFile(budget, binary("first"))
	s.awaitRest()
	s.close()
	_, err := s.pages.SaveFile(t.Context(), page.FileEdit{Name: budget, Delete: true, Mode: page.OnTop})
	s.must(err)
	step, err := s.pages.MoveDeletedStep(t.Context(), page.FilesFolder+budget, page.FilesFolder+"Cash/Budget.xlsx")
	s.must(err)
	_, err = s.pages.Move(t.Context(), editkind.Move, "bob", "", []page.Step{step}, nil)
	s.must(err)
	s.save(budget, "ours")
	s.open()
	s.awaitStatus("the conflict", func(got folder.Status) bool { return got.Conflicts == 1 })
	s.save(budget, "kept")
	s.awaitAttachment(budget, "kept")
	s.awaitStatus("no conflict", func(got folder.Status) bool { return got.Conflicts == 0 })
}

func TestFolderWithNeitherVersionGetsBoth(t *testing.T) {
	t.Parallel()
	s, first := shareBudget(t)
	s.close()
	s.upload("Budget.xlsx", "north", first)
	s.upload("Budget.xlsx", "south", first)
	f, err := s.pages.File("Budget.xlsx")
	s.must(err)
	s.open()
	s.awaitEntries("Budget (conflicted copy, e1).xlsx="+s.textOf(f.Versions[1]), "Budget.xlsx="+s.textOf(f.Shown))
}

func TestDeletionResolvesConflict(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		do   func(s *shared)
		want string
	}{
		"the copy is deleted":        {func(s *shared) { s.must(os.Remove(s.path(budgetCopy))) }, "ours"},
		"the file is deleted":        {func(s *shared) { s.must(os.Remove(s.path(budget))) }, "theirs"},
		"the copy replaces the file": {func(s *shared) { s.must(os.Rename(s.path(budgetCopy), s.path(budget))) }, "theirs"},
		"both are merged by hand": {func(s *shared) {
			s.save(budget, "both")
			s.must(os.Remove(s.path(budgetCopy)))
		}, "both"},
		"the copy is deleted while the node is stopped": {func(s *shared) {
			s.close()
			s.must(os.Remove(s.path(budgetCopy)))
			s.open()
		}, "ours"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, _, _ := shareConflict(t)
			c.do(s)
			s.awaitAttachment(budget, c.want)
			s.awaitEntries("Money/", budget+"="+c.want)
			s.save(budget, "next")
			s.awaitAttachment(budget, "next")
		})
	}
}

func TestDeletingAllVersionsDeletesAttachment(t *testing.T) {
	t.Parallel()
	s, _, _ := shareConflict(t)
	s.must(os.RemoveAll(s.path("Money")))
	s.awaitAttachment(budget)
	s.awaitRest()
	s.awaitEntries()
}

func TestCopyThatReplacesItsFileDecides(t *testing.T) {
	t.Parallel()
	for i := range 4 { // which version readers get depends on the hashes
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			s, _, _ := shareConflict(t)
			s.close()
			s.must(os.Rename(s.path(budgetCopy), s.path(budget)))
			s.open()
			s.awaitAttachment(budget, "theirs")
			s.awaitEntries("Money/", budget+"=theirs")
		})
	}
}

func TestRenamedCopyKeepsBothVersions(t *testing.T) {
	t.Parallel()
	s, _, _ := shareConflict(t)
	s.must(os.Rename(s.path(budgetCopy), s.path("Money/South.xlsx")))
	s.awaitAttachment(budget, "ours")
	s.awaitAttachment("Money/South.xlsx", "theirs")
}

func TestConflictMovesWithItsDirectory(t *testing.T) {
	t.Parallel()
	s, _, _ := shareConflict(t)
	s.must(os.Rename(s.path("Money"), s.path("Cash")))
	s.awaitAttachment("Cash/Budget.xlsx", "ours", "theirs")
	s.awaitAttachment(budget)
	s.awaitRest()
	s.awaitEntries("Cash/", "Cash/Budget (conflicted copy, e1).xlsx=theirs", "Cash/Budget.xlsx=ours")
	s.awaitLeftOut()
	s.must(os.Remove(s.path("Cash/Budget (conflicted copy, e1).xlsx")))
	s.awaitAttachment("Cash/Budget.xlsx", "ours")
}

func TestMassDeletionResolvesNothing(t *testing.T) {
	t.Parallel()
	const files = 24
	s := share(t, map[string]string{"Home.md": "home\n"})
	fileOf := func(i int) string { return fmt.Sprintf("%02d.xlsx", i) }
	copyOf := func(i int) string { return fmt.Sprintf("%02d (conflicted copy, e1).xlsx", i) }
	var want []string
	for i := range files {
		s.conflict(page.FileName(fileOf(i)))
		want = append(want, copyOf(i)+"=theirs", fileOf(i)+"=ours")
	}
	want = append(want, "Home.md=home\n")
	removeAll := func(nameOf func(int) string) {
		s.awaitEntries(want...)
		s.awaitRest()
		s.close()
		for i := range files {
			s.must(os.Remove(s.path(nameOf(i))))
		}
		s.open()
	}
	removeAll(copyOf)
	removeAll(fileOf)
	s.awaitQuestion(files)
	s.sync.Confirm()
	s.awaitEntries(want...)
	for i := range files {
		s.awaitAttachment(page.FileName(fileOf(i)), "ours", "theirs")
	}
}

func TestErasureRemovesCopy(t *testing.T) {
	t.Parallel()
	s, _, theirs := shareConflict(t)
	const lock = "Money/~$Budget (conflicted copy, e1).xlsx"
	s.write(lock, "")
	s.store.Hide(map[storage.Hash]storage.Erasure{theirs: {By: "Root"}})
	s.must(s.sync.Forget(t.Context()))
	if _, err := os.Stat(s.path(budgetCopy)); err == nil {
		t.Error("got the copy of an erased version, want none")
	}
	s.awaitEntries("Money/", budget+"=ours", lock+"=")
}

func TestChangedCopyStaysAndIsListed(t *testing.T) {
	t.Parallel()
	s, _, theirs := shareConflict(t)
	s.save(budgetCopy, "theirs, corrected")
	s.awaitLeftOut(budgetCopy)
	s.store.Hide(map[storage.Hash]storage.Erasure{theirs: {By: "Root"}})
	s.must(s.sync.Forget(t.Context()))
	s.awaitRest()
	s.awaitEntries("Money/", budgetCopy+"=theirs, corrected", budget+"=ours")
	s.awaitLeftOut(budgetCopy)
	s.awaitAttachment(budgetCopy)
}

func TestCopyFromAnotherFolderStaysOut(t *testing.T) {
	t.Parallel()
	s := share(t, nil)
	s.save("Plan (conflicted copy, south).ods", "theirs")
	s.awaitLeftOut("Plan (conflicted copy, south).ods")
	s.awaitAttachment("Plan (conflicted copy, south).ods")
}
