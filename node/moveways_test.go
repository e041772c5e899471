package node

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/wiki/page"
)

// This file moves pages as people do in a clone and in a synced folder.

// clone is a work tree of a node's wiki, which its owner pushes to.
type clone struct {
	t     *testing.T
	dir   string
	owner caller
}

func (c caller) clone() *clone {
	work := &clone{c.t, c.t.TempDir(), c}
	work.must("init", "-q", "-b", "main")
	return work
}

func (c *clone) git(args ...string) (output string, err error) {
	cmd := exec.CommandContext(c.t.Context(), "git", slices.Concat([]string{
		"-c", "user.name=Root", "-c", "user.email=root@example.org", "-c", "gc.auto=0", "-c", "maintenance.auto=false", "-c", "core.fsync=none",
		"-c", "http.extraHeader=Authorization: " + c.owner.header.Get("Authorization"),
	}, args)...)
	cmd.Dir, cmd.Env = c.dir, append(os.Environ(), "GIT_CONFIG_GLOBAL="+os.DevNull, "GIT_CONFIG_NOSYSTEM=1", "no_proxy=*")
	text, err := cmd.CombinedOutput()
	return string(text), err
}

func (c *clone) must(args ...string) {
	c.t.Helper()
	if output, err := c.git(args...); err != nil {
		c.t.Fatalf("git %s: %v: %s", args, err, output)
	}
}

func (c *clone) remote() string { return fmt.Sprintf("http://%s/wiki.git", c.owner.node.Addr()) }

// update waits until the work tree has the pages and files of the wiki, and nothing else.
func (c *clone) update() {
	c.t.Helper()
	timing.Eventually(c.t, "the clone equals the wiki", func() error {
		if output, err := c.git("fetch", "-q", c.remote(), "main"); err != nil { // as while two histories are merged
			return fmt.Errorf("git fetch: %w: %s", err, output)
		}
		c.must("reset", "-q", "--hard", "FETCH_HEAD")
		return c.owner.node.compareWith(c.t, c.dir)
	})
}

// push commits all changes, and returns what the node has said.
func (c *clone) push() (output string, isAccepted bool) {
	c.must("add", "-A")
	c.must("commit", "-q", "-m", "tidy up")
	timing.Until(c.t, "main has a leader", func() bool {
		var err error
		output, err = c.git("push", c.remote(), "HEAD:main")
		isAccepted = err == nil
		return !strings.Contains(output, "git has to wait")
	})
	return output, isAccepted
}

// compareWith returns an error unless a directory has the node's pages with their texts, its files, and nothing else.
func (n *Node) compareWith(t *testing.T, dir string) error {
	want := map[string]string{}
	pages, _, err := n.wiki.Pages.Pages("", "", page.MaxList)
	for _, listed := range pages {
		p, pageErr := n.wiki.Pages.Page(t.Context(), listed.Name)
		if pageErr != nil {
			return pageErr
		}
		want[listed.Name.File()] = string(p.Text)
	}
	files, _, filesErr := n.wiki.Pages.FileNames("", "", page.MaxList)
	for _, name := range files {
		want[name.Disk()] = ""
	}
	walkErr := fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".":
			return err
		case strings.HasPrefix(entry.Name(), ".") && entry.IsDir():
			return fs.SkipDir
		case strings.HasPrefix(entry.Name(), ".") || entry.IsDir():
			return nil
		}
		got, err := os.ReadFile(filepath.Join(dir, name))
		text, isWanted := want[name]
		if err != nil || !isWanted || text != "" && text != string(got) {
			return errors.Join(err, fmt.Errorf("%s has %q, want %q", name, got, text))
		}
		delete(want, name)
		return nil
	})
	if walkErr == nil && len(want) > 0 {
		walkErr = fmt.Errorf("the directory lacks %q", want)
	}
	return errors.Join(err, filesErr, walkErr)
}

// awaitFolder waits until the node's synced folder has nothing left to do, and equals the wiki.
func (n *Node) awaitFolder(t *testing.T) {
	t.Helper()
	timing.Eventually(t, "the folder equals the wiki", func() error { return n.compareWithFolder(t) })
}

func (n *Node) compareWithFolder(t *testing.T) error {
	status := n.folders[0].Status()
	if err := n.compareWith(t, status.Dir); err != nil {
		return err
	}
	if waiting := n.folders[0].Status().Waiting; waiting > 0 {
		return fmt.Errorf("%d files wait", waiting)
	}
	return nil
}

// moveIn renames a page's file, or a directory. An empty directory at the new name gives way.
func moveIn(t *testing.T, dir, from, to string) {
	t.Helper()
	from, to = filepath.Join(dir, from), filepath.Join(dir, to)
	if err := errors.Join(os.RemoveAll(to), os.MkdirAll(filepath.Dir(to), 0o777), os.Rename(from, to)); err != nil {
		t.Fatal(err)
	}
}

func writeIn(t *testing.T, dir, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}

func onDisk(name string, isFolder bool) string {
	if isFolder {
		return name
	}
	return page.Name(name).File()
}

func (s *moveStep) moveInGit(from, to string, isFolder bool) bool {
	if s.clone == nil {
		s.clone = s.root.clone()
	}
	s.clone.update()
	moveIn(s.t, s.clone.dir, onDisk(from, isFolder), onDisk(to, isFolder))
	output, isAccepted := s.clone.push()
	s.log = append(s.log, fmt.Sprintf("git mv %s %s: %s", from, to, output))
	if strings.Contains(output, "fetch first") { // main has had more commits to come, with the same tree
		return s.moveInGit(from, to, isFolder)
	}
	if !isAccepted && !strings.Contains(output, "If that is intended") {
		s.fail("the push has failed")
	}
	return isAccepted
}

// moveOnDisk moves back what the folder holds for a confirmation.
func (s *moveStep) moveOnDisk(from, to string, isFolder bool) bool {
	s.site.awaitFolder(s.t)
	dir := s.site.folders[0].Status().Dir
	from, to = onDisk(from, isFolder), onDisk(to, isFolder)
	moveIn(s.t, dir, from, to)
	s.log = append(s.log, fmt.Sprintf("mv %s %s", from, to))
	var held map[string]string
	timing.Eventually(s.t, "the folder has taken the move, or holds it", func() error {
		status := s.site.folders[0].Status()
		if held = status.Unfit; len(held) > 0 && status.Waiting == 0 {
			return nil
		}
		return s.site.compareWithFolder(s.t)
	})
	for git, why := range held {
		s.log = append(s.log, "\theld: "+why)
		moveIn(s.t, dir, git, from+git[len(to):])
	}
	timing.Eventually(s.t, "the folder holds nothing", func() error {
		if unfit := s.site.folders[0].Status().Unfit; len(unfit) > 0 {
			return fmt.Errorf("%v\n%s", unfit, strings.Join(s.log, "\n"))
		}
		return s.site.compareWithFolder(s.t)
	})
	return len(held) == 0
}
