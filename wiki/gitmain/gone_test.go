package gitmain

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/wiki/page"
)

// mend runs the commands of a refusal.
func (w *wiki) mend(clone, refusal string) {
	w.t.Helper()
	for line := range strings.Lines(refusal) {
		if command, found := strings.CutPrefix(line, "remote:   git "); found {
			command, message, isQuoted := strings.Cut(command, `"`)
			args := strings.Fields(command)
			if isQuoted {
				args = append(args, message)
			}
			w.git(clone, args...)
		}
	}
}

// TestOldCloneIsRefused pushes to a node that has never had the old history, and follows its advice.
func TestOldCloneIsRefused(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ update, reason string }{
		"force":        {"status", "an erasure has dropped"},
		"merge":        {"pull --no-rebase --no-edit -X theirs", "an erasure has dropped"},
		"rebase":       {"rebase -X theirs origin/main", "Home.md in commit"},
		"pull, rebase": {"pull --rebase", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWiki(t)
			leaked := w.leak()
			a := w.clone("a")
			for _, text := range []string{"draft", "work"} {
				w.write(a, "Mine.md", text)
				w.git(a, "add", "-A")
				w.git(a, "commit", "-m", text)
			}
			w.erase(leaked)
			w.put("Later", "later\n")
			w.restart(func() { w.main.cfg.Dir = filepath.Join(w.dir, "git") })
			w.git(a, "remote", "set-url", "origin", w.url)
			if name == "rebase" {
				w.git(a, "fetch")
			}
			w.git(a, strings.Fields(c.update)...)
			out, ok := w.tryGit(a, "push", "--force", "origin", "main")
			if ok != (c.reason == "") || !strings.Contains(out, c.reason) {
				t.Fatalf("accepted %t: %s", ok, out)
			}
			w.mend(a, out)
			w.wantClean(w.url, "Home.md=three Later.md=later Mine.md=work")
		})
	}
}

func TestErasedContentIsRefused(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	leaked := w.leak()
	payslip := noise(1, format.MaxChunk+1)
	w.pushFiles(w.clone("a"), "pay.pdf="+payslip)
	w.erase(leaked, w.head(page.FileName("pay.pdf").Path()))
	b := w.wantClean(w.url, "Home.md=three")
	for file, content := range map[string]string{"pay.pdf": payslip, ".moved": payslip, "Home.md": secret, "Other.md": secret} {
		w.write(b, file, content+"\n")
		if out, ok := w.push(b, "again"); ok || !strings.Contains(out, "has a content that was erased") {
			t.Errorf("%s: accepted %t: %s", file, ok, out)
		}
		w.git(b, "reset", "--hard", "origin/main")
	}
}

func TestMirrorFollowsErasure(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	leaked := w.leak()
	update := func(mirror string) error {
		to, err := parseRemote(filepath.Join(w.dir, mirror))
		w.must(err)
		to.hasClosedPages = nothingClosed
		_, err = w.main.pushTo(t.Context(), w.settle(), to)
		return err
	}
	for _, mirror := range []string{"plain", "foreign"} {
		w.git("", "init", "-q", "--bare", mirror)
		w.must(update(mirror))
	}
	w.git("", "clone", "-q", "foreign", "a")
	w.mustPush("a")
	w.erase(leaked)
	w.settle()
	w.restart(func() {})
	w.must(update("plain"))
	w.wantClean("plain", "Home.md=three")
	if err := update("foreign"); err == nil || !strings.Contains(err.Error(), "which this wiki does not have") {
		t.Errorf("a mirror with a foreign commit: %v", err)
	}
}
