package build

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/erwik/erwik/services/runtime/bundle"
	"github.com/erwik/erwik/services/runtime/stray"
)

// This file completes the archive of a commit with what git keeps elsewhere: submodules, and the files of Git LFS.

const (
	// maxSubmodules bounds those of a source, with the nested ones.
	maxSubmodules = 100
	// maxNamed bounds the missing parts that an error names.
	maxNamed = 10
)

// checkout is the folder in which a source is put together. Paths are relative to its top, with slashes.
type checkout struct {
	source Repository
	work   string
	log    io.Writer
	// wasLeftOut reports whether the version that runs lacks the submodule at a path.
	wasLeftOut func(name string) bool

	root       *os.Root // nil while the archive of the source is complete
	size       int64    // of its files, in bytes
	submodules int
	missing    []string
}

// part is a commit that belongs at a path of a checkout.
type part struct {
	clone
	commit, path string
}

// complete returns the path of a bundle with all files of the source.
func (c *checkout) complete(ctx context.Context, top part) (file string, err error) {
	err = c.add(ctx, top)
	if c.root != nil {
		defer c.root.Close()
	}
	switch {
	case err != nil:
		return "", err
	case len(c.missing) > 0:
		return "", fmt.Errorf("the source lacks %s", named(c.missing, "; "))
	case c.root == nil:
		return top.archive(), nil
	}
	return top.archive(), c.pack(top.archive())
}

func named(items []string, separator string) string {
	if len(items) > maxNamed {
		return fmt.Sprintf("%s and %d more", strings.Join(items[:maxNamed], separator), len(items)-maxNamed)
	}
	return strings.Join(items, separator)
}

// add puts a fetched part in its place, with all that it refers to.
func (c *checkout) add(ctx context.Context, p part) error {
	c.logIgnored(ctx, p)
	large, err := p.largeFiles(ctx, c.log)
	if err != nil {
		return err
	}
	modules, err := p.submodules(ctx, c.log)
	if err != nil {
		return err
	}
	if c.root == nil && len(large)+len(modules) == 0 {
		return nil
	}
	if err := c.unpack(p); err != nil {
		return err
	}
	if err := c.addLargeFiles(ctx, p, large); err != nil {
		return err
	}
	for _, m := range modules {
		if err := c.addSubmodule(ctx, p, m); err != nil {
			return err
		}
	}
	return nil
}

// logIgnored names what git archive leaves out on purpose.
func (c *checkout) logIgnored(ctx context.Context, p part) {
	search := []string{"git", "grep", "-h", "-E", `^[^#].*[[:space:]]export-ignore`, p.commit, "--", "*.gitattributes"}
	found, _ := p.git(ctx, io.Discard, search) // it also fails if it finds nothing
	if found = strings.TrimSpace(found); found != "" {
		lines := strings.Join(strings.Fields(strings.ReplaceAll(found, "\n", ", ")), " ")
		fmt.Fprintf(c.log, "left out: what %s keeps out of archives: %s\n", path.Join(p.path, ".gitattributes"), lines)
	}
}

func (c *checkout) unpack(p part) error {
	archive, err := os.Open(p.archive())
	if err != nil {
		return err
	}
	defer archive.Close()
	top := filepath.Join(c.work, "checkout")
	if err := bundle.Unpack(archive, filepath.Join(top, p.path)); err != nil {
		return err
	}
	if c.root == nil {
		if c.root, err = os.OpenRoot(top); err != nil {
			return err
		}
	}
	return filepath.Walk(filepath.Join(top, p.path), func(_ string, info fs.FileInfo, err error) error {
		if err != nil || info.IsDir() {
			return err
		}
		return c.grow(info.Size())
	})
}

// grow counts bytes against the limit of a source.
func (c *checkout) grow(size int64) error {
	if size > maxFile-c.size {
		return fmt.Errorf("with its submodules and the files of Git LFS, the source has more than %d MiB", maxFile>>20)
	}
	c.size += size
	return nil
}

