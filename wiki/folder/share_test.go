package folder_test

import (
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/page"
)

// This file tests that a folder behaves as a file share does.

func TestFileWrittenInPiecesIsOneRevision(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"Home.md": "home\n"})
	s.awaitPage("Home", "home\n") // the folder is watched by now
	out, err := os.Create(s.path("Scan.pdf"))
	s.must(err)
	defer out.Close()
	longest, last := time.Duration(0), time.Now()
	for _, piece := range []string{"\x00one", " two", " three"} {
		_, err := out.WriteString(piece)
		s.must(err)
		s.age("Scan.pdf", time.Hour) // as a copy over the network may
		longest, last = max(longest, time.Since(last)), time.Now()
		timing.Pause(200 * time.Millisecond)
	}
	s.awaitAttachment("Scan.pdf", "one two three")
	if longest < time.Second { // on an overloaded machine, the writer has really paused
		s.wantFileRevisions("Scan.pdf", 1)
	}
}

func TestBackupDoesNotTakeTheHistory(t *testing.T) {
	t.Parallel()
	s, mesh := shareWithClaims(t)
	s.write(budgetLock, lockText)
	s.awaitClaims(mesh, "Ann Lee: -/files/"+budget)
	s.must(os.Rename(s.path(budget), s.path("Money/Budget.bak")))
	s.saveAged("Money/A1B2C3D4", "second", 3*time.Second)
	s.write("Later.md", "later\n")
	s.awaitPage("Later", "later\n")
	s.must(os.Rename(s.path("Money/A1B2C3D4"), s.path(budget)))
	s.awaitAttachment(budget, "second")
	s.awaitAttachment("Money/Budget.bak", "first")
	s.wantFileRevisions(budget, 2)
	s.wantFileRevisions("Money/A1B2C3D4", 0)
}

func TestRecycleBinsAndLocksStayOut(t *testing.T) {
	t.Parallel()
	files := map[string]string{"Home.md": "home\n"}
	for _, file := range []string{
		"#recycle/HR/Case.pdf", "#snapshot/GMT+01/Pay.md", "$RECYCLE.BIN/S-1-5/$R1.pdf", "Photos/@eaDir/a.jpg/SYNOPHOTO_THUMB_M.jpg",
		"Plan.pages.sb-0a1b2c3d-AbC123/Plan.pages", "Stock.laccdb", "Hall.dwl", "Hall.dwl2", "~flyer~0a1b2.idlk",
	} {
		files[file] = "left behind\n"
	}
	s := share(t, files)
	s.awaitPage("Home", "home\n")
	s.awaitRest()
	if got := s.store.Stats(); got.Pages != 1 || got.Files != 0 {
		t.Errorf("got %d pages and %d files, want 1 and 0", got.Pages, got.Files)
	}
}

func TestDirectoriesOfPeopleStay(t *testing.T) {
	t.Parallel()
	s := share(t, nil)
	s.save("Scans/1.pdf", "scan")
	s.save("Clients/Acme/2026/Offer.pdf", "offer")
	s.awaitAttachment("Scans/1.pdf", "scan")
	s.awaitAttachment("Clients/Acme/2026/Offer.pdf", "offer")
	s.awaitRest()
	before := s.stat("Scans/1.pdf")
	s.renameFile("Scans/1.pdf", "Inbox/1.pdf", "")
	s.renameFile("Clients/Acme/2026/Offer.pdf", "Birch/2026/Offer.pdf", "moved from Clients/Acme to Birch")
	s.awaitEntries("Birch/", "Birch/2026/", "Birch/2026/Offer.pdf=offer", "Clients/", "Inbox/", "Inbox/1.pdf=scan", "Scans/")
	if !os.SameFile(before, s.stat("Inbox/1.pdf")) {
		t.Error("got a copy of the renamed file, want the file itself")
	}
	s.close() // the node remembers which directories it has made
	s.open()
	s.renameFile("Inbox/1.pdf", "1.pdf", "")
	s.awaitEntries("1.pdf=scan", "Birch/", "Birch/2026/", "Birch/2026/Offer.pdf=offer", "Clients/", "Scans/")
}

