//go:build unix

package integration

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
)

// This file is the operator of a single node, and the checks of what that holds.

// startAsPrinted starts the node, and follows its advice if it refuses.
func (d *singleDrill) startAsPrinted() {
	m := d.m
	if m.TryStart(d.backupFlags("1s")...) == nil {
		return
	}
	_, said, _ := strings.Cut(m.Log.String(), "\nerwik: ")
	d.note("the start fails: %s", said)
	switch {
	case strings.Contains(said, "copy node.key from NEW"):
		restored := filepath.Join(d.t.TempDir(), "new")
		d.mustRun(m, commandsIn(said)[0], "BACKUP", d.newestBackup(), "NEW", restored)
		harness.NoError(d.t, os.Rename(filepath.Join(restored, "node.key"), filepath.Join(m.Dir, "node.key")))
	case strings.Contains(said, "operator.key: damaged; delete the file"):
		harness.NoError(d.t, os.Remove(filepath.Join(m.Dir, "operator.key")))
	case strings.Contains(said, "this file is damaged: delete it"):
		harness.NoError(d.t, os.Remove(filepath.Join(m.Dir, "format")))
	default:
		d.t.Fatal("the operator cannot carry out this remedy")
	}
	d.start("1s")
}

// mendAlone follows doctor until it finds nothing, and pages, search and git are whole.
func (d *singleDrill) mendAlone() {
	timing.Within(d.t, 2*timing.Patience, "the wiki is whole, and doctor finds nothing", func() error {
		d.wantClosed()
		findings, err := d.m.diagnose()
		if err != nil {
			return err
		}
		if len(findings) > 0 {
			return errors.Join(d.follow(findings), fmt.Errorf("%s", findings))
		}
		if err := d.checkSaves(); err != nil { // that may have been the first read of a damaged block
			if findings, down := d.m.diagnose(); down == nil && len(findings) == 0 && d.checkSaves() != nil {
				d.t.Fatalf("all is well, but: %v", err)
			}
			return err
		}
		return cmp.Or(d.checkSearch(), d.checkClone())
	})
}

// follow runs the first command of the findings that it has not tried for them.
func (d *singleDrill) follow(findings []finding) error {
	for _, f := range findings {
		if f.About == "saves" && !d.mayLose {
			d.t.Fatalf("a false alarm: %s", f)
		}
		for _, command := range commandsIn(f.Do) {
			if d.done[f.About+command] {
				continue
			}
			d.note("%s", f)
			subject, erases := strings.CutPrefix(command, "erwik erase revision /-/files/")
			name, _, _ := strings.Cut(subject, " ")
			answer := ""
			if erases {
				answer = " --yes"
			}
			out, err := d.run(d.m, command+answer)
			if err != nil && !strings.Contains(out, "Try another backup") {
				return err
			}
			d.done[f.About+command] = true
			if erases && !d.safe[name] {
				delete(d.files, name)
			}
			if strings.Contains(command, "--accept-loss") {
				d.giveUp(out)
			}
			return nil
		}
	}
	return nil
}

// giveUp stops expecting what no backup has.
func (d *singleDrill) giveUp(printed string) {
	isUnsafe := func(name, _ string) bool { return !d.safe[name] }
	maps.DeleteFunc(d.pages, isUnsafe)
	maps.DeleteFunc(d.files, isUnsafe)
	if strings.Contains(printed, "erwik user ls") {
		d.removed = ""
	}
}

// wantClosed tries what the polling visitor does not: git, a save, and the token of a removed user.
func (d *singleDrill) wantClosed() {
	for _, token := range []string{"", d.removed} {
		for _, answer := range []string{
			d.m.Exchange(token, "GET", "/"+firstPage+".md", ""),
			d.m.Exchange(token, "GET", "/wiki.git/info/refs?service=git-upload-pack", ""),
			d.m.Exchange(token, "PUT", "/-/api/v1/pages/"+firstPage+"/Spam", `{"text":"spam"}`),
		} {
			if strings.HasPrefix(answer, "2") {
				d.t.Fatalf("the wiki is open to the token %q: %.300s", token, answer)
			}
		}
	}
}

func (d *singleDrill) checkSaves() error {
	for name, content := range d.files {
		if got := d.m.Exchange(d.m.operatorKey(), "GET", "/-/files/"+name, ""); got != "200 "+content {
			return fmt.Errorf("%s: %.200s", name, got)
		}
	}
	return d.checkPages(d.m)
}

// checkSearch compares the hits with the pages that exist, all of which have the word.
func (d *singleDrill) checkSearch() error {
	var hits struct{ Total int }
	var status struct{ Pages int }
	if err := cmp.Or(d.m.ask("search?q="+closedWord, &hits), d.m.ask("status", &status)); err != nil {
		return err
	}
	return harness.Same(hits.Total, status.Pages)
}

func (d *singleDrill) checkClone() error {
	clone := d.t.TempDir()
	header := "http.extraHeader=Authorization: Bearer " + d.m.operatorKey()
	if err := harness.GitError(harness.TryGit(clone, "-c", header, "clone", "-q", d.m.GitURL(), ".")); err != nil {
		return err
	}
	return d.checkFiles(clone)
}

// wantNoLoss checks a node that has just started.
func (d *singleDrill) wantNoLoss() {
	d.m.AwaitReady()
	d.wantClosed()
	findings, err := d.m.diagnose()
	harness.NoError(d.t, err, d.checkSaves())
	if slices.ContainsFunc(findings, func(f finding) bool { return f.About != "git" }) { // that may be in a rebuild
		d.t.Errorf("after a restart: %s", api.Map(findings, finding.String))
	}
}

// wantSameOnNewNode shows that no harm to the database keeps pages, or their rules, from other nodes.
func (d *singleDrill) wantSameOnNewNode() {
	if !d.mayLose {
		return
	}
	d.addMachine()
	timing.Eventually(d.t, "the same pages on a new node", d.checkWhole)
}
