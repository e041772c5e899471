package volume

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Owner is a numeric user with a group.
type Owner struct{ User, Group int }

// UserOf returns the user who owns the file or folder at path.
func UserOf(path string) (int, error) {
	info, err := os.Stat(path)
	if err != nil {
		return 0, err
	}
	user, _ := ownerOf(info)
	return user, nil
}

// Give passes the folder top of d to another owner, with all in it that has the same user. It leaves out the folders in
// spared, and erwik's own files. top comes last, so that a call after a crash does the rest. All paths begin with d.
func (d Dir) Give(top string, to Owner, spared []string) error {
	from, err := UserOf(top)
	if err != nil {
		return err
	}
	name, err := filepath.Rel(string(d), top)
	if err != nil {
		return err
	}
	root, err := os.OpenRoot(string(d)) // the links of a program may lead anywhere
	if err != nil {
		return err
	}
	defer root.Close()
	g := gift{root: root, from: from, to: to, spared: spared}
	if err := g.giveEntries(name); err != nil {
		return err
	}
	return root.Chown(name, to.User, to.Group)
}

type gift struct {
	root   *os.Root
	from   int
	to     Owner
	spared []string
}

func (g gift) giveEntries(folder string) error {
	dir, err := g.root.Open(folder)
	if err != nil {
		return err
	}
	entries, err := dir.Readdirnames(-1)
	dir.Close()
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if err := g.give(filepath.Join(folder, entry)); err != nil {
			return err
		}
	}
	return nil
}

func (g gift) give(name string) error {
	if strings.HasPrefix(name, OwnPrefix) || slices.Contains(g.spared, filepath.Join(g.root.Name(), name)) {
		return nil
	}
	info, err := g.root.Lstat(name)
	if err != nil {
		return err
	}
	if info.IsDir() {
		if err := g.giveEntries(name); err != nil {
			return err
		}
	}
	if user, _ := ownerOf(info); user != g.from {
		return nil
	}
	return g.root.Lchown(name, g.to.User, g.to.Group)
}
