package gitsource

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/go-git/go-billy/v5/osfs"
	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/storer"
	"github.com/go-git/go-git/v5/storage/filesystem"
	"github.com/go-git/go-git/v5/storage/filesystem/dotgit"
)

// Source is an open repository or bundle.
type Source struct {
	db      database
	branch  string // full name of the reference
	tip     plumbing.Hash
	shallow []plumbing.Hash // the commits at which a shallow clone ends
	closers []io.Closer
}

// ErrNoHistory means that a path is neither a git repository nor a git bundle.
var ErrNoHistory = errors.New("neither a git repository nor a git bundle")

// Open opens a repository or a bundle. Without a branch, it uses HEAD, main, master
// or the only branch.
func Open(path, branch string) (*Source, error) {
	s := &Source{}
	info, err := os.Stat(path)
	if err != nil {
		return nil, fmt.Errorf("open source: %w", err)
	}
	if info.IsDir() {
		err = s.openRepository(path, branch)
	} else {
		err = s.openBundle(path, branch)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, errors.Join(err, s.Close()))
	}
	return s, nil
}

// Close closes all files.
func (s *Source) Close() error {
	var errs []error
	for _, c := range s.closers {
		errs = append(errs, c.Close())
	}
	s.closers = nil
	return errors.Join(errs...)
}

func (s *Source) openBundle(path, branch string) error {
	f, err := osfs.New(filepath.Dir(path)).Open(filepath.Base(path))
	if err != nil {
		return err
	}
	s.closers = append(s.closers, f)
	r := bufio.NewReaderSize(f, maxBundleLine)
	if start, _ := r.Peek(len(bundleV2)); !IsBundle(start) {
		return ErrNoHistory
	}
	h, err := readBundle(r)
	if err != nil {
		return err
	}
	end, err := f.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	s.db.files = []packPart{{f.Name(), io.NewSectionReader(f, h.size, end-h.size)}}
	return s.choose(branch, h.refs)
}

// choose selects the reference of a branch.
func (s *Source) choose(branch string, refs map[string]plumbing.Hash) error {
	for _, name := range candidates(branch) {
		if tip, found := refs[name]; found {
			s.branch, s.tip = name, tip
			return nil
		}
	}
	if branch == "" && len(refs) == 1 {
		for s.branch, s.tip = range refs {
		}
		return nil
	}
	var names []string
	for name := range refs {
		names = append(names, plumbing.ReferenceName(name).Short())
	}
	slices.Sort(names)
	more := ""
	if len(names) > 20 {
		names, more = names[:20], ", …"
	}
	what := "no HEAD, main or master"
	if branch != "" {
		what = fmt.Sprintf("no branch %q", branch)
	}
	return fmt.Errorf("%s; choose one with --branch: %s%s", what, strings.Join(names, ", "), more)
}

// candidates returns the references that a branch may mean, best first.
func candidates(branch string) []string {
	if branch == "" {
		return []string{"HEAD", "refs/heads/main", "refs/heads/master"}
	}
	return []string{branch, "refs/heads/" + branch, "refs/tags/" + branch, "refs/remotes/" + branch, "refs/" + branch}
}

// IsRepository reports whether a folder is a git repository.
func IsRepository(path string) bool {
	_, _, err := gitFolders(path)
	return err == nil
}

// gitFolders returns the folder with HEAD, and the folder with objects and branches.
// They differ in a linked work tree.
func gitFolders(path string) (own, common string, err error) {
	own = path
	inner := filepath.Join(path, ".git")
	if info, err := os.Lstat(inner); err == nil {
		own = inner
		if !info.IsDir() {
			target, err := smallFile(inner)
			if err != nil {
				return "", "", err
			}
			target, ok := strings.CutPrefix(target, "gitdir: ")
			if !ok {
				return "", "", ErrNoHistory
			}
			own = under(path, target)
		}
	}
	common = own
	if target, err := smallFile(filepath.Join(own, "commondir")); err == nil {
		common = under(own, target)
	}
	for _, f := range []string{filepath.Join(own, "HEAD"), filepath.Join(common, "objects")} {
		if _, err := os.Stat(f); err != nil {
			return "", "", ErrNoHistory
		}
	}
	return own, common, nil
}

