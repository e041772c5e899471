package node

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// TestNothingGoesUnshown mixes erasures with saves, renames, reused names, deletions, partitions and restores.
//
//suite:heavy
func TestNothingGoesUnshown(t *testing.T) {
	for seed := range testsize.Setting(t, "ERWIK_SEEDS", testsize.Pick(t, 1, 20)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				w := &erasingWorld{
					splitMesh: newSplitMesh(t, 3), rng: rand.New(rand.NewPCG(uint64(seed), 102)),
					saved: map[storage.Hash]string{}, shown: map[storage.Hash]bool{}, requests: map[string]api.EraseRequest{},
				}
				w.takeBackup(1)
				w.takeBackup(2)
				for ; w.step < 80; w.step++ {
					w.act()
					timing.Pause(time.Duration(w.rng.IntN(3000)) * time.Millisecond)
				}
				w.restart(1, false)
				w.restart(2, false)
				timing.Pause(time.Minute)
				awaitSameWiki(w.nodes...)
				w.check()
			})
		})
	}
}

// erasingWorld knows what was saved, and what the admins were told.
type erasingWorld struct {
	*splitMesh
	rng      *rand.Rand
	step     int
	saved    map[storage.Hash]string
	shown    map[storage.Hash]bool
	requests map[string]api.EraseRequest // by the ID of the erasure
	backups  [3][]byte
}

func (w *erasingWorld) pick(choices ...string) string { return choices[w.rng.IntN(len(choices))] }

func (w *erasingWorld) page() string { return w.pick("P0", "P1", "P2", "P3") }

func (w *erasingWorld) file() string { return w.pick("-/files/a.bin", "-/files/b.bin") }

func (w *erasingWorld) word() string { return w.pick("Mark", "Anna", "Zora") }

// line has a number that no other has.
func (w *erasingWorld) line() string {
	return fmt.Sprintf("%s%s at step%d\n\n", w.pick(w.word(), "plain"), w.pick("", "", "eting"), w.step)
}

func (w *erasingWorld) try(c caller, method, path, body string) (response string, ok bool) {
	r := c.send(method, path, body)
	w.t.Logf("%d: %s %s %s %q: %d", w.step, c.node.cfg.Name, method, path, body, r.Code)
	if r.Code == 500 {
		w.t.Errorf("%s", r.Body)
	}
	return r.Body.String(), r.Code < 300
}

func (w *erasingWorld) act() {
	c, other, name := w.nodes[w.rng.IntN(3)], 1+w.rng.IntN(2), w.page()
	switch n := w.rng.IntN(40); {
	case n < 16:
		text, exists := w.try(c, "GET", "/"+name+".md", "")
		if !exists {
			text = ""
		}
		w.try(c, "PUT", "pages/"+name, fmt.Sprintf(`{"text": %q, "base": ["current"]}`, text+w.line()))
	case n < 20:
		w.try(c, "PUT", "/"+w.file()+"?base=current", w.line()+w.pick("", "\x00"))
	case n < 22:
		w.try(c, "POST", "comments/"+name, fmt.Sprintf(`{"text": %q}`, w.line()))
	case n < 25:
		w.try(c, "POST", "move", fmt.Sprintf(`{"from": %q, "to": %q}`, name, w.page()))
	case n < 26:
		w.try(c, "POST", "move", fmt.Sprintf(`{"from": %q, "to": %q}`, w.file(), w.file()))
	case n < 29:
		w.try(c, "DELETE", w.pick("pages/"+name, "pages/"+name, "/"+w.file())+"?base=current", "")
	case n < 34:
		w.erase(c, w.request(c, name))
	case n < 37:
		cut := w.rng.IntN(3) > 0
		w.t.Logf("%d: e%d restarts, cut off: %v", w.step, other+1, cut)
		w.restart(other, cut)
	case n < 38:
		w.takeBackup(other)
	default:
		w.replaceDisk(other)
	}
	w.noteSaves()
}

func (w *erasingWorld) request(c caller, name string) api.EraseRequest {
	revisions, _ := c.node.store.History(name+".md", 0, 3)
	switch n := w.rng.IntN(8); {
	case n == 0:
		return api.EraseRequest{Kind: api.ErasePage, Path: name}
	case n == 1:
		return api.EraseRequest{Kind: api.EraseFile, Path: w.file()}
	case n == 2 && len(revisions) > 0:
		return api.EraseRequest{Kind: api.EraseRevision, Path: name, Revisions: []string{revisions[w.rng.IntN(len(revisions))].Hash.String()}}
	case n == 3:
		return api.EraseRequest{Kind: api.EraseText, Text: w.word(), Except: []string{name}}
	}
	return api.EraseRequest{Kind: api.EraseText, Text: w.word(), WholeWords: w.rng.IntN(2) == 0, SkipBinary: w.rng.IntN(2) == 0}
}

