//go:build linux

package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// part is one section of the report.
type part struct {
	name   string
	run    func() error
	method string   // what it measures and how, in Markdown
	needs  []string // programs in PATH, or absolute paths
	extra  bool     // it runs only if -only names it
}

func (b *bench) parts() []part {
	git := []string{"git", gitBackend}
	return []part{
		{name: "views", run: b.views, method: viewsMethod},
		{name: "accounts", run: b.accounts, method: accountsMethod},
		{name: "peers", run: b.peers, method: peersMethod, needs: []string{"wrk", "nginx", phpFPM(), dokuWikiRoot, "node", fedWikiProgram()}},
		{name: "second-node", run: b.secondNode, method: secondNodeMethod},
		{name: "notes", run: b.notes, method: notesMethod, needs: []string{"sqlite3"}},
		{name: "start", run: b.start, method: startMethod},
		{name: "work", run: b.work, method: workMethod},
		{name: "answers", run: answersBench{b}.measure, method: answersMethod},
		{name: "sweep", run: sweepBench{b}.measure, method: sweepMethod, needs: []string{"git"}},
		{name: "register", run: b.register, method: registerMethod},
		{name: "saves", run: savesBench{b}.saves, method: savesMethod},
		{name: "merge", run: mergeBench{b}.measure, method: mergeMethod},
		{name: "extraction", run: extractionBench{b}.measure, method: extractionMethod, needs: []string{"go", "gzip", "pdftotext", historyPDFs, refcardPDFs}},
		{name: "replication", run: b.replication, method: replicationMethod},
		{name: "lone-saves", run: b.loneSaves, method: loneSavesMethod},
		{name: "editor", run: b.editor, method: editorMethod, needs: []string{"node", "chromium-headless-shell"}},
		{name: "browser", run: browserBench{b}.measure, method: browserMethod, needs: []string{"node", "chromium-headless-shell", "nginx", phpFPM(), dokuWikiRoot}},
		{name: "archive", run: archiveBench{b}.measure, method: archiveMethod},
		{name: "album", run: albumBench{b}.measure, method: albumMethod, needs: []string{"node", "chromium-headless-shell", "vipsthumbnail"}},
		{name: "search", run: b.search, method: "Ranking on one copy of the notes."},
		{name: "size", run: b.size, method: "The same load on a wiki of 100,000 short pages and on one of 1,000."},
		{name: "latency", run: b.latency, method: "From a PUT on node A to the event that node B sends after its own disk sync."},
		{name: "together", run: b.together, method: togetherMethod},
		{name: "copy", run: b.copy, needs: []string{"git", "diff"}, method: "One node imports 7,426 pages, and an empty one joins."},
		{name: "history", run: b.history, needs: git, method: "One node imports the history. Empty nodes join, until their digests are equal. " + diskMethod},
		{name: "carry", run: carryBench{b}.measure, needs: git, method: carryMethod},
		{name: "erase", run: b.erase, needs: git, method: eraseMethod},
		{name: "restic", run: resticBench{b}.measure, needs: []string{"restic"}, method: resticMethod},
		{name: "long-history", run: b.longHistory, needs: git, method: longHistoryMethod},
		{name: "dump", run: b.dump, method: dumpMethod},
		{name: "git", run: b.git, needs: git, method: "A node as a git remote, beside `git http-backend` with the same history."},
		{name: "files", run: b.files, method: "Saves while a large file travels between two nodes."},
		{name: "large", run: largeFileBench{b}.measure, method: largeFileMethod, needs: []string{"ip"}},
		{name: "internet", run: b.internet, needs: []string{"ip", "git", "syncthing"}, method: fmt.Sprintf(internetMethod, congestionControl())},
		{name: "folder", run: b.folder, method: folderMethod},
		{name: "drive", run: driveBench{b}.measure, needs: []string{"syncthing", "apache2", rcloneProgram()}, method: driveMethod + " " + webdavMethod},
		{name: "idle", run: b.idle, method: idleMethod},
		{name: "grpc", run: grpcBench{b}.measure, needs: []string{"nginx", grpcProgram()}, method: grpcMethod},
		{name: "gateway", run: b.gateway, needs: []string{"nginx", "wrk"}, method: "The gateway and nginx as proxies of the same backend."},
		{name: "runtime", run: runtimeBench{b}.measure, needs: []string{"wrk", "go", "clang", "gunicorn", workerdProgram()}, method: runtimeMethod},
		{name: "apps", run: runtimeBench{b}.measureApps, needs: []string{"wrk"}, method: appsMethod},
		{name: "messages", run: messagesBench{b}.messages, method: messagesMethod},
		{name: "credits", run: b.credits, method: creditsMethod},
		{name: "aging", run: b.aging, method: agingMethod},
		{name: "farm", run: b.farm, method: farmMethod},
		{name: "quick", run: b.quick, extra: true, method: "This build beside another, each with five copies of the notes."},
		{name: "webdav", run: driveBench{b}.measureWebDAV, extra: true, needs: []string{"apache2", rcloneProgram()}, method: webdavMethod},
		{name: "growth", run: b.growth, extra: true, method: growthMethod},
		{name: "overload", run: overloadBench{b}.overload, extra: true, method: "More requests than a node can answer, sent from another core."},
		{name: "overload-shared", run: overloadBench{b}.overloadShared, extra: true, method: "Overload, with node and clients on the same cores."},
		{name: "dribble", run: overloadBench{b}.dribble, extra: true, method: "One visitor beside 5,000 slow clients."},
	}
}

// choose returns the parts in a comma-separated list, or the usual ones if it is empty.
func choose(all []part, list string) (chosen []part, err error) {
	if list == "" {
		return slices.DeleteFunc(all, func(p part) bool { return p.extra }), nil
	}
	var names []string
	for _, p := range all {
		names = append(names, p.name)
	}
	for name := range strings.SplitSeq(list, ",") {
		at := slices.Index(names, name)
		if at < 0 {
			return nil, fmt.Errorf("there is no part %q; choose from %s", name, strings.Join(names, ", "))
		}
		chosen = append(chosen, all[at])
	}
	return chosen, nil
}

// checkNeeds names everything that the parts need and this machine lacks.
func checkNeeds(parts []part) (missing error) {
	for _, p := range parts {
		for _, need := range p.needs {
			_, err := exec.LookPath(need)
			if filepath.IsAbs(need) {
				_, err = os.Stat(need)
			}
			if err != nil {
				missing = errors.Join(missing, fmt.Errorf("part %s needs %s: run make bench-deps as root", p.name, need))
			}
		}
	}
	return missing
}
