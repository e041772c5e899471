package integration

import (
	"bytes"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestBadFileRequests: each gets its clear error, nothing is kept, and the node
// goes on.
func TestBadFileRequests(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1", "--max-file", "64MiB").Start().AwaitReady()
	for _, c := range []struct {
		what, method, path string
		body               io.Reader
		want               int
	}{
		{"64 MiB and a byte", "PUT", "large.bin", bytes.NewReader(make([]byte, 64<<20+1)), 413},
		{"the same without a length", "PUT", "large.bin", io.LimitReader(endless{}, 64<<20+1), 413},
		{"out of the wiki", "PUT", "..%2f..%2fx", strings.NewReader("x"), 400},
		{"hidden", "PUT", ".x", strings.NewReader("x"), 400},
		{"a page's path", "PUT", "x.md", strings.NewReader("x"), 400},
		{"no base", "PUT", "x?base=zz", strings.NewReader("x"), 400},
		{"missing", "GET", "x", nil, 404},
		{"missing", "DELETE", "x?base=current", nil, 404},
		{"no method", "PATCH", "x", nil, 405},
	} {
		status, answer, err := n.Do(c.method, "/-/files/"+c.path, nil, c.body)
		if c.want == 413 && err != nil {
			continue // it hung up on a client that goes on sending
		}
		if err != nil || status != c.want {
			t.Errorf("%s: status %d, want %d; %v; %.300s", c.what, status, c.want, err, answer)
		}
	}
	if s := n.MustStatus(); s.Commits != 0 {
		t.Errorf("%d commits were made", s.Commits)
	}
	// 64 MiB exactly is a file, and is removed like others.
	n.PutFile("exact.bin", make([]byte, 64<<20))
	if f, err := n.File("exact.bin"); err != nil || f.Size != 64<<20 {
		t.Errorf("%+v, %v", f, err)
	}
	timing.Eventually(t, "nothing is left of a refused upload", func() error {
		left, err := filepath.Glob(filepath.Join(n.Dir, "chunks", "*", "*"))
		if err == nil && len(left) != 1 { // 64 equal chunks
			err = fmt.Errorf("%d files: %v", len(left), left)
		}
		return err
	})
}

// endless is a body that says nothing of its length.
type endless struct{}

func (endless) Read(b []byte) (int, error) { clear(b); return len(b), nil }

// TestUploadsOfOneName: two nodes get different pictures under one name before they meet. Each page keeps its own.
func TestUploadsOfOneName(t *testing.T) {
	t.Parallel()
	nodes := harness.Mesh(t, "e1", "e2")
	for i, n := range nodes {
		other := nodes[1-i]
		other.Kill()
		if i > 0 {
			n.Start().AwaitReady()
		}
		n.PutFile("image.png", []byte(n.Name))
		n.MustPut(n.Name, "![[image.png]]")
	}
	nodes[0].Start().AwaitReady()
	for _, n := range nodes {
		timing.Eventually(t, "each page shows its own picture", func() error {
			for _, page := range []string{"e1", "e2"} {
				_, text, _ := n.Do("GET", "/"+page+".md", nil, nil)
				if _, got, _ := n.Do("GET", "/-/files/"+strings.Trim(string(text), "![]\n"), nil, nil); string(got) != page {
					return fmt.Errorf("%s: %q shows %q", page, text, got)
				}
			}
			return nil
		})
	}
}
