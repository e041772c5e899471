// This file recognises a file or folder of a git repository in any of its checkouts. It goes by the address of
// the repository, not by its history: a shallow clone has none, and all projects from one template share theirs.

package runtime

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// MaxProjectIDs is how many IDs a source has at most.
const MaxProjectIDs = 2

// ProjectIDLength is the length of an ID, in bytes.
const ProjectIDLength = 2 * sha256.Size

// ProjectID identifies a path within the repository at an address. It is a hash, because every node stores it for ever.
func ProjectID(address, within string) string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(canonical(address)+"\x00"+path.Clean(within))))
}

// canonical drops what differs between the ways to one repository: scheme, credentials, port and the suffix .git.
func canonical(address string) string {
	host, name := "", filepath.ToSlash(address)
	if u, err := url.Parse(address); err == nil && strings.Contains(address, "://") {
		host, name = u.Hostname(), u.Path
	} else if login, rest, found := strings.Cut(name, ":"); found && !strings.Contains(login, "/") {
		host, name = login[strings.LastIndex(login, "@")+1:], rest
	}
	name = strings.TrimSuffix(path.Clean("/"+name), ".git")
	return strings.ToLower(host) + path.Clean(name)
}

// ProjectIDs returns those of a file or folder on this machine: one in its own repository, and one in the repository that
// this was cloned from. Sources that share an ID are one project. There are none unless git can read a checkout there.
func ProjectIDs(ctx context.Context, source string) []string {
	dir, file := source, ""
	if info, err := os.Stat(source); err != nil || !info.IsDir() {
		dir, file = filepath.Split(source)
	}
	found := git(ctx, dir, "rev-parse", "--path-format=absolute", "--git-common-dir", "--show-toplevel", "--show-prefix")
	if len(found) != 3 {
		return nil
	}
	repository, top, within := found[0], found[1], found[2]+file
	ids := []string{ProjectID(repository, within)}
	if address := origin(ctx, top); address != "" {
		ids = append(ids, ProjectID(address, within))
	}
	return ids
}

// origin returns the address of a checkout's only remote, or else of the one named origin, or "".
func origin(ctx context.Context, top string) string {
	name := "origin"
	if remotes := git(ctx, top, "remote"); len(remotes) == 1 {
		name = remotes[0]
	}
	found := git(ctx, top, "remote", "get-url", "--", name)
	if len(found) != 1 {
		return ""
	}
	address := found[0]
	if !strings.Contains(address, ":") && !filepath.IsAbs(address) {
		return filepath.Join(top, address)
	}
	return address
}

// git returns the lines that a command prints, or none if it fails.
func git(ctx context.Context, dir string, args ...string) (lines []string) {
	cmd := exec.CommandContext(ctx, "git", args...)
	cmd.Dir = dir
	// In a hook these name the hook's repository, whatever the folder.
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(variable string) bool {
		return strings.HasPrefix(variable, "GIT_DIR=") || strings.HasPrefix(variable, "GIT_WORK_TREE=")
	})
	out, err := cmd.Output()
	if err != nil {
		return nil
	}
	for line := range strings.Lines(string(out)) {
		lines = append(lines, strings.TrimSuffix(line, "\n"))
	}
	return lines
}
