package gitmain

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/page"
)

const secret = "hunter2"

func holdsSecret(r io.Reader) (bool, error) {
	data, err := io.ReadAll(r)
	return bytes.Contains(data, []byte(secret)), err
}

// settle waits until main is served with all saves.
func (w *wiki) settle() *gitrepo.Repo {
	w.t.Helper()
	var repo *gitrepo.Repo
	timing.Until(w.t, "main is whole", func() bool {
		w.quorum.Request(storage.Hash{})() // puts the clock forward
		quorum, last, _ := w.quorum.Leading()
		current, err := w.main.decisions.isCurrent(quorum, last)
		w.must(err)
		repo, err = w.main.Repo()
		return err == nil && current && w.main.upToDate() && w.main.Decisions() == last
	})
	return repo
}

func (w *wiki) head(path string) storage.Hash {
	w.t.Helper()
	heads, err := w.store.Heads(path)
	w.must(err)
	return heads[0].Hash
}

// put saves a text in a decision of its own.
func (w *wiki) put(name, text string) storage.Hash {
	w.t.Helper()
	w.save(name, text)
	w.settle()
	return w.head(page.Name(name).Path())
}

// leak leaves the secret in an old revision, which it returns.
func (w *wiki) leak() storage.Hash {
	w.t.Helper()
	w.put("Home", "one\n")
	leaked := w.put("Home", secret+"\n")
	w.put("Home", "three\n")
	return leaked
}

// hide adds to the erased set.
func (w *wiki) hide(commits ...storage.Hash) {
	hidden := make(map[storage.Hash]storage.Erasure)
	for _, h := range slices.AppendSeq(slices.Clone(commits), w.store.Erased().All()) {
		hidden[h] = storage.Erasure{By: "admin"}
	}
	w.store.Hide(hidden)
}

// erase destroys commits, and the pushes that go with them and the secret.
func (w *wiki) erase(commits ...storage.Hash) Rewrite {
	w.t.Helper()
	before := w.store.Stats().Commits
	plan, err := w.main.PlanErasure(w.t.Context(), commits, api.GitErasure{Holds: holdsSecret})
	w.must(err)
	if w.quorum.Unavailable() != nil && w.store.Stats().Commits != before {
		w.t.Error("the plan has saved something")
	}
	done, err := w.main.PrepareErasure(w.t.Context(), commits, api.GitErasure{Holds: holdsSecret})
	w.must(err)
	if !slices.Equal(plan.Pushes, done.Pushes) {
		w.t.Errorf("planned %+v, prepared %+v", plan, done)
	}
	all := slices.Concat(commits, done.Pushes)
	w.hide(all...)
	w.must(w.store.Erase(w.t.Context(), all))
	w.must(w.main.Forget(w.t.Context()))
	return done
}

// wantClean checks the files of a new clone, given as path=text, and that none of its objects has the secret.
func (w *wiki) wantClean(url, files string) (clone string) {
	w.t.Helper()
	dir, err := os.MkdirTemp(w.dir, "clone")
	w.must(err)
	clone = filepath.Base(dir)
	w.git("", "clone", "-q", "--no-local", url, clone)
	w.git(clone, "fsck", "--strict")
	if all := w.git(clone, "cat-file", "--batch-all-objects", "--batch"); strings.Contains(all, secret) {
		w.t.Errorf("the clone has the secret:\n%s", w.git(clone, "log", "-p"))
	}
	var got []string
	for file := range strings.FieldsSeq(w.git(clone, "ls-files")) {
		got = append(got, file+"="+strings.TrimSpace(w.read(clone, file)))
	}
	if strings.Join(got, " ") != files {
		w.t.Errorf("the clone has %q, want %q", got, files)
	}
	return clone
}

// restart closes main, calls between, and opens it again.
func (w *wiki) restart(between func()) {
	w.t.Helper()
	w.must(w.main.Close())
	between()
	f := w.follow(w.main.cfg)
	w.main, w.url = f.Main, f.url
}

// pushFiles pulls, and pushes files given as path=text. It returns the commit with the pack.
func (w *wiki) pushFiles(clone string, files ...string) storage.Hash {
	w.t.Helper()
	w.settle()
	w.git(clone, "pull", "-q", "--ff-only")
	for _, file := range files {
		path, text, _ := strings.Cut(file, "=")
		w.write(clone, path, text+"\n")
	}
	w.mustPush(clone)
	tip, err := storage.ParseHash(strings.TrimSpace(w.git(clone, "rev-parse", "HEAD")))
	w.must(err)
	packs, err := w.store.Revisions(format.PushPath(tip))
	w.must(err)
	w.settle()
	return packs[0].Hash
}

