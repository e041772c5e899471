//go:build systems

package systems

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/storage"
)

// TestSmallMachine backs the figure in docs/operate/install.md. The kernel refuses the node any private memory beyond it.
//
//suite:memory
func TestSmallMachine(t *testing.T) {
	const pages, limit = 5000, 384 << 20
	small := through(t, "env", "GOGC=", "GOMEMLIMIT=128MiB", "prlimit", fmt.Sprint("--data=", limit), harness.Binary())

	var files []string
	for i := range pages {
		text := fmt.Sprintf("# Topic%d\n\nSee [[Page%d]].\n\n%s\n", i, (i+1)%pages, harness.Prose(2000+i%2000))
		files = append(files, fmt.Sprintf("Part%d/Page%d.md", i%50, i), text)
	}
	first, film := native().start(t, "first"), harness.RandomBytes(storage.MaxFile)
	operate(first, "import", harness.SourceDir(t, files...))
	first.PutFile("film.bin", film)

	n := small.start(t, "small", "--join", first.Address)
	harness.AwaitEqual(t, first, n)
	n.AwaitFile("film.bin", film)
	for i := range pages {
		page := fmt.Sprintf("Part%d/Page%d", i%50, i)
		n.WantRead("/"+page, http.StatusOK, fmt.Sprint("Topic", i))
		if i%10 == 0 {
			n.MustPut(page, n.RawText(page)+"\nChecked.\n")
		}
	}
	awaitPrinted(n, "Page4321", "search", "Topic4321")
	n.PushFiles("Notes.md", "Written in git.\n")
	operate(n, "backup", t.TempDir()+"/wiki.backup")
	harness.AwaitEqual(t, first, n)

	status := string(harness.ContentOf(t, fmt.Sprintf("/proc/%d/status", n.Cmd.Process.Pid)))
	t.Logf("private memory, %s; most resident, %s", harness.LineWith(status, "VmData"), harness.LineWith(status, "VmHWM"))
	interrupt(n)
}
