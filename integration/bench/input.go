//go:build linux

package main

import (
	"bufio"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// writer generates Markdown whose word frequencies follow Zipf's law, like those of real text.
type writer struct {
	rng        *rand.Rand
	rank       *rand.Zipf
	vocabulary []string
}

func newWriter() *writer {
	w := &writer{rng: rand.New(rand.NewPCG(8, 8))}
	w.vocabulary = slices.Concat(words, strings.Fields(strings.Join(keywordQueries(), " ")), strings.Fields(queries))
	for len(w.vocabulary) < 10_000 {
		var word []byte
		for range 2 + w.rng.IntN(3) {
			word = append(word, "bcdfghklmnprstvw"[w.rng.IntN(16)], "aeiou"[w.rng.IntN(5)])
		}
		w.vocabulary = append(w.vocabulary, string(word))
	}
	w.rank = rand.NewZipf(w.rng, 1.2, 3, uint64(len(w.vocabulary)-1))
	return w
}

func (w *writer) words(count int) string {
	chosen := make([]string, count)
	for i := range chosen {
		chosen[i] = w.vocabulary[w.rank.Uint64()]
	}
	return strings.Join(chosen, " ")
}

// page returns at least size bytes, with headings and with links to pages that pageName names.
func (w *writer) page(size, pages int) string {
	var b strings.Builder
	if w.rng.IntN(10) == 0 { // so that phrases are found
		b.WriteString(strings.Join(keywordQueries(), " ") + "\n\n")
	}
	for size += b.Len(); b.Len() < size; {
		fmt.Fprintf(&b, "## %s\n\n%s [[%s]].\n\n%s.\n\n", w.words(3), w.words(40), pageName(w.rng.IntN(pages)), w.words(40))
	}
	return b.String()
}

func pageName(i int) string { return fmt.Sprintf("f%d/page-%d", i/50, i) }

// writePages fills a folder with pages of 4 KB on average.
func writePages(dir string, pages int) error {
	w := newWriter()
	for i := range pages {
		if err := writeFile(filepath.Join(dir, pageName(i)+".md"), w.page(1+int(3700*w.rng.ExpFloat64()), pages)); err != nil {
			return err
		}
	}
	return nil
}

func writeFile(path, text string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, []byte(text), 0o644)
}

// writeNotes fills a folder with copies of the notes, which have 226 pages.
func (b *bench) writeNotes(dir string, copies int) (err error) {
	for i := 0; i < copies && err == nil; i++ {
		if to := filepath.Join(dir, fmt.Sprint("copy-", i)); b.corpus == "" {
			err = writePages(to, 226)
		} else {
			err = os.CopyFS(to, os.DirFS(filepath.Join(b.corpus, "notes")))
		}
	}
	return err
}

// writeLongHistory writes a stream for git fast-import. Each commit creates, or adds a sentence to, two pages.
func writeLongHistory(to io.Writer, pages, revisions int) error {
	out, w, texts := bufio.NewWriter(to), newWriter(), make([]string, pages)
	for i := range revisions / 2 {
		fmt.Fprintf(out, "commit refs/heads/main\ncommitter A%[1]d <a%[1]d@example.org> %[2]d +0000\ndata 14\nsummary %06[3]d\n",
			i%300, 1400000000+i*600, i)
		for half := range 2 {
			n := half*pages/2 + w.rng.IntN(pages/2)
			if texts[n] == "" {
				texts[n] = w.page(2000+w.rng.IntN(8000), pages)
			} else {
				at := w.rng.IntN(len(texts[n]))
				at += strings.IndexByte(texts[n][at:], '\n')
				texts[n] = texts[n][:at] + " " + w.words(12) + texts[n][at:]
			}
			fmt.Fprintf(out, "M 100644 inline %s.md\ndata %d\n%s\n", pageName(n), len(texts[n]), texts[n])
		}
	}
	return out.Flush()
}

// nodeWith starts a node, imports a folder, and waits until the node is idle.
func (b *bench) nodeWith(name, folder string) (*process, error) {
	p, err := b.node(name)
	if err != nil {
		return nil, err
	}
	if err := b.importInto(p, name, folder); err != nil {
		p.stop()
		return nil, err
	}
	p.rest()
	return p, nil
}

func (b *bench) importInto(p *process, name, source string) error {
	return run(b.erwik, "import", source, "--node", "http://"+p.address, "--data", filepath.Join(b.dir, name))
}
