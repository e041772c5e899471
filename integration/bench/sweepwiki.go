//go:build linux

package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

const (
	sweepCopies = 64 // of the notes, which makes 14,464 pages
	teamPages   = 30 // in the folder Team, which is the same at both sizes
	// editedEvery is the share of the pages that get a second revision.
	editedEvery = 2

	teamTable = "```pages\nin: Team\nwhere: [status = open]\nshow: [owner, status]\nsort: title\n```\n"
	teamHead  = "---\nowner: ann\nstatus: open\nreview: 2020-01-01\ntags: [crew]\n---\n- [ ] Ask the harbourmaster @ann @eve, see [[Team/Guide]]\n\n"
)

// sweepUser is somebody whose calls are timed.
type sweepUser struct{ role, name string }

func sweepUsers() []sweepUser {
	return []sweepUser{{"admin", "ada"}, {"editor", "ann"}, {"external", "eve"}}
}

// sweepWiki is the running node of one size.
type sweepWiki struct {
	*process
	build  *bench
	name   string
	tokens map[string]string // by the name of a user
	key    string            // of the operator
	values map[string]string // what the placeholders of calls stand for, where the sizes differ
	serial int               // of the last call, which makes the names of its pages new
}

// sweepFiles returns a folder, and the names of its Markdown files in order.
func (b sweepBench) sweepFiles() (dir string, names []string, err error) {
	dir = b.wiki
	if dir == "" {
		dir = filepath.Join(b.dir, "notes")
		if err := b.writeNotes(dir, sweepCopies); err != nil {
			return "", nil, err
		}
	}
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() && strings.HasSuffix(name, ".md") {
			names = append(names, name)
		}
		return err
	})
	if err == nil && len(names) < 10*teamPages {
		err = fmt.Errorf("%s has %d Markdown files, want at least %d", dir, len(names), 10*teamPages)
	}
	return dir, names, err
}

// longTexts returns the texts of the folder Team: long ones, from the last tenth of the files by size.
func longTexts(dir string, names []string) ([]string, error) {
	var texts []string
	for _, name := range names {
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return nil, err
		}
		texts = append(texts, string(text))
	}
	slices.SortFunc(texts, func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) })
	longest := slices.Compact(texts[len(texts)*9/10:])
	return longest[:min(len(longest), teamPages)], nil
}

// newSweepWiki starts a node, and fills it. The folder Team comes first, so that all other changes are newer than its own.
func (b sweepBench) newSweepWiki(name string, team []string, dir string, names []string) (*sweepWiki, error) {
	synced := filepath.Join(b.dir, name+"-synced")
	if err := writeFile(filepath.Join(synced, "Note.md"), "A note.\n"); err != nil {
		return nil, err
	}
	node, err := runtimeBench(b).host(name, "--folder", synced+"=Team/Synced")
	if err != nil {
		return nil, err
	}
	w := &sweepWiki{process: node, build: b.bench, name: name, tokens: map[string]string{}}
	w.values = map[string]string{"SYNCED": synced, "DIR": filepath.Join(b.dir, name+"-work"), "URL": "http://" + node.address}
	steps := []func() error{
		w.addUsers,
		func() error { return w.addTeam(team) },
		func() error { return w.addOthers(dir, names) },
		w.addServices,
		w.finishAll,
	}
	for _, step := range steps {
		if err := step(); err != nil {
			node.stop()
			return nil, fmt.Errorf("wiki %s: %w", name, err)
		}
	}
	return w, nil
}

// addUsers makes an admin, an editor who may not read the folder Closed, and an external user with the folder Team.
func (w *sweepWiki) addUsers() error {
	o := w.build.operatorOf(w.process, w.name)
	w.key = o.key
	w.tokens["ada"] = o.addUser("ada", `{"name": "ada", "role": "admin"}`)
	w.tokens["ann"] = o.addUser("ann", `{"name": "ann", "role": "editor"}`)
	w.tokens["eve"] = o.addUser("eve", `{"name": "eve", "role": "editor", "is_external": true}`)
	var spare api.User
	err := json.Unmarshal(o.send("POST", "users", `{"name": "sam", "role": "reader"}`), &spare)
	w.values["USER_ID"] = spare.ID
	o.send("PATCH", "groups/crew", `{"add": ["ann"]}`)
	o.send("PUT", "access/rules", `{"folder": "/", "read": ["users"], "write": ["users"], "confirm": true}`)
	o.send("PUT", "access/rules", `{"folder": "Team", "read": ["users", "eve"], "write": ["users", "eve"], "confirm": true}`)
	o.send("PUT", "access/rules", `{"folder": "Closed", "read": ["admins"], "write": ["admins"], "confirm": true}`)
	return cmp.Or(o.err, err)
}

