package gitsource

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/go-git/go-git/v5/plumbing/format/config"
	"github.com/go-git/go-git/v5/plumbing/format/index"

	"github.com/erwik/erwik/internal/lib/textfile"
)

// maxGitFile bounds the index, the settings and the lists of patterns of a work tree, each in bytes.
const maxGitFile = 256 << 20

// WorkTree is what decides, beside its .gitignore files, which files git ignores in a folder.
type WorkTree struct {
	// Git has the files of the folder .git. In a linked work tree, Common has those that all work trees share.
	Git, Common fs.FS
	// Home is the folder with the user's settings, and Dir the top of the work tree. Both are empty for an archive, whose
	// settings must not name files of this machine.
	Home, Dir string
}

// OpenWorkTree returns the work tree whose top is dir.
func OpenWorkTree(dir string) (w WorkTree, found bool) {
	own, common, err := gitFolders(dir)
	if err != nil || own == dir { // a bare repository has none
		return WorkTree{}, false
	}
	home, _ := os.UserHomeDir() // without one, git reads no settings of the user either
	return WorkTree{Git: os.DirFS(own), Common: os.DirFS(common), Home: home, Dir: dir}, true
}

// Tracked returns the paths in the index.
func (w WorkTree) Tracked() (files []string, err error) {
	content, err := readGitFile(w.Git, "index")
	if err != nil || content == "" {
		return nil, err
	}
	var decoded index.Index
	if err := index.NewDecoder(bufio.NewReader(strings.NewReader(content))).Decode(&decoded); err != nil {
		return nil, fmt.Errorf("read the index: %w", err)
	}
	for _, entry := range decoded.Entries {
		files = append(files, entry.Name)
	}
	return files, nil
}

// Excludes returns the texts of core.excludesFile and info/exclude, of which the later counts more, and core.ignoreCase.
func (w WorkTree) Excludes() (texts []string, ignoresCase bool, err error) {
	core, err := w.coreSettings()
	if err != nil {
		return nil, false, err
	}
	if file := w.excludesFile(core.Option("excludesFile")); file != "" {
		ofUser, err := readGitFile(os.DirFS(filepath.Dir(file)), filepath.Base(file))
		if err != nil {
			return nil, false, err
		}
		texts = append(texts, ofUser)
	}
	own, err := readGitFile(w.Common, "info/exclude")
	return append(texts, own), strings.EqualFold(core.Option("ignoreCase"), "true"), err
}

// coreSettings reads the user's settings and then those of the repository, whose values win.
func (w WorkTree) coreSettings() (*config.Section, error) {
	type place struct {
		folder fs.FS
		name   string
	}
	var places []place
	if w.Home != "" {
		places = []place{{os.DirFS(w.userFolder()), "config"}, {os.DirFS(w.Home), ".gitconfig"}}
	}
	settings := config.New()
	for _, p := range append(places, place{w.Common, "config"}) {
		text, err := readGitFile(p.folder, p.name)
		if err == nil {
			err = config.NewDecoder(textfile.NewUncheckedReader(strings.NewReader(text))).Decode(settings)
		}
		if err != nil {
			return nil, fmt.Errorf("read git's file %s: %w", p.name, err)
		}
	}
	return settings.Section("core"), nil
}

func (w WorkTree) userFolder() string {
	return filepath.Join(cmp.Or(os.Getenv("XDG_CONFIG_HOME"), filepath.Join(w.Home, ".config")), "git")
}

// excludesFile returns the path of the user's patterns, or "". setting is core.excludesFile.
func (w WorkTree) excludesFile(setting string) string {
	switch below, isInHome := strings.CutPrefix(setting, "~/"); {
	case w.Home == "":
		return ""
	case setting == "":
		return filepath.Join(w.userFolder(), "ignore")
	case isInHome:
		return filepath.Join(w.Home, below)
	}
	return under(w.Dir, setting)
}

// readGitFile returns the content of a file, or "" if there is none.
func readGitFile(folder fs.FS, name string) (string, error) {
	file, err := folder.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	defer file.Close()
	content, err := io.ReadAll(io.LimitReader(file, maxGitFile+1))
	if len(content) > maxGitFile {
		return "", fmt.Errorf("%s has more than %d bytes", name, maxGitFile)
	}
	return string(content), err
}
