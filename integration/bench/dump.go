//go:build linux

package main

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

const dumpMethod = "Peak anonymous memory of `erwik import` for generated dumps of MediaWiki."

// dump: a dump of ten times the size may take twice the memory.
func (b *bench) dump() error {
	small, err := b.importDump(550)
	if err != nil {
		return err
	}
	large, err := b.importDump(5500)
	if err != nil {
		return err
	}
	b.add(row{"memory for a dump of 5,500 pages", large, "MiB", "550 pages", small, atMost(2)})
	return nil
}

// importDump returns the peak memory of an import, in MiB.
func (b *bench) importDump(pages int) (float64, error) {
	name := fmt.Sprint("dump-", pages)
	file := filepath.Join(b.dir, name+".xml")
	if err := os.WriteFile(file, madeUpDump(pages), 0o644); err != nil {
		return 0, err
	}
	node, err := b.node(name)
	if err != nil {
		return 0, err
	}
	defer node.stop()
	cmd := exec.Command(b.erwik, "import", file, "--node", "http://"+node.address, "--data", filepath.Join(b.dir, name))
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stdout
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	done := make(chan error, 1)
	go func() { done <- cmd.Wait() }()
	importer := &process{cmd: cmd}
	var most int64
	for {
		select {
		case err := <-done:
			return float64(most) / (1 << 20), err
		case <-time.After(10 * time.Millisecond):
			most = max(most, importer.anonymous())
		}
	}
}

// madeUpDump has pages of about 5 KB, most of which is code.
func madeUpDump(pages int) []byte {
	rng := rand.New(rand.NewPCG(8, 8))
	var b bytes.Buffer
	b.WriteString("<mediawiki>\n")
	for i := range pages {
		fmt.Fprintf(&b, "<page><title>Page %d</title><revision><id>%[1]d</id><timestamp>2020-01-01T00:00:00Z</timestamp>", i)
		fmt.Fprintf(&b, "<text>== About ==\n%s [[Page %d]]\n", prose(rng, 1000), rng.IntN(pages))
		fmt.Fprintf(&b, "&lt;pre>%s&lt;/pre>\n[[Category:Pages]]</text></revision></page>\n", prose(rng, 4000))
	}
	b.WriteString("</mediawiki>\n")
	return b.Bytes()
}