// A second folder of the same wiki stands for another office, which has made the same directories.
func TestWholeDirectoryGoesInOtherFolders(t *testing.T) {
	t.Parallel()
	north := share(t, nil)
	south := &shared{t: t, dir: t.TempDir(), store: north.store, pages: north.pages, cfg: north.cfg}
	south.cfg.Dir = south.dir
	for _, s := range []*shared{north, south} {
		for _, file := range []string{"Acme/Offer.pdf", "Old/Bills/1.pdf", "Scans/1.pdf", "Home.pdf"} {
			s.save(file, file)
			north.awaitAttachment(page.FileName(file), file)
		}
	}
	south.open()
	t.Cleanup(south.close)
	south.awaitStatus("the first sync", func(status folder.Status) bool { return status.Files == 4 && status.Waiting == 0 })
	north.must(os.Rename(north.path("Acme"), north.path("Birch")))
	north.must(os.RemoveAll(north.path("Old")))
	north.must(os.Remove(north.path("Scans/1.pdf")))
	south.awaitEntries("Birch/", "Birch/Offer.pdf=Acme/Offer.pdf", "Home.pdf=Home.pdf", "Scans/")
}

func TestFilesKeepTheirDates(t *testing.T) {
	t.Parallel()
	date := time.Date(2019, 3, 4, 5, 6, 7, 0, time.UTC)
	s := share(t, nil)
	s.close()
	s.save("Deed.pdf", "deed")
	s.must(os.Chtimes(s.path("Deed.pdf"), time.Time{}, date))
	s.open()
	s.awaitAttachment("Deed.pdf", "deed")
	s.renameFile("Deed.pdf", "Archive/Deed.pdf", "")
	s.dir = t.TempDir()
	s.reopen(func(cfg *folder.Config) { cfg.Dir = s.dir })
	s.awaitEntries("Archive/", "Archive/Deed.pdf=deed")
	if got := s.stat("Archive/Deed.pdf").ModTime(); !got.Equal(date) {
		t.Errorf("got the date %v, want %v", got, date)
	}
}

func TestRenamedDirectoryRaisesNoAlarm(t *testing.T) {
	t.Parallel()
	const files = 150
	s := share(t, nil)
	for i := range files {
		s.save(fmt.Sprintf("Clients/%d/%d.dat", i/10, i), fmt.Sprint("invoice ", i))
	}
	isDone := func(status folder.Status) bool { return status.Files == files && status.Waiting == 0 }
	s.awaitStatus("the first sync", isDone)
	s.sync.UseTimers(func(delay time.Duration, run func()) *time.Timer {
		if delay < time.Second { // the new names wait, as on a busy node
			delay += 4 * time.Second
		}
		return time.AfterFunc(delay, run)
	})
	s.must(os.Rename(s.path("Clients"), s.path("Customers")))
	s.write("Home.md", "home\n")
	s.awaitStatus("the rename", func(status folder.Status) bool {
		if status.Gone > 0 {
			t.Fatalf("got %d vanished files, want 0", status.Gone)
		}
		return status.Files == files+1 && status.Waiting == 0
	})
	if got := s.pages.RenamedTo(page.FilesFolder + "Clients/0/7.dat"); got != page.FilesFolder+"Customers/0/7.dat" {
		t.Errorf("got the new name %q, want Customers/0/7.dat", got)
	}
}

func TestDirectoriesThatMayBeMistakenAreListed(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"Suppliers/Recycler/Offer.md": "offer\n", "Photos/@eaDir/a.jpg": "thumbnail"})
	s.await("the skipped directories", func() error {
		if got, want := s.sync.Status().Skipped, []string{"Suppliers/Recycler"}; !slices.Equal(got, want) {
			return fmt.Errorf("got %q, want %q", got, want)
		}
		return nil
	})
}

func TestEditedAndEmptyFilesFollowTheirDirectory(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"Acme/2026/Empty.txt": ""})
	for _, file := range []string{"Acme/Offer.pdf", "Acme/2026/Bill.xlsx", "Old/Offer.pdf"} {
		s.save(file, file)
		s.awaitAttachment(page.FileName(file), file)
	}
	s.awaitStatus("the first sync", func(status folder.Status) bool { return status.Files == 4 && status.Waiting == 0 })
	s.close()
	s.must(os.Rename(s.path("Acme"), s.path("Birch")))
	s.save("Birch/2026/Bill.xlsx", "edited")
	s.must(os.RemoveAll(s.path("Old")))
	s.save("New/Offer.pdf", "of another client")
	s.open()
	s.awaitAttachment("Birch/2026/Bill.xlsx", "edited")
	s.awaitAttachment("New/Offer.pdf", "of another client")
	s.awaitRest()
	for old, want := range map[page.FileName]page.Name{
		"Acme/2026/Bill.xlsx": page.FilesFolder + "Birch/2026/Bill.xlsx",
		"Acme/2026/Empty.txt": page.FilesFolder + "Birch/2026/Empty.txt",
		"Old/Offer.pdf":       "",
	} {
		if got := s.pages.RenamedTo(page.Name(old.Shown())); got != want {
			t.Errorf("%s was renamed to %q, want %q", old, got, want)
		}
	}
}
