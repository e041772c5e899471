package main

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

const notesMethod = "Ten and a hundred copies of the notes: 2,260 and 22,600 pages. Memory is `RssAnon`, a few seconds after " +
	"indexing has ended. One client asks for 20 results with snippets. Keyword queries are common and rare words, pairs " +
	"and phrases; the others are the 30 of the ranking test. SQLite answers over a pipe, with Porter stems and BM25, " +
	"but without prefixes or a total."

// notesTargets are those of one size of wiki.
type notesTargets struct{ disk, afterImport, afterRestart target }

func (b *bench) notes() error {
	small, err := b.notesTimes(10, notesTargets{disk: atMost(40), afterRestart: atMost(50)})
	if err != nil {
		return err
	}
	large, err := b.notesTimes(100, notesTargets{afterImport: atMost(180), afterRestart: atMost(120)})
	if err != nil {
		return err
	}
	b.add(row{"notes × 100: `/-/recent` after the import, median", ms(large), "ms", "notes × 10", ms(small), atMost(1.5)})
	return nil
}

// notesTimes adds all rows that one import gives, and returns the time of /-/recent.
func (b *bench) notesTimes(copies int, want notesTargets) (recent time.Duration, err error) {
	name, label := fmt.Sprint("notes-", copies), fmt.Sprintf("notes × %d: ", copies)
	folder, data := filepath.Join(b.dir, name+"-input"), filepath.Join(b.dir, name)
	if err := b.writeNotes(folder, copies); err != nil {
		return 0, err
	}
	node, err := b.nodeWith(name, folder)
	if err != nil {
		return 0, err
	}
	defer node.stop()
	b.add(row{work: label + "idle memory after the import", figure: node.idleMemory(), unit: "MiB", target: want.afterImport})
	imported, diskErr := megabytesIn(data)
	listed, err := load(node.address, 1, b.length, get("/-/recent"))
	if err = errors.Join(err, diskErr, b.searchTimes(node, folder, label)); err != nil {
		return 0, err
	}
	node.stop()
	if node, err = b.node(name); err != nil {
		return 0, err
	}
	defer node.stop()
	b.add(row{work: label + "idle memory after a restart", figure: node.idleMemory(), unit: "MiB", target: want.afterRestart})
	restarted, err := megabytesIn(data)
	if err != nil {
		return 0, err
	}
	b.add(row{work: label + "disk after a restart", figure: restarted, unit: "MB"})
	b.add(row{work: label + "additional disk before that restart", figure: imported - restarted, unit: "MB", target: want.disk})
	return listed.p50, nil
}

// idleMemory returns the anonymous memory in MiB, once the process has been idle for five seconds.
func (p *process) idleMemory() float64 {
	p.rest()
	time.Sleep(4 * time.Second)
	return float64(p.anonymous()) / (1 << 20)
}

// megabytesIn returns the space that is allocated to the files in a folder.
func megabytesIn(dir string) (total float64, err error) {
	err = filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil {
			total += float64(info.Sys().(*syscall.Stat_t).Blocks) * 512 / 1e6
		}
		if errors.Is(err, fs.ErrNotExist) { // the node is running
			return nil
		}
		return err
	})
	return total, err
}

// keywordQueries are valid in erwik and in FTS5.
func keywordQueries() []string {
	return []string{
		"the", "page", "lua", "space", "query", "file", "template", "command", "server", "sync", "docker", "vim", "link", "index",
		"space lua", "page template", "install docker", "keyboard shortcut", `"space lua"`, `"command palette"`,
	}
}

func (b *bench) searchTimes(node *process, folder, label string) error {
	var labelled []string
	for line := range strings.Lines(queries) {
		query, _, _ := strings.Cut(line, "\t")
		labelled = append(labelled, query)
	}
	keywords, err1 := timeQueries(keywordQueries(), node.search)
	questions, err2 := timeQueries(labelled, node.search)
	sqlite, err3 := timeSQLite(folder, keywordQueries())
	if err := errors.Join(err1, err2, err3); err != nil {
		return err
	}
	b.bar(label+"keyword search, median", ms(keywords.p50), 10, "ms", false)
	b.bar(label+"keyword search, 99th percentile", ms(keywords.p99), 50, "ms", false)
	b.add(row{label + "keyword searches", keywords.rate, "/s", "SQLite FTS5", sqlite.rate, target{}})
	b.bar(label+"other queries, median", ms(questions.p50), 10, "ms", false)
	b.bar(label+"other queries, 99th percentile", ms(questions.p99), 50, "ms", false)
	return nil
}

func (p *process) search(query string) error {
	_, err := fetch("http://"+p.address+"/-/api/v1/search?limit=20&q="+url.QueryEscape(query), `"snippet"`)
	return err
}

// timeQueries asks each query six times, after one pass that warms caches.
func timeQueries(queries []string, ask func(string) error) (result, error) {
	var times []time.Duration
	var total time.Duration
	for i, query := range slices.Repeat(queries, 7) {
		begin := time.Now()
		if err := ask(query); err != nil {
			return result{}, err
		}
		if took := time.Since(begin); i >= len(queries) {
			times, total = append(times, took), total+took
		}
	}
	slices.Sort(times)
	return result{float64(len(times)) / total.Seconds(), times[len(times)/2], times[len(times)*99/100]}, nil
}
