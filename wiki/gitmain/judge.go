package gitmain

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/textfile"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/merge/unicode15"
	"github.com/erwik/erwik/wiki/page"
)

// judge checks the files of a push.
type judge struct {
	c       *gitrepo.Change
	old     storage.Hash // the tree of main
	report  func(string)
	onlyGit []string // files that the wiki does not show
}

// name refuses files that would harm a clone. It sees all commits.
func (j *judge) name(e gitrepo.Edit) error {
	if e.Blob.IsZero() {
		return nil
	}
	if harmsClone(e.Path) {
		return fmt.Errorf("%s: git refuses this name in a clone", e.Path)
	}
	switch e.Mode {
	case gitrepo.ModeFile, gitrepo.ModeExecutable, "100664", gitrepo.ModeLink, gitrepo.ModeSubmodule:
		return nil
	}
	return fmt.Errorf("%s has the mode %s", e.Path, e.Mode)
}

func harmsClone(path string) bool {
	return slices.ContainsFunc(strings.Split(path, "/"), func(name string) bool {
		return name == "" || name == "." || name == ".." || isDotGit(name)
	})
}

// content checks the files that the newest commit changes.
func (j *judge) content(e gitrepo.Edit) error {
	switch {
	case e.Blob.IsZero():
		return nil
	case e.Mode == gitrepo.ModeLink:
		return fmt.Errorf("%s is a symbolic link, which the wiki can't show; replace it by a file", e.Path)
	case e.Mode == gitrepo.ModeSubmodule:
		return fmt.Errorf("%s is a submodule, which the wiki can't show; remove it: git rm %s", e.Path, quoted(e.Path))
	}
	if strings.HasPrefix(e.Path, ".erwik/") {
		if e.Path == conflictsPath {
			return nil
		}
		return fmt.Errorf("%s: erwik keeps the folder .erwik for itself", e.Path)
	}
	_, isPage, ok := wikiPath(e.Path)
	if !ok {
		j.onlyGit = append(j.onlyGit, e.Path+betterName(e.Path))
		return nil
	}
	o, err := j.c.Object(e.Blob)
	if err != nil {
		return err
	}
	if !isPage {
		if len(o.Data) > storage.MaxFile {
			return fmt.Errorf("%s has %d bytes; a file may have %d (%d MiB) in git. Upload it with 'erwik file put'", e.Path, len(o.Data), storage.MaxFile, storage.MaxFile>>20)
		}
		return nil
	}
	text, err := j.c.Content(e.Blob)
	if err != nil {
		return err
	}
	before, err := j.c.File(j.old, e.Path)
	if err != nil {
		return err
	}
	if err := page.CheckText(text); err != nil { // first, since the commands below would damage UTF-16
		return fmt.Errorf("%s: %w", e.Path, err)
	}
	switch {
	case !bytes.Equal(before, page.PlainText(before)): // it was cloned like this; saving the edit converts it
	case textfile.MarkOf(text) != textfile.NoMark:
		file := quoted(e.Path)
		return fmt.Errorf("%s begins with a byte order mark. Remove it: git show HEAD:%s | tail -c +4 >%s && git commit --amend --no-edit %s", e.Path, file, file, file)
	case bytes.Count(text, []byte("\r")) > bytes.Count(text, []byte("\r\n")):
		file := quoted(e.Path)
		return fmt.Errorf("%s has carriage returns within its lines. Convert them: perl -pi -e 's/\\r\\n?/\\n/g' %s && git commit --amend --no-edit %s", e.Path, file, file)
	case bytes.IndexByte(text, '\r') >= 0:
		return fmt.Errorf("%s has lines that end in CR LF. Convert them: git config core.autocrlf input && git add --renormalize . && git commit --amend --no-edit", e.Path)
	}
	return nil
}

// quoted returns a path as a shell takes it literally.
func quoted(path string) string { return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'" }

// betterName says by which name the wiki would show a page, if there is one.
func betterName(file string) string {
	if !page.IsPageFile(file) {
		return ""
	}
	name, err := page.NameOfFile(file)
	if err != nil || name.File() == file || isOmitted(name.Path()) {
		return ""
	}
	if unicode15.NFC(file) == name.File() {
		return fmt.Sprintf(" (its accents are characters of their own: git mv %s %s)", quoted(file), quoted(name.File()))
	}
	return fmt.Sprintf(" (rename it to %s)", name.File())
}

// summarize names the files that only git has.
func (j *judge) summarize() {
	if n := len(j.onlyGit); n > 0 {
		slices.Sort(j.onlyGit)
		j.report(fmt.Sprintf("The wiki does not show %d of these files, because of their names: %s", n, strings.Join(j.onlyGit[:min(n, 5)], ", ")))
	}
}
