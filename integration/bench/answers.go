//go:build linux

package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
)

const (
	answersPages = 14_000
	// A call is repeated until it has cost leastCPU, so that its share of collections counts.
	leastCPU   = 300 * time.Millisecond
	maxRepeats = 500
	// afterCall is how long a node gets to collect the garbage of a call.
	afterCall = 200 * time.Millisecond

	answersMethod = "Calls with small answers, in a wiki of 14,000 generated pages of 4 KB on average, in 280 folders. Release " + lastRelease +
		" imports them, and this build takes a copy of its data directory; a third node has a tenth of the pages. " +
		"An external user may read one of the first folders. An editor may not read another, and watches a third, in which 20 pages are then edited. " +
		"Figures are the node's CPU time, and medians of rounds that each begin with a start. " +
		"A wiki with users reads its last 10,000 commits after a start, so that the first inbox need not; the row of the start has that cost."
)

// answersBench measures calls whose answers do not grow with the wiki.
type answersBench struct{ *bench }

// answersWiki is a data directory with the tokens of its users.
type answersWiki struct {
	name             string
	external, editor string
	imported         time.Time // after the import, and before the edits
}

// answerCall is one row, or two if it is also compared with the small wiki.
type answerCall struct {
	work            string
	isOnce          bool   // only the first call after a start counts
	release, growth target // beside the last release, and beside a tenth of the pages
	call            func(n answersNode) error
}

// answersNode is a running node of an answersWiki.
type answersNode struct {
	*process
	answersWiki
	build *bench
}

// answerCalls has the cheap calls before the dear ones, whose memory a node releases seconds later.
func answerCalls() []answerCall {
	const quietPage = "f1/page-99"
	flat := atMost(2)
	return []answerCall{
		{"the first inbox after a start", true, atMost(0.2), target{}, func(n answersNode) error {
			return n.get(n.editor, "/-/api/v1/inbox", http.StatusOK, "f3/own-19")
		}},
		{"the first request for a `.json` page", true, atMost(0.08), target{}, func(n answersNode) error {
			return n.get(n.editor, "/package.json", http.StatusNotFound, "")
		}},
		{"recent changes of an external user", false, atMost(0.08), flat, func(n answersNode) error {
			return n.get(n.external, "/-/recent", http.StatusOK, "f1/page-")
		}},
		{"their feed", false, atMost(0.08), flat, func(n answersNode) error {
			return n.get(n.external, "/-/recent.atom", http.StatusOK, quietPage)
		}},
		{"recent changes of one folder", false, atMost(0.08), flat, func(n answersNode) error {
			return n.get(n.editor, "/-/recent?in=f1", http.StatusOK, "Recent changes in f1")
		}},
		{"the feed of that folder", false, atMost(0.08), flat, func(n answersNode) error {
			return n.get(n.editor, "/-/recent.atom?in=f1", http.StatusOK, "Recent changes in f1")
		}},
		{"the preview of an `import` of one note", false, target{}, flat, func(n answersNode) error {
			note := filepath.Join(n.build.dir, "note")
			return errors.Join(writeFile(filepath.Join(note, "Note.md"), "A note.\n"), n.command("import", note, "--into", "New", "--dry-run"))
		}},
		{"`page undo` with nothing to undo, since the import", false, atMost(0.2), flat, func(n answersNode) error {
			return n.undoNothing(n.imported)
		}},
		{"the same, since before the import", false, target{}, target{}, func(n answersNode) error {
			return n.undoNothing(n.imported.Add(-24 * time.Hour))
		}},
		{"`page ls --in / --sort title`", false, target{}, target{}, func(n answersNode) error {
			return n.command("page", "ls", "--in", "/", "--sort", "title")
		}},
		{"`export`, whose job is the whole wiki", true, atMost(0.75), atMost(12), func(n answersNode) error {
			dir := filepath.Join(n.build.dir, "export")
			return errors.Join(n.command("export", dir), os.RemoveAll(dir))
		}},
	}
}

func (b answersBench) measure() error {
	release, err := b.released()
	if err != nil {
		return err
	}
	released, err := answersBench{release}.newWiki("released", answersPages)
	if err != nil {
		return err
	}
	small, err := b.newWiki("small", answersPages/10)
	if err != nil {
		return err
	}
	large, err := b.takeOver(released, "large")
	if err != nil {
		return err
	}
	if err := errors.Join(answersBench{release}.settle(released), b.settle(small)); err != nil {
		return err
	}
	sideOf := func(build *bench, w answersWiki) *side[[]time.Duration] {
		return &side[[]time.Duration]{name: w.name, measure: func() ([]time.Duration, error) { return answersBench{build}.round(w) }}
	}
	now, before, tenth := sideOf(b.bench, large), sideOf(release, released), sideOf(b.bench, small)
	if err := repeat(b.rounds, inTurns(now, tenth, before)); err != nil {
		return err
	}
	cost := func(s *side[[]time.Duration], at int) float64 {
		return ms(median(api.Map(s.results, func(round []time.Duration) time.Duration { return round[at] })))
	}
	b.add(row{"a start, until the node is idle", cost(now, 0), "ms", lastRelease, cost(before, 0), target{}})
	for i, c := range answerCalls() {
		b.add(row{c.work, cost(now, i+1), "ms", lastRelease, cost(before, i+1), c.release})
		if c.growth.sign != "" {
			b.add(row{"the same, by size", cost(now, i+1), "ms", "1,400 pages", cost(tenth, i+1), c.growth})
		}
	}
	return b.addVersion(release)
}