// addTeam fills the folder Team with pages that have properties, tasks, links, comments, a history and a file.
func (w *sweepWiki) addTeam(texts []string) error {
	o := &operator{address: w.address, key: w.tokens["ada"]}
	save := func(page, text string) (saved struct{ Commit string }) {
		request, err := json.Marshal(map[string]any{"text": text, "base": []string{"current"}, "confirm": true})
		o.err = cmp.Or(o.err, err)
		err = json.Unmarshal(o.send("PUT", "pages/"+page, string(request)), &saved)
		o.err = cmp.Or(o.err, err)
		return saved
	}
	for i := range teamPages {
		save(fmt.Sprint("Team/Page-", i), teamHead+texts[i%len(texts)])
	}
	save("Home", "Welcome.\n")
	save("Team/Table", teamTable)
	save("Team/Everything", "```pages\nin: /\nsort: title\n```\n")
	w.values["REV"] = save("Team/Guide", teamHead+texts[0]).Commit
	for i := range 5 {
		w.values["HEAD"] = save("Team/Guide", fmt.Sprint(teamHead, texts[0], "\nRevision ", i, ".\n")).Commit
		o.send("POST", "comments/Team/Guide", `{"text": "A comment for @ann and @eve."}`)
	}
	for _, user := range sweepUsers() {
		watcher := &operator{w.address, w.tokens[user.name], o.err}
		watcher.send("PUT", "watches?page=Team", "")
		watcher.send("PUT", "favourites?page=Team/Guide", "")
		o.err = watcher.err
	}
	return errors.Join(o.err, w.prepare([]step{request("PUT /-/files/Team/Guide/plan.txt A plan.")}))
}

// addOthers imports half of the files into the folder Closed, and the rest into Library. A second import edits some.
func (w *sweepWiki) addOthers(dir string, names []string) error {
	input := filepath.Join(w.build.dir, w.name+"-input")
	for _, isEdit := range []bool{false, true} {
		for i, name := range names {
			text, err := os.ReadFile(filepath.Join(dir, name))
			if err != nil {
				return err
			}
			if isEdit && i%editedEvery == 0 {
				text = append(text, "\nA later sentence.\n"...)
			}
			folder := []string{"Library", "Closed"}[2*i/len(names)]
			if err := writeFile(filepath.Join(input, folder, name), string(text)); err != nil {
				return err
			}
		}
		if err := w.build.importInto(w.process, w.name, input); err != nil {
			return err
		}
	}
	return os.RemoveAll(input)
}

// addServices deploys a service, registers another, switches credits on, and writes the files that commands read.
func (w *sweepWiki) addServices() error {
	dir := w.values["DIR"]
	err := errors.Join(
		writeFile(filepath.Join(dir, "hello.js"), helloJS),
		writeFile(filepath.Join(dir, "note", "Note.md"), "A note.\n"),
	)
	return errors.Join(err, w.prepare([]step{
		command("run $DIR/hello.js --name hello --min 1 --max 1"),
		request(`PUT ~services/echo/one {"address": "127.0.0.1:9"}`),
		request("PUT ~kv/shelf/key A value."),
		request("POST ~credit/enable"),
		command("credit grant ada 1000000"),
		command("credit grant ann 1000000"),
	}))
}

// finishAll waits until the node has indexed all pages, and has put them into the branch main.
func (w *sweepWiki) finishAll() error {
	w.rest()
	err := w.prepare([]step{request("GET ~search?q=page"), git("clone $GIT $DIR/clone")})
	w.rest()
	return err
}