func (w *erasingWorld) erase(c caller, request api.EraseRequest) {
	send := func() (plan api.ErasePlan, ok bool) {
		body, _ := json.Marshal(request)
		response, ok := w.try(c, "POST", "erasures", string(body))
		if ok {
			plan = decoded[api.ErasePlan](w.t, response)
		}
		return plan, ok
	}
	preview, ok := send()
	if !ok {
		return
	}
	request.Yes, request.Plan = true, preview.Plan
	result, ok := send()
	if !ok {
		return
	}
	w.requests[result.ID] = request
	for _, item := range slices.Concat(preview.Items, preview.Commented) {
		for _, h := range item.Revisions {
			w.shown[h] = true
		}
	}
}

// noteSaves also notes what the nodes have saved by themselves, such as cleanings.
func (w *erasingWorld) noteSaves() {
	hasContent := func(c *storage.Commit) bool { return c.Erasable() && c.Kind != storage.KindDelete }
	for _, c := range w.nodes {
		err := c.node.store.Scan(w.t.Context(), nil, hasContent, func(r storage.Revision, _ []byte) error {
			if _, known := w.saved[r.Hash]; known {
				return nil
			}
			if content, err := readWhole(c.node.store, r.Hash); err == nil {
				w.saved[r.Hash] = content
			}
			return nil
		})
		if err != nil {
			w.t.Fatal(err)
		}
	}
}

// readWhole returns the bytes of a file in the place of its manifest.
func readWhole(store *storage.Store, h storage.Hash) (string, error) {
	c, commitErr := store.Commit(h)
	content, err := store.Content(h)
	if err := errors.Join(commitErr, err); err != nil || c.Kind != storage.KindFile {
		return string(content), err
	}
	manifest, err := storage.ParseManifest(content)
	if err != nil {
		return "", err
	}
	file := store.OpenFile(manifest)
	defer file.Close()
	content, err = io.ReadAll(file)
	return string(content), err
}

func (w *erasingWorld) takeBackup(i int) {
	var backup bytes.Buffer
	if err := w.nodes[i].node.store.Backup(w.t.Context(), &backup); err != nil {
		w.t.Fatal(err)
	}
	w.backups[i] = backup.Bytes()
}

// replaceDisk forgets the saves that only the old disk has held.
func (w *erasingWorld) replaceDisk(i int) {
	w.t.Logf("%d: e%d is restored", w.step, i+1)
	timing.Pause(10 * time.Second) // for files that are on their way
	cfg := w.nodes[i].node.cfg
	cfg.Data = w.t.TempDir()
	_, err := storage.Restore(w.t.Context(), storage.Config{Dir: cfg.Data}, bytes.NewReader(w.backups[i]), false)
	if err := errors.Join(err, w.nodes[i].node.Close()); err != nil {
		w.t.Fatal(err)
	}
	w.nodes[i] = startAsOperator(w.t, cfg)
	for h := range w.saved {
		holds := func(c caller) bool {
			_, err := c.node.store.Commit(h)
			return err == nil
		}
		if !slices.ContainsFunc(w.nodes, holds) {
			delete(w.saved, h)
		}
	}
}

func (w *erasingWorld) check() {
	late := 0
	for _, e := range w.nodes[0].erasures() {
		for _, item := range e.LateCopies {
			for _, h := range item.Revisions {
				w.checkLateCopy(h, w.requests[e.ID])
				w.shown[h] = true
				late++
			}
		}
	}
	for h, want := range w.saved {
		w.checkCleaning(h)
		for _, c := range w.nodes {
			if got, err := readWhole(c.node.store, h); got != want && !w.shown[h] {
				w.t.Errorf("%s has lost %s, %q: %v", c.node.cfg.Name, h, want, err)
			}
		}
	}
	w.t.Logf("%d saves, %d erasures, %d commits shown, of which %d are late copies", len(w.saved), len(w.requests), len(w.shown), late)
}

// checkLateCopy fails if the admin's choices would not have taken a commit.
func (w *erasingWorld) checkLateCopy(h storage.Hash, request api.EraseRequest) {
	content, known := w.saved[h]
	if !known || request.Kind != api.EraseText {
		return
	}
	if request.WholeWords {
		request.Text += " "
	}
	if !strings.Contains(content, request.Text) || request.SkipBinary && strings.HasSuffix(content, "\x00") {
		w.t.Errorf("%+v has taken %q", request, content)
	}
}

// checkCleaning fails if a commit that puts a mark into a page loses one of its lines.
func (w *erasingWorld) checkCleaning(h storage.Hash) {
	r, err := w.nodes[0].node.store.Record(h)
	if err != nil || r.Committer.Email != api.CleanerAddress || len(r.Parents) != 1 {
		return
	}
	before, after := w.saved[r.Parents[0]], w.saved[h]
	if strings.Count(after, "[erased]") <= strings.Count(before, "[erased]") {
		return
	}
	for _, number := range regexp.MustCompile(`step\d+`).FindAllString(before, -1) {
		if !strings.Contains(after, number) {
			w.t.Errorf("the cleaning of %q is %q", before, after)
		}
	}
}