func (c *checkout) pack(name string) error {
	file, err := os.Create(name)
	if err != nil {
		return err
	}
	packed := bundle.WholeReader(c.root.FS())
	defer packed.Close()
	_, err = io.Copy(file, packed)
	return errors.Join(err, file.Close())
}

// isDeployed reports whether a path lies in the folder of the source that is deployed, or holds that.
func (c *checkout) isDeployed(name string) bool {
	return c.source.Dir == "." || stray.Within(c.source.Dir, name) || stray.Within(name, c.source.Dir)
}

// submodule is an entry of .gitmodules.
type submodule struct {
	path, url, commit string
	isOptional        bool // a recursive clone skips it
}

// submodules returns those that the commit has, in the order of their paths.
func (p part) submodules(ctx context.Context, log io.Writer) (all []submodule, err error) {
	const file, gitlink = ".gitmodules", "160000"
	found, err := p.list(ctx, log, []string{"git", "ls-tree", "-z", p.commit, "--", file})
	if err != nil || len(found) == 0 {
		return nil, err
	}
	lines, err := p.list(ctx, log, []string{"git", "config", "-z", "--no-includes", "--list", "--blob", p.commit + ":" + file})
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path.Join(p.path, file), err)
	}
	settings, sections := make(map[string]string), make(map[string]string)
	for _, line := range lines {
		key, value, _ := strings.Cut(line, "\n")
		settings[key] = value
		if section, isPath := strings.CutSuffix(key, ".path"); isPath {
			sections[path.Clean(value)] = section
		}
	}
	entries, err := p.list(ctx, log, []string{"git", "ls-tree", "-z", "-r", p.commit})
	for _, entry := range entries {
		about, name, _ := strings.Cut(entry, "\t")
		fields := strings.Fields(about) // mode, type and hash
		if section, isListed := sections[name]; isListed && fields[0] == gitlink && fs.ValidPath(name) {
			all = append(all, submodule{
				path: path.Join(p.path, name), url: settings[section+".url"], commit: fields[2], isOptional: settings[section+".update"] == "none",
			})
		}
	}
	return all, err
}

// addSubmodule fills the empty folder that the archive of parent has for m. One that cannot be fetched is only missing.
func (c *checkout) addSubmodule(ctx context.Context, parent part, m submodule) error {
	if info, err := c.root.Lstat(m.path); err != nil || !info.IsDir() { // it has export-ignore
		return nil
	}
	if m.isOptional {
		fmt.Fprintf(c.log, "left out: the submodule %s, which has update = none\n", m.path)
		return nil
	}
	dir, err := os.MkdirTemp(c.work, "submodule")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	p, err := c.fetchSubmodule(ctx, parent, m, dir)
	switch {
	case err == nil:
		return c.add(ctx, p)
	case c.isDeployed(m.path) && !c.wasLeftOut(m.path):
		c.missing = append(c.missing, fmt.Sprintf("the submodule %s (%v)", m.path, err))
	default:
		fmt.Fprintf(c.log, "left out: the submodule %s (%v)\n", m.path, err)
	}
	return nil
}

func (c *checkout) fetchSubmodule(ctx context.Context, parent part, m submodule, dir string) (part, error) {
	if c.submodules++; c.submodules > maxSubmodules {
		return part{}, fmt.Errorf("the limit is %d submodules", maxSubmodules)
	}
	from, err := c.source.submoduleRemote(parent.remote, m.url)
	if err != nil {
		return part{}, err
	}
	p := part{clone: clone{remote: from, dir: dir}, commit: m.commit, path: m.path}
	everything := []string{"--tags", "+refs/heads/*:refs/remotes/origin/*"} // for a server that gives out no commit by its hash
	_, err = p.fetch(ctx, c.log, m.commit, slices.Concat(quickTries(m.commit), [][]string{everything})...)
	if err != nil && !from.isTrusted {
		err = fmt.Errorf("%w; another host or owner gets none of the node's credentials", err)
	}
	return p, err
}
