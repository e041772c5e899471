//go:build linux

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
	"but without prefixes or a total. All times are set against its mean time for a keyword query. Each query is asked " +
	"six times after one pass that warms caches, except in the row after the restart. Rows with a guard are medians " +
	"of such rounds, beside a node of the last release that has imported the same pages."

// notesTargets are those of one size of wiki.
type notesTargets struct {
	disk, index, afterImport, afterRestart target
	median, slowest                        target // of searches, relative to SQLite's mean
	hasGuards                              bool   // all rows of searches but the slowest keyword have guards in place of those two
}

func (b *bench) notes() error {
	// The ratios of searches are 10 and 50 ms on a machine on which SQLite takes 7.6 and 34 ms.
	small, err := b.notesTimes(10, notesTargets{
		disk: atMost(40), afterRestart: atMost(50), median: atMost(1.3), slowest: atMost(6.5),
	})
	if err != nil {
		return err
	}
	want := notesTargets{afterImport: atMost(180), afterRestart: atMost(100), median: atMost(0.29), slowest: atMost(1.45), hasGuards: true}
	if b.corpus != "" { // generated pages are longer
		want.index = atMost(70)
	}
	large, err := b.notesTimes(100, want)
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
	var old *process
	if want.hasGuards {
		if old, err = b.releasedNodeWith(name+"-released", folder); err != nil {
			return 0, err
		}
		defer old.stop()
	}
	node, err := b.nodeWith(name, folder)
	if err != nil {
		return 0, err
	}
	defer node.stop()
	b.add(row{work: label + "idle memory after the import", figure: node.idleMemory(), unit: "MiB", target: want.afterImport})
	imported, diskErr := megabytesIn(data)
	listed, err := b.timeRecent(node)
	if err = errors.Join(err, diskErr, b.searchTimes(node, old, folder, label, want)); err != nil {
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
	index, err := megabytesIn(filepath.Join(data, "search"))
	if err != nil {
		return 0, err
	}
	b.add(row{work: label + "search index after that restart", figure: index, unit: "MB", target: want.index})
	first, err := timePasses(labelledQueries(), 1, node.search)
	if err != nil {
		return 0, err
	}
	b.add(row{work: label + "other queries, each asked once after the restart, median", figure: ms(first.p50), unit: "ms"})
	return listed.p50, nil
}

// timeRecent returns the median round of requests for /-/recent.
func (b *bench) timeRecent(node *process) (result, error) {
	list := &side[result]{name: "erwik", measure: func() (result, error) { return load(node.address, 1, b.length, get("/-/recent")) }}
	if err := repeat(maxLongRounds, inTurns(list)); err != nil {
		return result{}, err
	}
	return medianResult(list.results), nil
}

// idleMemory returns the anonymous memory in MiB, once the process has been idle for five seconds.
func (p *process) idleMemory() float64 {
	p.rest()
	least := p.anonymous()
	for range 16 { // a late merge of the search index postpones the release of memory
		time.Sleep(500 * time.Millisecond)
		least = min(least, p.anonymous())
	}
	return float64(least) / (1 << 20)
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

// labelledQueries are those of the ranking test.
func labelledQueries() (all []string) {
	for line := range strings.Lines(queries) {
		query, _, _ := strings.Cut(line, "\t")
		all = append(all, query)
	}
	return all
}

// searchTimes adds the rows of searches. Only guards need old, the node of the last release.
func (b *bench) searchTimes(node, old *process, folder, label string, want notesTargets) error {
	var sqlite result
	beside := func(work string, took time.Duration, t target) row {
		return row{label + work, ms(took), "ms", "SQLite FTS5, mean", 1000 / sqlite.rate, t}
	}
	rows, err := medianRows(func() ([]row, error) {
		keywords, err := timeQueries(keywordQueries(), node.search)
		if err != nil {
			return nil, err
		}
		if sqlite, err = timeSQLite(folder, keywordQueries()); err != nil {
			return nil, err
		}
		usual := beside("keyword search, median", keywords.p50, want.median)
		if want.hasGuards {
			ours, released, err := b.guardedQueries(node, old, keywordQueries())
			if err != nil {
				return nil, err
			}
			usual = beside("keyword search, median", ours.p50, costGuard(ms(released.p50)).inPlaceOf("a ratio ≤ 0.29"))
		}
		return []row{
			usual,
			beside("keyword search, 99th percentile", keywords.p99, want.slowest),
			{label + "keyword searches", keywords.rate, "/s", "SQLite FTS5", sqlite.rate, target{}},
		}, nil
	})
	if err != nil {
		return err
	}
	for _, r := range rows {
		b.add(r)
	}
	var others, released result
	if want.hasGuards {
		others, released, err = b.guardedQueries(node, old, labelledQueries())
		want.median = costGuard(ms(released.p50)).inPlaceOf("a ratio ≤ 0.29")
		want.slowest = costGuard(ms(released.p99)).inPlaceOf("a ratio ≤ 1.45")
	} else {
		others, err = timeQueries(labelledQueries(), node.search)
	}
	if err != nil {
		return err
	}
	b.add(beside("other queries, median", others.p50, want.median))
	b.add(beside("other queries, 99th percentile", others.p99, want.slowest))
	return nil
}

func (b *bench) guardedQueries(node, old *process, queries []string) (ours, released result, err error) {
	now := &side[result]{name: "erwik", measure: func() (result, error) { return timeQueries(queries, node.search) }}
	before := &side[result]{name: lastRelease, measure: func() (result, error) { return timeQueries(queries, old.search) }}
	err = repeatUntilClear(2*b.rounds, inTurns(now, before), func() bool {
		ours, released = medianResult(now.results), medianResult(before.results)
		return costGuard(ms(released.p50)).isClear(ms(ours.p50)) && costGuard(ms(released.p99)).isClear(ms(ours.p99))
	})
	return ours, released, err
}

func (p *process) search(query string) error {
	_, err := fetch("http://"+p.address+"/-/api/v1/search?limit=20&q="+url.QueryEscape(query), `"snippet"`)
	return err
}

// timeQueries asks each query six times, after one pass that warms caches.
func timeQueries(queries []string, ask func(string) error) (result, error) {
	if _, err := timePasses(queries, 1, ask); err != nil {
		return result{}, err
	}
	return timePasses(queries, 6, ask)
}

func timePasses(queries []string, passes int, ask func(string) error) (result, error) {
	var times []time.Duration
	var total time.Duration
	for _, query := range slices.Repeat(queries, passes) {
		begin := time.Now()
		if err := ask(query); err != nil {
			return result{}, err
		}
		took := time.Since(begin)
		times, total = append(times, took), total+took
	}
	slices.Sort(times)
	return result{float64(len(times)) / total.Seconds(), times[len(times)/2], times[len(times)*99/100]}, nil
}