// TestEraseRevision runs by a clock that stands, so the leader cannot wait for its new quorum.
func TestEraseRevision(t *testing.T) {
	t.Parallel()
	w := newWikiAt(t, stopped)
	first := w.decide(1).Tip
	leaked := w.leak()
	f := w.follow(w.followerConfig())
	if plan, err := f.PlanErasure(t.Context(), nil, api.GitErasure{Holds: holdsSecret}); err != nil || !reflect.DeepEqual(plan, Rewrite{}) {
		t.Errorf("without a match: %+v, %v", plan, err)
	}
	plan, err := f.PlanErasure(t.Context(), []storage.Hash{leaked}, api.GitErasure{})
	if err != nil || plan.Kept != 2 || plan.Dropped != 2 || f.builder.used.Load() {
		t.Errorf("the plan of a deferred node: %+v, %v", plan, err)
	}
	w.erase(leaked)
	w.git(w.wantClean(w.url, "Home.md=three"), "merge-base", "--is-ancestor", first.String(), "HEAD")
	w.must(f.Forget(t.Context()))
	if got, want := w.stateOf(f.Main), w.stateOf(w.main); got.Tip != want.Tip || !got.Deferred {
		t.Errorf("the deferred node has %+v, the leader %+v", got, want)
	}
	w.wantClean(f.url, "Home.md=three")
}

func TestEraseHidesNames(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	base := []storage.Hash{w.put("Home", "one\n")}
	w.put("Home", "two\n")
	var all []storage.Hash
	for _, e := range []page.Edit{
		{Name: secret, Text: []byte("text\n")},
		{Name: "Home", Text: []byte("other\n"), Base: base, Mode: page.Beside},
		{Name: secret, Delete: true, Mode: page.OnTop},
	} {
		e.Author, e.Summary = secret, secret
		saved, err := w.pages.Save(t.Context(), e)
		w.must(err)
		all = append(all, saved.Commit.Hash)
		w.settle()
	}
	w.erase(all...)
	w.wantClean(w.url, "Home.md=two")
}

// TestEraseWithoutMajority: main is away at once, and returns with its own files after a restart and a second erasure.
func TestEraseWithoutMajority(t *testing.T) {
	t.Parallel()
	w := newWikiAt(t, hurried())
	early := w.put("Home", "early\n")
	a := w.clone("a")
	kept := w.pushFiles(a, ".changed=1", ".deleted=0", ".same=1")
	leaked := w.leak()
	w.must(os.Remove(filepath.Join(w.dir, a, ".deleted")))
	w.pushFiles(a, ".changed=2", ".ci/new=1", ".env=a "+secret, "Pushed.md=page")
	w.pushFiles(a, ".changed=3")
	deferred := w.follow(w.followerConfig())
	w.quorum.setDown(errors.New("no majority"))
	done := w.erase(leaked)
	if len(done.Pushes) != 2 || slices.Contains(done.Pushes, kept) || !slices.Equal(done.Files, []string{".env"}) {
		t.Errorf("the rewrite is %+v", done)
	}
	if tip := w.stateOf(deferred.Main).Tip; !tip.IsZero() {
		t.Errorf("a deferred node names %s", tip)
	}
	w.restart(func() {})
	if out, ok := w.tryGit("", "clone", w.url, "none"); ok || !strings.Contains(out, "was erased") || !strings.Contains(out, "no majority") {
		t.Errorf("a clone without a majority: %s", out)
	}
	w.quorum.setDown(nil)
	const want = ".changed=3 .ci/new=1 .same=1 Home.md=three Pushed.md=page"
	w.wantClean(w.url, want)
	w.erase(early)
	w.wantClean(w.url, want)
	w.wantClean(deferred.url, want)
}

func TestErasePushedPage(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.put("Home", "one\n")
	push := w.pushFiles(w.clone("a"), "Home.md="+secret, ".keep=1", ".copy="+secret)
	leaked := w.head(page.Name("Home").Path())
	w.put("Home", "three\n")
	allButFirst := int(w.main.Decisions()) - 1 // the edits of the push may share a decision with the next save
	done, err := w.main.PrepareErasure(t.Context(), []storage.Hash{leaked}, api.GitErasure{})
	if want := (Rewrite{allButFirst, 1, []storage.Hash{push}, []string{".copy"}}); err != nil || !reflect.DeepEqual(done, want) {
		t.Fatalf("the rewrite is %+v, %v, want %+v", done, err, want)
	}
	old := w.settle()
	w.hide(leaked, push)
	if repo, err := w.main.Repo(); err == nil && repo == old {
		t.Error("the old history is served after Hide")
	}
	w.wantClean(w.url, ".keep=1 Home.md=three")
}

