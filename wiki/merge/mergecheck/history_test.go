package mergecheck_test

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/merge/mergecheck"
)

// alarms counts the clean merges of independent edits, and those with warnings.
type alarms struct{ merges, warned int }

// add checks the merge of two edits, unless one of them is the result.
func (c *alarms) add(t *testing.T, base, a, b string) {
	m, clean := merged(t, base, a, b)
	if !clean || m.Result == a || m.Result == b {
		return
	}
	c.merges++
	if warnings := mergecheck.Warnings(m); len(warnings) > 0 {
		c.warned++
		t.Log(warnings)
	}
}

func (c *alarms) check(t *testing.T, least int) {
	t.Logf("%d of %d clean merges have warnings", c.warned, c.merges)
	if c.merges < least || 100*c.warned >= c.merges {
		t.Errorf("want fewer than 1 %% of at least %d merges", least)
	}
}

// TestFalseAlarmsOnNeighbors takes two lines out of a page, and lets each side add one of them. Lines that stand
// close together are as alike as independent additions get.
func TestFalseAlarmsOnNeighbors(t *testing.T) {
	files, err := filepath.Glob("../testdata/*.md")
	if err != nil {
		t.Fatal(err)
	}
	var c alarms
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		c.addNeighbors(t, string(text))
	}
	for _, texts := range histories(t, "pages/osx") {
		c.addNeighbors(t, texts[len(texts)-1])
	}
	c.check(t, 100)
}

func (c *alarms) addNeighbors(t *testing.T, text string) {
	lines := strings.SplitAfter(text, "\n")
	without := func(i, j int) string {
		var rest strings.Builder
		for at, line := range lines {
			if at != i && at != j {
				rest.WriteString(line)
			}
		}
		return rest.String()
	}
	for i := range lines {
		for j := i + 1; j < min(i+5, len(lines)); j++ {
			if isContent(lines[i]) && isContent(lines[j]) {
				c.add(t, without(i, j), without(j, j), without(i, i))
			}
		}
	}
}

// isContent leaves out the lines that give a page its structure.
func isContent(line string) bool { return strings.Trim(line, " \n-|:`") != "" }

// TestFalseAlarmsOnHistory makes two successive edits of a page concurrent: the second is moved before the first.
func TestFalseAlarmsOnHistory(t *testing.T) {
	var c alarms
	for _, texts := range histories(t, "pages") {
		for i := 2; i < len(texts); i++ {
			if second, clean := merged(t, texts[i-1], texts[i-2], texts[i]); clean {
				c.add(t, texts[i-2], texts[i-1], second.Result)
			}
		}
	}
	c.check(t, 1)
}

// histories returns the revisions of pages, oldest first: those of tldr if ERWIK_CORPUS is set, else one made up.
func histories(t *testing.T, folder string) map[string][]string {
	corpus := os.Getenv("ERWIK_CORPUS")
	if corpus == "" {
		const first, second = "- List the files:\n\n`ls`\n\n", "\n- Show all of them:\n\n`ls -a`\n"
		return map[string][]string{"ls": {"# ls\n\nend\n", "# ls\n\n" + first + "end\n", "# ls\n\n" + first + "end\n" + second}}
	}
	clone := t.TempDir()
	git(t, clone, "", "clone", "-q", "--bare", "-b", "main", filepath.Join(corpus, "tldr-pages.bundle"), ".")
	log := git(t, clone, "", "log", "--reverse", "--first-parent", "--raw", "--no-abbrev", "--no-renames", "--format=", "--diff-filter=AM", "--", folder)
	var paths, blobs []string
	for line := range strings.Lines(log) {
		if fields := strings.Fields(line); len(fields) == 6 {
			blobs, paths = append(blobs, fields[3]), append(paths, fields[5])
		}
	}
	contents := bufio.NewReader(strings.NewReader(git(t, clone, strings.Join(blobs, "\n"), "cat-file", "--batch=%(objectsize)")))
	all := map[string][]string{}
	for _, path := range paths {
		var size int
		if _, err := fmt.Fscanln(contents, &size); err != nil {
			t.Fatal(err)
		}
		text := make([]byte, size+1)
		if _, err := io.ReadFull(contents, text); err != nil {
			t.Fatal(err)
		}
		all[path] = append(all[path], string(text[:size]))
	}
	return all
}

func git(t *testing.T, dir, input string, args ...string) string {
	command := exec.CommandContext(t.Context(), "git", args...)
	command.Dir, command.Stdin = dir, strings.NewReader(input)
	out, err := command.Output()
	if err != nil {
		t.Fatalf("git %s: %v", args[0], err)
	}
	return string(out)
}
