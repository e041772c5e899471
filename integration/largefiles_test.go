package integration

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage/datadir"
)

// largeFile returns a file above 64 MiB. Most of its chunks are equal, which spares the disk.
func largeFile() []byte { return append(make([]byte, 64<<20), harness.RandomBytes(3<<20)...) }

// announce states the length of an upload, and returns the node's first response, without sending a byte of it.
func announce(t *testing.T, n *harness.Node, name string, size int64) int {
	t.Helper()
	conn, err := net.Dial("tcp", n.Address)
	harness.NoError(t, err)
	defer conn.Close()
	fmt.Fprintf(conn, "PUT /-/files/%s HTTP/1.1\r\nHost: %s\r\nContent-Length: %d\r\nExpect: 100-continue\r\n\r\n", name, n.Address, size)
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	harness.NoError(t, err)
	return response.StatusCode
}

func TestLargeFileInAMesh(t *testing.T) {
	t.Parallel()
	a := harness.NewNode(t, "a").Start().AwaitReady()
	film := largeFile()
	a.PutFile("film.mp4", film)
	a.PutFile("note.txt", []byte("small"))
	bounded := harness.NewNode(t, "bounded", "--join", a.Address, "--max-file", "1MiB").Start().AwaitReady()
	small := harness.NewNode(t, "small", "--join", a.Address, "--file-space", "2MiB").Start().AwaitReady()
	bounded.AwaitFile("film.mp4", film)
	for _, c := range []struct {
		at   *harness.Node
		name string
		size int64
		want int
	}{{a, "new", 2<<30 + 1, 413}, {a, "new", 100 << 20, 100}, {a, "film.mp4", 100 << 20, 409}, {bounded, "new", 1<<20 + 1, 413}} {
		if got := announce(t, c.at, c.name, c.size); got != c.want {
			t.Errorf("%s of %d bytes at %s: got %d, want %d", c.name, c.size, c.at.Name, got, c.want)
		}
	}

	small.AwaitFinding(`note +files: missing at this node: 1 file revision`)
	nightly := filepath.Join(t.TempDir(), "nightly.backup")
	small.AwaitCommand(`(?s)lacks 1 file revision that --file-space keeps off.*has all that this node holds`, "backup", nightly)
	harness.NewNode(t, "from-small").WantRefusal("not the whole wiki.*the node can start", "restore", nightly, "--as-new")
	small.PushPage("Pushed", "at a node without the film\n")
	harness.AwaitSameMain(t, time.Minute, map[string]string{"Pushed": "at a node without the film\n"}, a, bounded, small)
	small.AwaitGitFile("note.txt", "small")

	file, about, _ := bounded.BackUp()
	if about.Format != 11 {
		t.Errorf("the backup has format %d, want 11", about.Format)
	}
	restored := harness.NewNode(t, "restored", "--max-file", "1MiB")
	_, err := harness.Run("restore", file, "--as-new", "--data", restored.Dir)
	harness.NoError(t, err)
	restored.Start().AwaitFile("film.mp4", film)

	a.MustOperate("erase", "file", "film.mp4", "--yes")
	timing.Eventually(t, "only small chunks are left", func() error {
		return harness.Same(datadir.Size(filepath.Join(bounded.Dir, "chunks"))>>20, 0)
	})
}

func TestSyncedFolderWaitsForLargeFiles(t *testing.T) {
	t.Parallel()
	film := largeFile()
	here, there := harness.SourceDir(t, "film.mp4", string(film), "Note.md", "x\n"), t.TempDir()
	yesterday := time.Now().Add(-24 * time.Hour)
	harness.NoError(t, os.Chtimes(filepath.Join(here, "film.mp4"), yesterday, yesterday))
	a := harness.NewNode(t, "a", "--folder", here).Start().AwaitReady()
	a.AwaitOutput("erwik file allow-large", "doctor")
	a.FolderRest()
	if got := a.MustOperate("file", "ls"); strings.Contains(got, "film.mp4") {
		t.Errorf("got the files %q, want no film before it is allowed", got)
	}
	a.MustOperate("file", "allow-large")
	harness.NewNode(t, "b", "--join", a.Address, "--folder", there).Start().AwaitReady()
	awaitFilm := func(path string) {
		timing.Eventually(t, path+" has the film", func() error {
			got, err := os.ReadFile(path)
			return errors.Join(err, harness.Same(bytes.Equal(got, film), true))
		})
	}
	awaitFilm(filepath.Join(there, "film.mp4"))

	// The new file is not read at once, and the old one must not count as deleted meanwhile.
	harness.NoError(t, os.Rename(filepath.Join(there, "film.mp4"), filepath.Join(there, "talk.mp4")))
	awaitFilm(filepath.Join(here, "talk.mp4"))
	response, err := http.Head("http://" + a.Address + "/-/files/film.mp4")
	harness.NoError(t, err)
	defer response.Body.Close()
	if got := response.Request.URL.Path; got != "/-/files/talk.mp4" {
		t.Errorf("the old name leads to %s, want the new one", got)
	}
}