func TestMustErasePush(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.put("Home", "zero\n")
	a := w.clone("a")
	before := w.pushFiles(a, ".before=1")
	leaked := w.leak()
	missed := w.pushFiles(a, ".ci/missed=2")
	w.hide(leaked)
	b := w.wantClean(w.url, ".before=1 Home.md=three")
	after := w.pushFiles(b, ".after=3")
	tainted := w.pushFiles(b, ".env=a "+secret, ".beside=4")
	check := func(push storage.Hash, want bool) {
		t.Helper()
		if got, err := w.main.MustErasePush(t.Context(), push, api.GitErasure{Holds: holdsSecret}); err != nil || got != want {
			t.Errorf("got %t, %v", got, err)
		}
	}
	check(before, false)
	check(missed, true)
	check(after, false)
	check(tainted, true)
	archives, err := w.store.Revisions(archivePath())
	w.must(err)
	check(archives[0].Hash, false)
	w.hide(missed, tainted)
	w.wantClean(w.url, ".after=3 .before=1 .beside=4 .ci/missed=2 Home.md=three")
}

func TestUndoneErasure(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	leaked := w.leak()
	a := w.clone("a")
	w.hide(leaked)
	w.pushFiles(w.wantClean(w.url, "Home.md=three"), ".since=1", "Since.md=2")
	w.restart(func() { w.store.Hide(nil) })
	w.git(a, "pull", "--ff-only", w.url)
	if got := w.git(a, "ls-files"); got != ".since\nHome.md\nSince.md\n" {
		t.Errorf("the clone has %q", got)
	}
}

func TestNoNeedlessReplay(t *testing.T) {
	t.Parallel()
	w := newWikiAt(t, stopped)
	w.erase(w.leak())
	repo := w.settle()
	w.quorum.setDown(errors.New("no majority"))
	w.save("Home", secret)
	unread := w.head(page.Name("Home").Path())
	w.save("Home", "five\n")
	w.erase(unread)
	w.hide(storage.Hash{1}) // it is not here
	w.quorum.setDown(nil)
	if w.settle() != repo {
		t.Error("main was made again")
	}
	w.restart(func() {})
	w.must(w.main.Forget(t.Context()))
	if len(w.main.eraser.served) > 0 {
		t.Error("main was made again after a restart")
	}
	w.wantClean(w.url, "Home.md=five")
}

// TestForgetAfterReset: the table has bytes of a push that is no longer on main.
func TestForgetAfterReset(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.put("Home", "one\n")
	canary := noise(1, 8192) // deflate leaves it as it is
	push := w.pushFiles(w.clone("a"), ".key="+canary)
	w.quorum.setDown(errors.New("no majority"))
	w.takeOver(2)
	timing.Until(t, "main is reset", func() bool {
		at := w.main.awaitPosition(t.Context())
		return at != nil && at.quorum.Term == 2
	})
	onDisk := func() bool {
		files, err := filepath.Glob(w.main.cfg.Dir + "*/*")
		w.must(err)
		return slices.ContainsFunc(files, func(file string) bool {
			data, err := os.ReadFile(file)
			if !errors.Is(err, fs.ErrNotExist) {
				w.must(err)
			}
			return strings.Contains(string(data), canary[4000:4032])
		})
	}
	if !onDisk() {
		t.Fatal("the canary is not found beforehand")
	}
	w.hide(push)
	w.must(w.main.Forget(t.Context()))
	if onDisk() {
		t.Error("the canary is still on disk")
	}
	w.quorum.setDown(nil)
	w.wantClean(w.url, "Home.md=one")
}

// TestUnexplainedMismatch: an earlier erasure does not excuse a leader that has computed another commit.
func TestUnexplainedMismatch(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.erase(w.leak())
	w.settle()
	w.quorum.setDown(errors.New("no majority"))
	id, last, _ := w.quorum.Leading()
	w.must(w.quorum.Decide(&format.Decision{Quorum: id, Number: last + 1, After: storage.Hash{1}, Time: 1, Rules: merge.RulesVersion}))
	timing.Until(t, "the mismatch is reported", func() bool {
		_, err := w.main.Repo()
		return strings.Contains(fmt.Sprint(err), "follows another commit")
	})
}

func FuzzParcel(f *testing.F) {
	seed, err := encodeArchive([]archivedFile{{".ci/\xff文", gitrepo.ModeExecutable, []byte("x"), nil}, {path: ".old", replaces: []string{"1", "2"}}})
	if files, parseErr := parseArchive(seed); err != nil || parseErr != nil || len(files) != 2 {
		f.Fatal(files, err, parseErr)
	}
	f.Add(seed)
	f.Fuzz(func(t *testing.T, data []byte) {
		files, _ := parseArchive(data)
		for _, file := range files {
			if harmsClone(file.path) || len(file.data) > len(data) {
				t.Errorf("it has %q with %d bytes", file.path, len(file.data))
			}
		}
	})
}
