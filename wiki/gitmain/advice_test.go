//go:build foreign

package gitmain

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestAdvice runs the commands with which git's reasons say how to mend a push. They need Perl.
func TestAdvice(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.save("Home", "hello\n")
	a := w.clone("a")
	for name, text := range map[string]string{"My page": "one\r\ntwo\r\n", "Ann's page": "\ufeffone\ntwo\n", "Mac": "one\rtwo\r\n"} {
		w.write(a, name+".md", text)
		out, ok := w.push(a, name)
		if ok {
			t.Fatalf("%s was accepted", name)
		}
		_, command, found := strings.Cut(out, " them: ")
		if !found {
			_, command, found = strings.Cut(out, " it: ")
		}
		command, _, _ = strings.Cut(command, ")\n")
		if !found {
			t.Fatalf("%s: no advice in:\n%s", name, out)
		}
		cmd := exec.Command("sh", "-c", command)
		cmd.Dir = filepath.Join(w.dir, a)
		cmd.Env = append(os.Environ(), "GIT_CONFIG_GLOBAL=/dev/null", "GIT_COMMITTER_NAME=Bob", "GIT_COMMITTER_EMAIL=b@example.org")
		if said, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", command, err, said)
		}
		if out, ok := w.tryGit(a, "push", "origin", "main"); !ok {
			t.Fatalf("%s: still refused after %q:\n%s", name, command, out)
		}
		if got := w.text(name); got != "one\ntwo\n" {
			t.Errorf("%s is %q", name, got)
		}
	}
}
