package folder_test

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/page"
)

func (s *shared) awaitMove(from, to page.Name) {
	s.t.Helper()
	s.await("the move of "+string(from), func() error {
		if got := s.pages.RenamedTo(from); got != to {
			return fmt.Errorf("it leads to %q, want %q", got, to)
		}
		return nil
	})
}

// TestSaveAfterWikiEdit: the file always keeps what was saved. The page follows only if the save
// shows that its author saw the wiki's edit.
func TestSaveAfterWikiEdit(t *testing.T) {
	t.Parallel()
	const old = "one\n\ntimeout 30\n\nthree\n"
	for name, tt := range map[string]struct {
		edits    []string
		saved    string
		conflict bool
	}{
		"correction":        {[]string{"one\n\ntimeout 999\n\nthree\n"}, "ONE\n\ntimeout 30\n\nthree\n", true},
		"deleted password":  {[]string{old + "password hunter2\n"}, "ONE\n\ntimeout 30\n\nthree\n", true},
		"old buffer":        {[]string{old + "four\n"}, old, true},
		"same words":        {[]string{"one\n\ntimeout 999\n\nthree\n"}, "one\n\ntimeout 60\n\nthree\n", true},
		"missed deletion":   {[]string{"one\n\nthree\n"}, old + "four\n", true},
		"missed last edit":  {[]string{old + "four\n", old + "four\nfive\n"}, "zero\n" + old + "four\n", true},
		"similar addition":  {[]string{old + "call Ann today\n"}, old + "call Bob today\n", true},
		"seen edits":        {[]string{old + "four\n", old + "four\nfive\n"}, "zero\n" + old + "four\nfive\n", false},
		"seen deletion":     {[]string{"one\n\ntimeout 30\n"}, "ONE\n\ntimeout 30\n", false},
		"extended new line": {[]string{old + "buy milk\n"}, old + "buy milk today\n", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := share(t, map[string]string{"a.md": old})
			s.awaitPage("a", old)
			for _, text := range tt.edits {
				s.edit("a", text)
				s.awaitFile("a.md", text)
			}
			s.awaitRest()
			s.write("a.md", tt.saved)
			if !tt.conflict {
				s.awaitPage("a", tt.saved)
				return
			}
			s.await("a conflict", func() error {
				p, err := s.pages.Page(t.Context(), "a")
				s.must(err)
				for _, want := range []string{tt.saved, tt.edits[len(tt.edits)-1]} {
					if !slices.ContainsFunc(p.Versions, func(v page.Version) bool { return string(v.Text) == want }) {
						return fmt.Errorf("no version is %q", want)
					}
				}
				return nil
			})
			s.awaitRest()
			s.awaitFile("a.md", tt.saved)
		})
	}
}

func TestRenameWithRewrittenLinks(t *testing.T) {
	t.Parallel()
	for _, stopped := range []bool{true, false} {
		files := map[string]string{"Old/Index.md": "[[Old/n1]] [x](../Old/n2.md)\n"}
		for i := range 15 {
			files[fmt.Sprintf("Old/n%d.md", i)] = fmt.Sprintf("Trip %d, see [[Old/n1]].\n", i)
		}
		name := func(file string) page.Name { return page.Name(strings.TrimSuffix(file, ".md")) }
		renamed := strings.NewReplacer("Old/", "New trips/").Replace
		s := share(t, files)
		for file, text := range files {
			s.awaitPage(name(file), text)
		}
		s.awaitRest()
		if stopped {
			s.close()
		}
		s.must(os.Rename(s.path("Old"), s.path("New trips")))
		for file, text := range files {
			s.write(".saving", renamed(text))
			s.must(os.Rename(s.path(".saving"), s.path(renamed(file))))
		}
		if stopped {
			s.open()
		}
		for file, text := range files {
			s.awaitPage(name(renamed(file)), renamed(text))
			s.awaitMove(name(file), name(renamed(file)))
		}
	}
}

func TestCloudPlaceholder(t *testing.T) {
	t.Parallel()
	for _, stub := range []string{".Lease.md.icloud", "Lease.md.nextcloud"} {
		s := share(t, map[string]string{"Lease.md": "rent\n"})
		s.awaitPage("Lease", "rent\n")
		s.awaitRest()
		s.write(stub, " ")
		s.must(os.Remove(s.path("Lease.md")))
		s.await("the reason", func() error {
			if why := s.sync.Status().Unfit["Lease.md"]; !strings.Contains(why, "placeholder") {
				return fmt.Errorf("%q", why)
			}
			return nil
		})
		s.awaitRest()
		s.awaitPage("Lease", "rent\n")
		s.edit("Lease", "more rent\n")
		s.write("Lease.md", "rent\n")
		s.must(os.Remove(s.path(stub)))
		s.awaitFile("Lease.md", "more rent\n")
		if n := s.store.Stats().Files; n != 0 {
			t.Errorf("%s became an attachment", stub)
		}
	}
}

// TestOtherPlatforms: directories that may not be watched are polled, and a change of case is a rename.
func TestOtherPlatforms(t *testing.T) {
	t.Parallel()
	for _, goos := range []string{"windows", "darwin"} {
		s := share(t, map[string]string{"note.md": "n\n", "d/1.md": "1\n", "d/2.md": "2\n", "d/3.md": "3\n", "d/4.md": "4\n"})
		s.close()
		var err error
		s.sync, err = folder.OpenAs(s.cfg, goos)
		s.must(err)
		for _, text := range []string{"found by the first scan\n", "polled\n"} {
			s.write("d/1.md", text)
			s.awaitPage("d/1", text)
		}
		if watched := s.sync.Watched(); slices.Contains(watched, s.path("d")) {
			t.Errorf("%s watches %v", goos, watched)
		}
		s.awaitPage("note", "n\n")
		s.awaitRest()
		s.sync.IgnoreCase()
		s.must(os.Rename(s.path("note.md"), s.path("Note.md")))
		s.awaitMove("note", "Note")
	}
}

func TestAttachmentSavedAfterWikiEdit(t *testing.T) {
	t.Parallel()
	for saved, conflict := range map[string]bool{"a,1\nb,2\nc,3\n": false, "a,1\nc,3\n": true, "a,1\nb,2\n\x00": false} {
		s := share(t, nil)
		for _, text := range []string{"a,1\n", "a,1\nb,2\n"} {
			upload, err := s.store.Upload(t.Context(), strings.NewReader(text), storage.MaxFile)
			s.must(err)
			_, err = s.pages.SaveFile(t.Context(), page.FileEdit{Name: "t.csv", Manifest: upload.Manifest(), Mode: page.OnTop})
			s.must(errors.Join(err, upload.Release()))
			s.awaitFile("t.csv", text)
		}
		s.awaitRest()
		s.write("t.csv", saved)
		s.await("the save", func() error {
			f, err := s.pages.File("t.csv")
			if err == nil && (f.Conflict != conflict || !conflict && f.Shown.Manifest.Size != int64(len(saved))) {
				err = fmt.Errorf("%q: conflict %v", saved, f.Conflict)
			}
			return err
		})
		s.awaitRest()
		s.awaitFile("t.csv", saved)
		last, err := s.pages.FileHistory("t.csv", 0, 1)
		s.must(err)
		if len(last[0].Parents) == 0 {
			t.Errorf("%q looks like an unrelated upload", saved)
		}
	}
}
