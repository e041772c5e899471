package githttp

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"hash"
	"hash/crc64"
	"io"

	"github.com/erwik/erwik/wiki/gitrepo"
)

// A fetch is often the first to read a damaged part of the repository, which is then rebuilt. The new one has
// the same objects, so the response can go on where it broke off.

var errRebuilt = errors.New("the history for git was rebuilt on this node during the transfer; try again")

// surviveRebuild writes a response, and makes it once more if the repository was replaced meanwhile.
func (h *Handler) surviveRebuild(ctx context.Context, out io.Writer, write func(*gitrepo.Repo, pktWriter) error) error {
	first, err := h.Repo()
	if err != nil {
		return err
	}
	sent := &resumer{out: out, sum: crc64.New(crc64.MakeTable(crc64.ISO))}
	attempt := func(repo *gitrepo.Repo) error {
		p := pktWriter{bufio.NewWriter(sent)}
		err := write(repo, p)
		return errors.Join(err, p.Flush()) // whole lines, so that git can read an error after them
	}
	failure := attempt(first)
	if failure == nil {
		return nil
	}
	if now, err := h.Repo(); err == nil && now == first {
		return failure
	}
	if err := h.Refresh(ctx); err != nil {
		return err
	}
	second, err := h.Repo()
	if err != nil {
		return err
	}
	sent.rewind()
	if attempt(second) != nil || sent.skip > 0 {
		return errRebuilt
	}
	return nil
}

// resumer passes on a stream. After rewind it takes the stream from its beginning, and passes on only the
// rest, if that beginning is the same.
type resumer struct {
	out  io.Writer
	sum  hash.Hash // of this attempt's bytes
	size int64     // of all that was passed on

	skip int64  // how many of them this attempt has not repeated yet
	want []byte // their sum
}

func (r *resumer) rewind() {
	r.skip, r.want = r.size, r.sum.Sum(nil)
	r.sum.Reset()
}

func (r *resumer) Write(b []byte) (int, error) {
	repeated := int(min(r.skip, int64(len(b))))
	r.sum.Write(b[:repeated])
	r.skip -= int64(repeated)
	if repeated > 0 && r.skip == 0 && !bytes.Equal(r.sum.Sum(nil), r.want) {
		return 0, errRebuilt
	}
	n, err := r.out.Write(b[repeated:])
	r.sum.Write(b[repeated : repeated+n])
	r.size += int64(n)
	return repeated + n, err
}
