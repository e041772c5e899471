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
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/services/runtime/child"
)

// fetchTime bounds one exchange with a repository.
const fetchTime = 5 * time.Minute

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
	refs, err := r.git(ctx, work, log, []string{"git", "ls-remote", "--", r.URL, r.Ref})
	for _, prefix := range []string{"", "refs/", "refs/tags/", "refs/heads/"} { // the order of git fetch
		for line := range strings.SplitSeq(refs, "\n") {
			if hash, name, _ := strings.Cut(line, "\t"); name == prefix+r.Ref {
				return hash, nil
			}
		}
	}
	return "", cmp.Or(err, fmt.Errorf("the repository has no %s", r.Ref))
}

// Fetch returns what the ref points to, and the path of a bundle with its files, in the empty folder work.
func (r Repository) Fetch(ctx context.Context, work string, log io.Writer) (head, file string, err error) {
	file = filepath.Join(work, "source.tar.gz")
	// A server without git's smart protocol cannot cut off the history, so its refusal is not logged.
	for _, try := range []struct {
		depth string
		log   io.Writer
	}{{"--depth=1", io.Discard}, {"--no-tags", log}} {
		head, err = r.git(ctx, work, try.log,
			[]string{"git", "init", "--quiet", "--bare"},
			[]string{"git", "-c", "fetch.unpackLimit=1", "fetch", "--quiet", try.depth, "--", r.URL, r.Ref},
			[]string{"git", "archive", "--output", file, "FETCH_HEAD"},
			[]string{"git", "rev-parse", "FETCH_HEAD"})
		if err == nil {
			r.logLeftOut(ctx, work, log)
			break
		}
	}
	return head, file, err
}

// logLeftOut names what git archive leaves out of the commit that was fetched.
func (r Repository) logLeftOut(ctx context.Context, work string, log io.Writer) {
	for _, part := range []struct{ file, pattern, what string }{
		{"*.gitattributes", `^[^#].*[[:space:]]export-ignore`, "what .gitattributes keeps out of archives"},
		{".gitmodules", `^[[:space:]]*path[[:space:]]*=`, "submodules; deploy a checkout that has them"},
	} {
		// grep also fails if it finds nothing.
		found, _ := r.git(ctx, work, io.Discard, []string{"git", "grep", "-h", "-E", part.pattern, "FETCH_HEAD", "--", part.file})
		if found != "" {
			fmt.Fprintf(log, "left out: %s: %s\n", part.what, strings.Join(strings.Fields(strings.ReplaceAll(found, "\n", ", ")), " "))
		}
	}
}

// git runs commands with the git settings and SSH keys of the node's user, and returns what they print.
func (r Repository) git(ctx context.Context, work string, log io.Writer, steps ...[]string) (string, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, fetchTime, fmt.Errorf("git took longer than %s", fetchTime))
	defer cancel()
	output := filepath.Join(work, "output")
	env := slices.Concat(networkEnv(), child.Inherit("HOME", "SSH_AUTH_SOCK"), []string{
		"GIT_DIR=" + filepath.Join(work, "git"), "GIT_TERMINAL_PROMPT=0", "GIT_ALLOW_PROTOCOL=https:" + r.scheme,
	})
	job := child.Job{Commands: &child.Commands{Dir: work, Env: env, Steps: steps, Output: output, FileSize: maxFile}}
	if err := child.Run(ctx, job, log); err != nil {
		return "", fmt.Errorf("read %s: %w", r.Public(), err)
	}
	file, err := os.Open(output)
	if err != nil {
		return "", err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, 1<<20))
	return strings.TrimSpace(string(text)), err
}
