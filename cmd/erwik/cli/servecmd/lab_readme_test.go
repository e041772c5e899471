package servecmd

import (
	"bufio"
	"context"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/cli/clitest"
)

// TestReadmeShowsTheLab: the README's commands print the README's lines, in that order.
func TestReadmeShowsTheLab(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	readme, err := os.ReadFile("../../../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	blocks := regexp.MustCompile("(?s)```text\n\\$ bin/erwik (lab .*?)\n(.*?)```").FindAllStringSubmatch(string(readme), -1)
	if len(blocks) != 2 {
		t.Fatalf("the README has %d examples of the lab, want its start and a kill", len(blocks))
	}
	// If the machine stalls for a second, the slow link wins, and the lab rightly tells another story.
	const attempts = 3
	for range attempts {
		started, killed := runLab(t, blocks[0][1]+" --every 10ms", blocks[1][1])
		lacking := lackingLine(started+killed, blocks[0][2]+blocks[1][2])
		if lacking == "" {
			return
		}
		t.Logf("no line %q in:\n%s%s", lacking, started, killed)
	}
	t.Errorf("none of %d runs has printed what the README shows", attempts)
}

// runLab starts a lab that keeps running, and gives it one command after its saves. It returns the output of both.
func runLab(t *testing.T, start, command string) (started, answer string) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	output, out := io.Pipe()
	ended := make(chan int, 1)
	var errs, answered strings.Builder
	go func() {
		defer out.Close()
		ended <- clitest.Run(ctx, Commands, strings.Fields(start), out, &errs)
	}()
	commanded := false
	for lines := bufio.NewScanner(output); lines.Scan(); {
		started += lines.Text() + "\n"
		if !commanded && strings.HasPrefix(lines.Text(), "The nodes keep running") {
			commanded = true
			if status := clitest.Run(ctx, Commands, strings.Fields(command), &answered, &answered); status != cli.ExitOK {
				t.Errorf("%s ended with status %d: %s", command, status, answered.String())
			}
			stop()
		}
	}
	if status := <-ended; status != cli.ExitOK {
		t.Fatalf("%s ended with status %d: %s", start, status, errs.String())
	}
	return started, answered.String()
}

// lackingLine returns the first line of an example that the output does not have in its place, or "". Times, checksums,
// ports and the widths of columns may differ, and an ellipsis alone stands for further lines.
func lackingLine(output, example string) string {
	varying := regexp.MustCompile(`[0-9.]+ ?m?s\b|checksum [0-9a-f]{8}|:[0-9]+`)
	plain := func(line string) string {
		return varying.ReplaceAllString(strings.Join(strings.Fields(line), " "), "?")
	}
	rest := strings.Split(output, "\n")
	for line := range strings.Lines(example) {
		want := plain(line)
		if want == "" || want == "…" {
			continue
		}
		for len(rest) > 0 && plain(rest[0]) != want {
			rest = rest[1:]
		}
		if len(rest) == 0 {
			return line
		}
		rest = rest[1:]
	}
	return ""
}
