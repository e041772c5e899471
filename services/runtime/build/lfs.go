package build

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
)

// This file replaces the pointers of Git LFS in a checkout by their files. git-lfs does the download.

// maxPointer is the greatest size of a pointer, by the specification of Git LFS.
const maxPointer = 1024

var lfsPointer = regexp.MustCompile(`^version https://\S+/spec/v1\r?\n(ext-.*\n)*oid sha256:([0-9a-f]{64})\r?\nsize (\d{1,18})\s*$`)

// pointer stands for a large file.
type pointer struct {
	path, sha256 string
	size         int64
	isEncoded    bool // an extension of git-lfs has changed the object
}

// largeFiles returns the paths within the commit that .gitattributes gives to Git LFS.
func (p part) largeFiles(ctx context.Context, log io.Writer) ([]string, error) {
	search := []string{"git", "grep", "-l", "-F", "filter=lfs", p.commit, "--", "*.gitattributes"}
	if _, err := p.git(ctx, io.Discard, search); err != nil && err.Error() == "git: exit status 1" { // it has found nothing
		return nil, nil
	}
	return p.list(ctx, log,
		[]string{"git", "read-tree", p.commit},
		[]string{"git", "--work-tree=.", "ls-files", "-z", "--", ":(attr:filter=lfs)"})
}

// addLargeFiles takes the result of largeFiles. It fetches only those in the folder that is deployed.
func (c *checkout) addLargeFiles(ctx context.Context, p part, names []string) error {
	var wanted []pointer
	var outside []string
	for _, name := range names {
		large, isPointer, err := c.readPointer(path.Join(p.path, name))
		switch {
		case err != nil:
			return err
		case isPointer && c.isDeployed(large.path):
			wanted = append(wanted, large)
		case isPointer:
			outside = append(outside, large.path)
		}
	}
	if len(outside) > 0 {
		fmt.Fprintf(c.log, "left out: the files of Git LFS outside %s: %s\n", c.source.Dir, named(outside, ", "))
	}
	if len(wanted) == 0 {
		return nil
	}
	for _, large := range wanted {
		if err := c.grow(large.size); err != nil {
			return err
		}
	}
	cause := c.download(ctx, p)
	var lacked []string
	for _, large := range wanted {
		if err := c.replacePointer(p, large); errors.Is(err, os.ErrNotExist) {
			lacked = append(lacked, large.path)
		} else if err != nil {
			return fmt.Errorf("%s of Git LFS: %w", large.path, err)
		}
	}
	if cause == nil {
		cause = errors.New("git-lfs has not fetched them")
	}
	if len(lacked) > 0 {
		c.missing = append(c.missing, fmt.Sprintf("files of Git LFS (%v): %s", cause, named(lacked, ", ")))
	}
	return nil
}

// readPointer finds none in a file that was committed without git-lfs, or has export-ignore.
func (c *checkout) readPointer(name string) (large pointer, isPointer bool, err error) {
	if info, err := c.root.Lstat(name); err != nil || !info.Mode().IsRegular() || info.Size() > maxPointer {
		return large, false, nil
	}
	text, err := c.root.ReadFile(name)
	found := lfsPointer.FindSubmatch(text)
	if err != nil || found == nil {
		return large, false, err
	}
	size, err := strconv.ParseInt(string(found[3]), 10, 64)
	return pointer{path: name, sha256: string(found[2]), size: size, isEncoded: len(found[1]) > 0}, true, err
}

// download gets the objects of a part. The clone has neither HEAD nor an index, so no .lfsconfig can send the node's
// credentials to another server.
func (c *checkout) download(ctx context.Context, p part) error {
	if _, err := exec.LookPath("git-lfs"); err != nil {
		return errors.New("the node that reads the source needs git-lfs")
	}
	fetch := []string{"git", "-c", "remote.origin.url=" + p.url, "-c", "lfs.storage=lfs", "lfs", "fetch", "--exclude="}
	if folder, err := filepath.Rel(p.path, c.source.Dir); err == nil && filepath.IsLocal(folder) && folder != "." {
		fetch = append(fetch, "--include=/"+filepath.ToSlash(folder))
	}
	_, err := p.git(ctx, c.log, []string{"git", "read-tree", "--empty"}, slices.Concat(fetch, []string{"origin", p.commit}))
	return err
}

func (c *checkout) replacePointer(p part, large pointer) error {
	if large.isEncoded {
		return errors.New("it needs an extension of git-lfs")
	}
	object, err := os.Open(filepath.Join(p.dir, "git", "lfs", "objects", large.sha256[:2], large.sha256[2:4], large.sha256))
	if err != nil {
		return err
	}
	defer object.Close()
	file, err := c.root.OpenFile(large.path, os.O_WRONLY|os.O_TRUNC, 0)
	if err != nil {
		return err
	}
	sum := sha256.New()
	_, err = io.Copy(io.MultiWriter(file, sum), io.LimitReader(object, large.size))
	if err == nil && hex.EncodeToString(sum.Sum(nil)) != large.sha256 {
		err = errors.New("its object is damaged")
	}
	return errors.Join(err, file.Close())
}