// newWiki fills a data directory, and leaves no node running.
func (b answersBench) newWiki(name string, pages int) (w answersWiki, err error) {
	folder := filepath.Join(b.dir, name+"-input")
	if err := writePages(folder, pages); err != nil {
		return w, err
	}
	node, err := b.nodeWith(name, folder)
	if err != nil {
		return w, err
	}
	defer node.stop()
	if err := node.finish(); err != nil {
		return w, err
	}
	w = answersWiki{name: name, imported: time.Now()}
	o := b.operatorOf(node, name)
	w.editor = o.addUser("ann", `{"name": "ann", "role": "editor"}`)
	w.external = o.addUser("eve", `{"name": "eve", "role": "editor", "is_external": true}`)
	writer := &operator{address: o.address, key: o.addUser("bob", `{"name": "bob", "role": "editor"}`)}
	o.send("PUT", "access/rules", `{"folder": "/", "read": ["users"], "write": ["users"], "confirm": true}`)
	o.send("PUT", "access/rules", `{"folder": "f1", "read": ["users", "eve"], "write": ["users"], "confirm": true}`)
	o.send("PUT", "access/rules", `{"folder": "f2", "read": ["admins"], "write": ["admins"], "confirm": true}`)
	watcher := &operator{o.address, w.editor, o.err}
	watcher.send("PUT", "watches?page=f3", "")
	for i := range 20 {
		writer.send("PUT", fmt.Sprint("pages/f3/own-", i), `{"text": "An edit."}`)
	}
	node.rest()
	return w, cmp.Or(watcher.err, writer.err)
}

// addUser returns a token of the new user.
func (o *operator) addUser(name, request string) string {
	o.send("POST", "users", request)
	var token api.Token
	err := json.Unmarshal(o.send("POST", "users/"+name+"/tokens", "{}"), &token)
	o.err = cmp.Or(o.err, err)
	return token.Secret
}

// takeOver copies the wiki of another build, and lets this one derive its own data from it.
func (b answersBench) takeOver(w answersWiki, name string) (answersWiki, error) {
	if err := run("cp", "-a", filepath.Join(b.dir, w.name), filepath.Join(b.dir, name)); err != nil {
		return w, err
	}
	w.name = name
	for range 2 { // the new search index is finished by the second start
		if err := b.settle(w); err != nil {
			return w, err
		}
	}
	return w, nil
}

// settle runs a node until it has done all that it has left for later.
func (b answersBench) settle(w answersWiki) error {
	node, err := b.node(w.name)
	if err != nil {
		return err
	}
	defer node.stop()
	node.rest()
	err = answersNode{node, w, b.bench}.get(w.editor, "/-/api/v1/search?limit=1&q=page", http.StatusOK, `"total"`)
	node.rest()
	return err
}

// round returns the CPU time of a start, and then that of each of the answerCalls.
func (b answersBench) round(w answersWiki) ([]time.Duration, error) {
	node, err := b.node(w.name)
	if err != nil {
		return nil, err
	}
	defer node.stop()
	node.rest()
	costs := []time.Duration{node.processor()}
	for _, c := range answerCalls() {
		cost, err := answersNode{node, w, b.bench}.costOf(c)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", c.work, err)
		}
		costs = append(costs, cost)
	}
	return costs, nil
}

func (n answersNode) costOf(c answerCall) (time.Duration, error) {
	before, calls := n.processor(), 0
	for calls == 0 || !c.isOnce && calls < maxRepeats && n.processor()-before < leastCPU {
		if err := c.call(n); err != nil {
			return 0, err
		}
		calls++
	}
	time.Sleep(afterCall)
	return (n.processor() - before) / time.Duration(calls), nil
}

// get fails unless the answer has a status, and contains want.
func (n answersNode) get(token, path string, status int, want string) error {
	request, err := http.NewRequest(http.MethodGet, "http://"+n.address+path, nil)
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+token)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && (response.StatusCode != status || !strings.Contains(string(body), want)) {
		err = fmt.Errorf("got %s: %.300s, want %d with %q", response.Status, body, status, want)
	}
	return err
}

func (n answersNode) undoNothing(since time.Time) error {
	o := n.build.operatorOf(n.process, n.name)
	o.send("POST", "undo", fmt.Sprintf(`{"by": "eve", "since": %q}`, since.Format(time.RFC3339)))
	return o.err
}

func (n answersNode) command(args ...string) error {
	return run(n.build.erwik, append(args, "--node", "http://"+n.address, "--data", filepath.Join(n.build.dir, n.name))...)
}

// addVersion adds the row of what each command costs before it begins.
func (b answersBench) addVersion(release *bench) error {
	const runs = 50
	sideOf := func(name string, build *bench) *side[time.Duration] {
		return &side[time.Duration]{name: name, measure: func() (time.Duration, error) {
			cmd := exec.Command(build.erwik, "version")
			if err := cmd.Run(); err != nil {
				return 0, err
			}
			return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), nil
		}}
	}
	now, before := sideOf("erwik", b.bench), sideOf(lastRelease, release)
	if err := repeat(runs, inTurns(now, before)); err != nil {
		return err
	}
	b.add(row{"`erwik version`, the command's own CPU", ms(median(now.results)), "ms", lastRelease, ms(median(before.results)), atMost(0.75)})
	return nil
}
