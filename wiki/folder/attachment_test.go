package folder_test

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// This file has the helpers for attachments. Their texts get a NUL byte, so that they count as binary.

func binary(text string) string {
	if text == "" {
		return ""
	}
	return "\x00" + text
}

// upload saves a version of an attachment on some heads, as a colleague does. Without any, it follows the current ones.
func (s *shared) upload(name page.FileName, text string, base ...storage.Hash) storage.Hash {
	s.t.Helper()
	upload, err := s.store.Upload(s.t.Context(), strings.NewReader(binary(text)), storage.MaxFile)
	s.must(err)
	e := page.FileEdit{Name: name, Manifest: upload.Manifest(), Base: base, Mode: page.Beside, Author: "bob"}
	if len(base) == 0 {
		e.Mode = page.OnTop
	}
	saved, err := s.pages.SaveFile(s.t.Context(), e)
	s.must(errors.Join(err, upload.Release()))
	return saved.Commit.Hash
}

// renameFile renames an attachment in the wiki.
func (s *shared) renameFile(from, to page.FileName, summary string) {
	s.t.Helper()
	old, oldErr := s.pages.File(from)
	next, nextErr := s.pages.File(to)
	s.must(errors.Join(oldErr, nextErr))
	_, err := s.pages.Move(s.t.Context(), editkind.Move, "bob", summary, []page.Step{page.MoveFileStep(old, next)}, nil)
	s.must(err)
}

// save writes a file that has rested already, and gives it its name in one step.
func (s *shared) save(file, text string) {
	s.t.Helper()
	s.saveAged(file, text, time.Minute)
}

func (s *shared) saveAged(file, text string, age time.Duration) {
	s.t.Helper()
	temp := filepath.Join(s.t.TempDir(), "saved")
	s.must(os.WriteFile(temp, []byte(binary(text)), 0o644))
	s.must(os.Chtimes(temp, time.Time{}, time.Now().Add(-age)))
	s.must(os.MkdirAll(filepath.Dir(s.path(file)), 0o777))
	s.must(os.Rename(temp, s.path(file)))
}

// awaitAttachment waits until an attachment has exactly the versions want, which are sorted.
func (s *shared) awaitAttachment(name page.FileName, want ...string) {
	s.t.Helper()
	s.await("attachment "+string(name), func() error {
		f, err := s.pages.File(name)
		if err != nil {
			return err
		}
		versions := f.Versions
		if f.Live && !f.Conflict {
			versions = []*page.FileVersion{f.Shown}
		}
		var got []string
		for _, v := range versions {
			got = append(got, s.textOf(v))
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			return fmt.Errorf("got the versions %q, want %q", got, want)
		}
		return nil
	})
}

func (s *shared) textOf(v *page.FileVersion) string {
	if v.Manifest == nil {
		return "deleted"
	}
	in := s.store.OpenFile(v.Manifest)
	defer in.Close()
	content, err := io.ReadAll(in)
	if err != nil || sha256.Sum256(content) != v.Manifest.SHA256 {
		return fmt.Sprint("damaged: ", err)
	}
	return strings.TrimPrefix(string(content), "\x00")
}

// awaitEntries waits until the folder has exactly the entries want, apart from its marker. They are sorted, and read
// "name=text" for a file, and "name/" for a directory.
func (s *shared) awaitEntries(want ...string) {
	s.t.Helper()
	s.await("the entries of the folder", func() error {
		var got []string
		err := fs.WalkDir(os.DirFS(s.dir), ".", func(file string, d fs.DirEntry, err error) error {
			switch {
			case err != nil || file == "." || file == ".erwik.folder":
				return err
			case d.IsDir():
				got = append(got, file+"/")
				return nil
			}
			content, err := os.ReadFile(s.path(file))
			got = append(got, file+"="+strings.TrimPrefix(string(content), "\x00"))
			return err
		})
		if slices.Sort(got); err == nil && !slices.Equal(got, want) {
			err = fmt.Errorf("got %q, want %q", got, want)
		}
		return err
	})
}

func (s *shared) wantFileRevisions(name page.FileName, want int) {
	s.t.Helper()
	all, err := s.pages.FileHistory(name, 0, 100)
	s.must(err)
	if len(all) != want {
		s.t.Errorf("%s has %d revisions, want %d", name, len(all), want)
	}
}

func (s *shared) stat(file string) fs.FileInfo {
	s.t.Helper()
	info, err := os.Stat(s.path(file))
	s.must(err)
	return info
}

// age makes a file look as if it was written some time ago.
func (s *shared) age(file string, by time.Duration) {
	s.t.Helper()
	s.must(os.Chtimes(s.path(file), time.Time{}, time.Now().Add(-by)))
}

func TestStartFindsAttachmentsThatChangedInTheWiki(t *testing.T) {
	t.Parallel()
	s := share(t, nil)
	first := map[page.FileName]storage.Hash{}
	for _, name := range []page.FileName{"Same.bin", "Newer.bin", "Old.bin"} {
		first[name] = s.upload(name, string(name))
		s.awaitFile(string(name), binary(string(name)))
	}
	s.awaitRest()
	s.close()
	s.upload("Newer.bin", "second", first["Newer.bin"])
	s.renameFile("Old.bin", "Moved.bin", "")
	s.open()
	s.awaitEntries("Moved.bin=Old.bin", "Newer.bin=second", "Same.bin=Same.bin")
}
