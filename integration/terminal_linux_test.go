package integration

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/erwik/erwik/integration/internal/harness"
)

// onTerminal returns all that a command sends to a pseudoterminal, whether or not it succeeds.
func onTerminal(t *testing.T, n *harness.Node, args ...string) string {
	t.Helper()
	screen, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	harness.NoError(t, err)
	defer screen.Close()
	number, err := unix.IoctlGetUint32(int(screen.Fd()), unix.TIOCGPTN)
	harness.NoError(t, err, unix.IoctlSetPointerInt(int(screen.Fd()), unix.TIOCSPTLCK, 0))
	terminal, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	harness.NoError(t, err)
	cmd := exec.CommandContext(t.Context(), harness.Binary(), append(args, "--node", "http://"+n.Address)...)
	cmd.Stdout, cmd.Stderr = terminal, terminal
	harness.NoError(t, cmd.Start(), terminal.Close())
	shown, _ := io.ReadAll(screen) // it ends with EIO
	_ = cmd.Wait()
	return string(shown)
}

func TestControlCharactersStayOffTheTerminal(t *testing.T) {
	t.Parallel()
	const text = "lantern \x1b[2J here\x7f\n"
	n := harness.Mesh(t, "elm")[0]
	n.MustPut("Note", text)
	n.PutFile("note.txt", []byte(text))
	n.AwaitBody("/-/api/v1/search?q=lantern", "Note")
	for line, want := range map[string]string{
		"search lantern":         "\uFFFD[2J",
		"page blame Note":        "\uFFFD[2J",
		"page diff Note":         "\uFFFD[2J",
		"file put a no\x1b[2J":   "\uFFFD[2J", // in an error
		"page get Note":          "\x1b[2J",
		"file get note.txt":      "\x1b[2J",
		"page blame Note --json": "here\x7f",
	} {
		if got := onTerminal(t, n, strings.Fields(line)...); !strings.Contains(got, want) {
			t.Errorf("%q shows %q, want %q", line, got, want)
		}
	}
	harness.WantText(t, n.Command("page", "blame", "Note", "--node", "http://"+n.Address), "\x1b[2J")
}