func under(folder, target string) string {
	if filepath.IsAbs(target) {
		return target
	}
	return filepath.Join(folder, target)
}

// smallFile reads a file with one line.
func smallFile(name string) (string, error) {
	f, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, maxBundleLine))
	return strings.TrimRight(string(text), "\r\n"), err
}

func (s *Source) openRepository(path, branch string) error {
	own, common, err := gitFolders(path)
	if err != nil {
		return err
	}
	repository := filesystem.NewStorage(dotgit.NewRepositoryFilesystem(osfs.New(own), osfs.New(common)), nil)
	config, err := repository.Config()
	if err != nil {
		return fmt.Errorf("read config: %w", err)
	}
	extensions := config.Raw.Section("extensions")
	if format := extensions.Option("objectformat"); format != "" && !strings.EqualFold(format, "sha1") {
		return fmt.Errorf("hash format %s, want SHA-1", format)
	}
	if format := extensions.Option("refstorage"); format != "" && !strings.EqualFold(format, "files") {
		return fmt.Errorf("branches are stored as %s, which is not supported. Import a bundle: git bundle create FILE --all", format)
	}
	if s.shallow, err = repository.Shallow(); err != nil {
		return fmt.Errorf("read shallow commits: %w", err)
	}
	if err := s.addObjects(filepath.Join(common, "objects"), 0); err != nil {
		return err
	}
	all, err := repository.IterReferences()
	if err != nil {
		return fmt.Errorf("list branches: %w", err)
	}
	refs := make(map[string]plumbing.Hash)
	err = all.ForEach(func(r *plumbing.Reference) error {
		if to, err := storer.ResolveReference(repository, r.Name()); err == nil { // HEAD may name a branch without commits
			refs[r.Name().String()] = to.Hash()
		}
		return nil
	})
	if err := errors.Join(err, s.choose(branch, refs)); err != nil {
		return err
	}
	to, err := storer.ResolveReference(repository, plumbing.ReferenceName(s.branch))
	if err == nil {
		s.branch = to.Name().String() // instead of HEAD
	}
	return err
}

const (
	maxAlternates = 16 // folders of objects that share one repository
	maxPacks      = 1 << 10
)

func (s *Source) addObjects(folder string, depth int) error {
	root, err := os.OpenRoot(folder)
	if err != nil {
		return err
	}
	s.closers = append(s.closers, root)
	s.db.loose = append(s.db.loose, root)
	if len(s.db.loose) > maxAlternates || depth > 5 {
		return fmt.Errorf("more than %d folders of objects (objects/info/alternates)", maxAlternates)
	}
	packs := filepath.Join(folder, "pack")
	entries, err := os.ReadDir(packs) // Glob would take the folder for a pattern, too
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	for _, entry := range entries {
		if !strings.HasPrefix(entry.Name(), "pack-") || !strings.HasSuffix(entry.Name(), ".pack") {
			continue
		}
		f, err := osfs.New(packs).Open(entry.Name())
		if err != nil {
			return err
		}
		s.closers = append(s.closers, f)
		end, err := f.Seek(0, io.SeekEnd)
		if err != nil {
			return err
		}
		s.db.files = append(s.db.files, packPart{f.Name(), io.NewSectionReader(f, 0, end)})
		if len(s.db.files) > maxPacks {
			return fmt.Errorf("over %d packs. Run git gc in the repository", maxPacks)
		}
	}
	text, err := os.ReadFile(filepath.Join(folder, "info", "alternates"))
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	for line := range strings.Lines(string(text)) {
		line = strings.TrimRight(line, "\r\n")
		if line == "" || line[0] == '#' {
			continue
		}
		if err := s.addObjects(under(folder, line), depth+1); err != nil {
			return fmt.Errorf("objects of %s: %w", line, err)
		}
	}
	return nil
}
