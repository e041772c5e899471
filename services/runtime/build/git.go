package build

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"
)

const (
	// fetchTime bounds one exchange with a repository.
	fetchTime = 5 * time.Minute
	// checkoutTime bounds all that a source needs.
	checkoutTime = 15 * time.Minute
)

// Repository is a git source, written URL#REF:DIR.
type Repository struct {
	URL, Ref, Dir string
	scheme        string
}

// ParseRepository reads a git source.
func ParseRepository(text string) (Repository, error) {
	address, fragment, _ := strings.Cut(text, "#")
	ref, dir, _ := strings.Cut(fragment, ":")
	r := Repository{URL: address, Ref: cmp.Or(ref, "HEAD"), Dir: path.Clean(dir)}
	if u, err := url.Parse(address); err == nil && u.Opaque == "" {
		if r.scheme = u.Scheme; r.Local() {
			r.URL = "file://" + u.Host + u.EscapedPath() // git takes file:/path for a host named file
		}
	} else if login, _, found := strings.Cut(address, ":"); found && strings.Index(login, "@") > 0 && !strings.Contains(login, "/") {
		r.scheme = "ssh"
	}
	switch {
	case !slices.Contains([]string{"https", "http", "ssh", "git", "file"}, r.scheme):
		return r, errors.New("want a git URL that begins with https://, http://, ssh://, git://, file:// or USER@HOST")
	case strings.ContainsAny(r.Ref, " *?[\\^~") || strings.ContainsAny(r.Ref[:1], "-+"):
		return r, fmt.Errorf("%q is not a branch, tag or commit", r.Ref)
	case !fs.ValidPath(r.Dir):
		return r, fmt.Errorf("%q is not a folder within the repository", dir)
	}
	return r, nil
}

// Local reports whether the repository is on the node's own disk.
func (r Repository) Local() bool { return r.scheme == "file" }

// Public returns the source without credentials and local folders.
func (r Repository) Public() string {
	text := r.URL
	if u, err := url.Parse(text); r.Local() {
		text = "file:" + path.Base(text)
	} else if err == nil {
		u.User, u.RawQuery = nil, ""
		text = u.String()
	}
	if r.Dir != "." {
		return text + "#" + r.Ref + ":" + r.Dir
	}
	return strings.TrimSuffix(text+"#"+r.Ref, "#HEAD")
}

// Head returns what the ref points to, or "" if the ref is itself a commit. work is an empty folder.
func (r Repository) Head(ctx context.Context, work string, log io.Writer) (string, error) {
	if _, err := hex.DecodeString(r.Ref); err == nil && len(r.Ref) >= 40 {
		return "", nil
	}
	refs, err := clone{r.remote(), work}.git(ctx, log, []string{"git", "ls-remote", "--", r.URL, r.Ref})
	if err != nil {
		return "", fmt.Errorf("read %s: %w", r.Public(), err)
	}
	for _, prefix := range []string{"", "refs/", "refs/tags/", "refs/heads/"} { // the order of git fetch
		for line := range strings.SplitSeq(refs, "\n") {
			if hash, name, _ := strings.Cut(line, "\t"); name == prefix+r.Ref {
				return hash, nil
			}
		}
	}
	return "", fmt.Errorf("the repository has no %s", r.Ref)
}

// Fetch returns what the ref points to, and the path of a bundle with its files, in the empty folder work. It fails
// without a file of Git LFS, and without a submodule unless wasLeftOut reports that the running version lacks it too.
func (r Repository) Fetch(ctx context.Context, work string, log io.Writer, wasLeftOut func(path string) bool) (head, file string, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, checkoutTime, fmt.Errorf("the source took longer than %s", checkoutTime))
	defer cancel()
	top := part{clone: clone{r.remote(), work}, path: "."}
	if top.commit, err = top.fetch(ctx, log, "FETCH_HEAD", quickTries(r.Ref)...); err == nil {
		c := checkout{source: r, work: work, log: log, wasLeftOut: wasLeftOut}
		file, err = c.complete(ctx, top)
	}
	if err != nil {
		return "", "", fmt.Errorf("read %s: %w", r.Public(), err)
	}
	return top.commit, file, nil
}

// quickTries are the ways to fetch one ref. A server without git's smart protocol cannot cut off the history.
func quickTries(ref string) [][]string { return [][]string{{"--depth=1", ref}, {"--no-tags", ref}} }
