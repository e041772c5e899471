package folder_test

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/page"
)

// These tests imitate other disks. The lanes wine and exfat use real drivers.

func shareOn(t *testing.T, open func(folder.Config) (*folder.Folder, error)) *shared {
	s := share(t, nil)
	s.close()
	var err error
	s.sync, err = open(s.cfg)
	s.must(err)
	return s
}

func (s *shared) awaitReport(git, why string) {
	s.t.Helper()
	s.await("a report about "+git, func() error {
		if !strings.Contains(s.sync.Status().Unfit[git], why) {
			return errors.New("there is none")
		}
		return nil
	})
}

func TestOnlyRefusedNamesAreEscaped(t *testing.T) {
	t.Parallel()
	s := shareOn(t, func(cfg folder.Config) (*folder.Folder, error) { return folder.OpenRefusing(cfg, "?") })
	for name, file := range map[page.Name]string{"a:b/Why?": "a:b/Why%3F.md", "Who?/a:b": "Who%3F/a:b.md"} {
		s.edit(name, "one\n")
		s.awaitFile(file, "one\n")
		s.awaitRest()
		s.write(file, "one\ntwo\n")
		s.awaitPage(name, "one\ntwo\n")
	}
}

func TestTwinGetsThePlaceThatBecomesFree(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"IT.md": "department\n"})
	s.awaitPage("IT", "department\n")
	s.sync.IgnoreCase()
	s.edit("It", "novel\n")
	s.awaitReport("It.md", "ignores capitals")
	_, err := s.pages.Save(t.Context(), page.Edit{Name: "IT", Delete: true, Mode: page.OnTop})
	s.must(err)
	s.awaitFile("It.md", "novel\n")
}

func TestFileInAnotherSpellingOfItsDirectory(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"team/B.md": "one\n"})
	s.awaitPage("team/B", "one\n")
	s.awaitRest()
	s.sync.IgnoreCase()
	s.must(os.Mkdir(s.path("Team"), 0o777))
	s.must(os.Link(s.path("team/B.md"), s.path("Team/B.md")))
	s.write("Team/B.md", "one\ntwo\n")
	s.awaitPage("team/B", "one\ntwo\n")
	s.awaitRest()
	s.awaitPage("Team/B", "")
	if unfit := s.sync.Status().Unfit; len(unfit) > 0 {
		t.Errorf("reported: %v", unfit)
	}
}

func TestLastingRetryIsReported(t *testing.T) {
	t.Parallel()
	s := shareOn(t, folder.OpenRestless)
	s.edit("Plan", "one\n")
	s.awaitReport("Plan.md", "keeps changing")
}

// openCopy syncs a copy of the folder, in which a directory has other capitals.
func (s *shared) openCopy(from, to string, changed map[string]string) {
	s.t.Helper()
	old := s.dir
	s.dir = s.t.TempDir()
	s.cfg.Dir = s.dir
	s.must(os.CopyFS(s.dir, os.DirFS(old)))
	s.must(os.Rename(s.path(from), s.path(to)))
	for file, text := range changed {
		s.write(file, text)
	}
	s.open()
}

func TestCopyWithOtherCapitals(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"Doc/Same.md": "same\n", "Doc/Old.md": "old\n", "Doc/Edited.md": "one\n", "Doc/a.png": "PNG"})
	s.awaitPage("Doc/Same", "same\n")
	s.awaitPage("Doc/Old", "old\n")
	s.awaitPage("Doc/Edited", "one\n")
	s.awaitRest()
	s.close()
	s.edit("Doc/Old", "newer\n")
	s.openCopy("Doc", "DOC", map[string]string{"DOC/Edited.md": "two\n", "DOC/sub/New.md": "new\n"})
	s.awaitPage("Doc/sub/New", "new\n")
	s.awaitFile("DOC/Old.md", "newer\n")
	s.awaitRest()
	s.close()
	s.write("DOC/Same.md", "same\nand more\n")
	s.open()
	s.awaitPage("Doc/Same", "same\nand more\n")
	s.awaitRest()
	if twins, err := s.store.Paths("DOC/", "", 10); len(twins) > 0 || err != nil {
		t.Errorf("new in the wiki: %v, %v", twins, err)
	}

	s.edit("DOC/Same", "another page\n")
	s.awaitReport("DOC/Same.md", "belongs to Doc/Same.md")
	s.awaitPage("DOC/Same", "another page\n")
}

// TestBaselineKeepsCapitalsOfWiki: by these, 0.5.0 sees that Team/B.md is no new page.
func TestBaselineKeepsCapitalsOfWiki(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"team/B.md": "one\n"})
	s.awaitPage("team/B", "one\n")
	s.close()
	s.openCopy("team", "Team", nil)
	s.edit("team/B", "two\n")
	s.awaitFile("Team/B.md", "two\n")
	s.close()
	states, err := s.store.ReadState("folder/")
	if len(states) == 0 || err != nil {
		t.Fatalf("no baselines: %v", err)
	}
	for _, state := range states {
		if !strings.Contains(string(state.Value), `"file":"team/B.md"`) {
			t.Errorf("stored: %s", state.Value)
		}
	}
}
