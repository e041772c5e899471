package build

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/erwik/erwik/services/runtime/child"
)

// maxListing bounds what one run of git may print, in bytes.
const maxListing = 16 << 20

// clone is a bare copy of a remote.
type clone struct {
	remote
	dir string // an empty folder at first
}

// fetch makes the archive of commit, and returns its hash. The first of the tries that works counts. Each has a flag of
// git fetch, and then what to fetch.
func (c clone) fetch(ctx context.Context, log io.Writer, commit string, tries ...[]string) (found string, err error) {
	keepPointers := []string{"-c", "filter.lfs.process=", "-c", "filter.lfs.smudge=", "-c", "filter.lfs.required=false"}
	for n, try := range tries {
		output := io.Discard // a server may refuse the quick ways
		if n == len(tries)-1 {
			output = log
		}
		found, err = c.git(ctx, output,
			[]string{"git", "init", "--quiet", "--bare"},
			slices.Concat([]string{"git", "-c", "fetch.unpackLimit=1", "fetch", "--quiet", try[0], "--", c.url}, try[1:]),
			slices.Concat([]string{"git"}, keepPointers, []string{"archive", "--output", c.archive(), commit}),
			[]string{"git", "rev-parse", commit})
		if err == nil {
			break
		}
	}
	return strings.TrimSpace(found), err
}

// archive returns the path of the bundle that fetch makes.
func (c clone) archive() string { return filepath.Join(c.dir, "source.tar.gz") }

// git runs commands, and returns what they print.
func (c clone) git(ctx context.Context, log io.Writer, steps ...[]string) (string, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, fetchTime, fmt.Errorf("git took longer than %s", fetchTime))
	defer cancel()
	output := filepath.Join(c.dir, "output")
	job := child.Job{Commands: &child.Commands{Dir: c.dir, Env: c.environment(), Steps: steps, Output: output, FileSize: maxFile}}
	if err := child.Run(ctx, job, log); err != nil {
		return "", err
	}
	file, err := os.Open(output)
	if err != nil {
		return "", err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, maxListing+1))
	if len(text) > maxListing {
		return "", fmt.Errorf("git has printed more than %d MiB", maxListing>>20)
	}
	return string(text), err
}

func (c clone) environment() []string {
	credentials := []string{"HOME=" + c.dir, "GIT_CONFIG_NOSYSTEM=1"}
	if c.isTrusted {
		credentials = child.Inherit("HOME", "SSH_AUTH_SOCK")
	}
	return slices.Concat(networkEnv(), credentials, []string{
		"GIT_DIR=" + filepath.Join(c.dir, "git"), "GIT_TERMINAL_PROMPT=0", "GIT_ALLOW_PROTOCOL=" + c.protocols,
	})
}

// list is git for commands that end each item with NUL.
func (c clone) list(ctx context.Context, log io.Writer, steps ...[]string) ([]string, error) {
	text, err := c.git(ctx, log, steps...)
	return strings.FieldsFunc(text, func(r rune) bool { return r == 0 }), err
}
