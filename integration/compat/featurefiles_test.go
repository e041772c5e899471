//go:build network || compat

package compat

import (
	"fmt"
	"strings"

	"github.com/erwik/erwik/integration/internal/harness"
)

// largeFile returns a content of just over 64 MiB. All its chunks but the last are equal, so a sample stays small.
func largeFile() string {
	return strings.Repeat("a frame\n", 8<<20) + "the end\n"
}

// uploadLargeFile stores a file that needs data format 9.
func uploadLargeFile(n *harness.Node) {
	n.AwaitOperator("file", "allow-large")
	n.AsOperator("file", "put", "film.bin", harness.PlainFile(n.T, largeFile()))
}

func (f *features) checkLargeFile(n *harness.Node) error {
	if !f.Options.LargeFile {
		return nil
	}
	status, got, err := n.Do("GET", "/-/files/film.bin", map[string]string{"Authorization": "Bearer " + f.Ann}, nil)
	if err != nil {
		return err
	}
	if string(got) != largeFile() {
		return fmt.Errorf("got status %d and %d bytes, want the whole file: %.100q", status, len(got), got)
	}
	return nil
}
