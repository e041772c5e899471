package integration

import (
	"bytes"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestFounderWithoutFileSpace: a wiki begins on a laptop that keeps no files, and a server joins.
func TestFounderWithoutFileSpace(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	laptop := harness.NewNode(t, "laptop", "--folder", folder).Start("--file-space", "0").AwaitReady()
	server := harness.NewNode(t, "server", "--join", laptop.Address).Start().AwaitReady()
	laptop.MustPut("Home", "hello\n")
	harness.AwaitVoters(t, server, 1)
	film := harness.RandomBytes(2_500_000)
	server.PutFile("film.bin", film)
	server.PutFile("Staff/pay.bin", []byte("secret"))
	laptop.AwaitFinding("note +files: missing at this node: 2 file revisions .* --file-space")
	laptop.AwaitFinding("note .*missing or outdated in the folder.*2 attachments")
	laptop.AwaitWell()
	server.AwaitFinding("note +copies: only this node has room for all files")
	laptop.AwaitOutput("missing at this node: 2 file revisions", "status")

	server.PushPage("Pushed", "text\n")
	laptop.AwaitBody("/Pushed.md", "text")
	laptop.MustOperate("file", "mv", "film.bin", "Tour/film.bin")
	status, got, err := laptop.Do(http.MethodGet, "/-/files/Tour/film.bin", map[string]string{"Range": "bytes=1048000-1049000"}, nil)
	if err != nil || status != http.StatusPartialContent || !bytes.Equal(got, film[1048000:1049001]) {
		t.Errorf("a range across two chunks: got status %d, %d bytes, %v", status, len(got), err)
	}
	status, _, err = laptop.Do(http.MethodGet, "/-/files/Staff/pay.bin", map[string]string{"Purpose": "prefetch"}, nil)
	if status != http.StatusServiceUnavailable {
		t.Errorf("a browser's offline copy: got status %d, %v; want 503, since nobody has opened the file", status, err)
	}
	laptop.MustPut("Tour", "no link to the film\n")
	laptop.AwaitHTTP(http.StatusConflict, "Tour/film.bin", http.MethodGet, "/-/export/Tour", "", nil)
	server.AwaitFile("Tour/film.bin", film)

	server.Stop()
	laptop.AwaitHTTP(http.StatusServiceUnavailable, "no neighbor that has it", http.MethodGet, "/-/files/Staff/pay.bin", "", nil)
	laptop.AwaitFinding("note .*these may have room for them: server")
	laptop.WantRefusal("no node with all files can be reached", "file", "mv", "Tour/film.bin", "film.bin")
	laptop.PutFile("note.bin", []byte("only on the laptop"))
	server.Start("--file-space", "0").AwaitReady()
	laptop.AwaitFinding("ACT +files: no member has room")

	laptop.Stop()
	laptop.Start("--file-space", "1GiB").AwaitReady()
	timing.Eventually(t, "the film is in the folder", func() error {
		written, _ := os.ReadFile(filepath.Join(folder, "Tour", "film.bin"))
		return harness.Same(bytes.Equal(written, film), true)
	})
	laptop.AwaitFile("Staff/pay.bin", []byte("secret"))
	laptop.PushPage("Again", "text\n")

	server.Restrict("/", "admins", "admins")
	server.AwaitStatus(http.StatusUnauthorized, "/-/files/note.bin", "")
}

func TestErasureAtNodeWithoutFileSpace(t *testing.T) {
	t.Parallel()
	server := harness.NewNode(t, "server").Start().AwaitReady()
	laptop := harness.NewNode(t, "laptop", "--join", server.Address, "--file-space", "0").Start().AwaitReady()
	server.PutFile("old.txt", []byte("old"))
	server.PushFiles(".gitignore", "*.tmp")
	server.MustOperate("file", "rm", "old.txt")
	server.PutFile("kept.txt", []byte("kept"))
	harness.AwaitEqual(t, server, laptop)
	laptop.MustEraseDeleted()
	laptop.AwaitOutput(`"done": true`, "erase", "ls", "--json")
	server.AwaitGitFile(".gitignore", "*.tmp")
	server.AwaitGitFile("kept.txt", "kept")
}
