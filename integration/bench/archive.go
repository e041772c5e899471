//go:build linux

package main

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"
)

const (
	archiveDocuments = 100
	archiveWords     = 16_000
	archiveMethod    = "A node gets 100 or 1,000 generated text files of 16,000 words, about 30 printed pages, while it does not search " +
		"documents. It is restarted with that search. Time runs until all are found. Memory is the node's anonymous memory, " +
		"without the child process, which holds one document at a time."
)

// archiveBench measures how the index of documents grows with their number.
type archiveBench struct{ *bench }

// archiveCost is what one archive has cost.
type archiveCost struct {
	indexing, query time.Duration
	memory          float64 // MiB
}

func (b archiveBench) measure() error {
	small, err := b.index(archiveDocuments)
	if err != nil {
		return err
	}
	large, err := b.index(10 * archiveDocuments)
	if err != nil {
		return err
	}
	b.add(row{"time to index 1,000 documents", ms(large.indexing), "ms", "100 documents", ms(small.indexing), atMost(12)})
	b.add(row{"peak memory to index 1,000 documents", large.memory, "MiB", "100 documents", small.memory, atMost(1.5)})
	b.add(row{work: "20 hits for a word that all 1,000 have", figure: ms(large.query), unit: "ms"})
	return nil
}

func (b archiveBench) index(count int) (cost archiveCost, _ error) {
	name := fmt.Sprint("archive", count)
	if err := b.upload(name, count); err != nil {
		return cost, err
	}
	node, err := b.node(name)
	if err != nil {
		return cost, err
	}
	defer node.stop()
	search := "http://" + node.address + "/-/api/v1/search?only=files&limit=20&q="
	began, peak := time.Now(), node.watchMemory()
	err = awaitAllRead(search)
	cost.indexing = time.Since(began)
	node.rest()
	cost.memory = float64(peak()) / (1 << 20)
	if err != nil {
		return cost, err
	}
	var times []time.Duration
	for range 9 {
		began = time.Now()
		found, err := fetch(search+archiveWord(0), "")
		if err != nil {
			return cost, err
		}
		times = append(times, time.Since(began))
		if !strings.Contains(found, fmt.Sprintf(`"total":%d,`, count)) {
			return cost, fmt.Errorf("a search does not find all %d documents", count)
		}
	}
	cost.query = median(times)
	return cost, nil
}

// awaitAllRead repeats an empty search until no document is unread.
func awaitAllRead(search string) error {
	for poll, late := time.Tick(50*time.Millisecond), time.Now().Add(10*time.Minute); time.Now().Before(late); <-poll {
		found, err := fetch(search, "")
		if err != nil || strings.Contains(found, `"unread":0`) {
			return err
		}
	}
	return errors.New("the index of documents is not complete")
}

// upload gives the node with name its documents. Their words are as unevenly frequent as those of a language.
func (b archiveBench) upload(name string, count int) error {
	node, err := b.node(name, "--search-documents=false")
	if err != nil {
		return err
	}
	defer node.stop()
	ranks := rand.NewZipf(rand.New(rand.NewPCG(1, 1)), 1.2, 2, 100_000)
	for i := range count {
		var text bytes.Buffer
		for range archiveWords {
			text.WriteString(archiveWord(ranks.Uint64()) + " ")
		}
		if err := uploadFile(fmt.Sprintf("http://%s/-/files/Archive/%d.txt", node.address, i), text.Bytes()); err != nil {
			return err
		}
	}
	node.rest()
	return nil
}

func archiveWord(rank uint64) string { return strconv.FormatUint(rank*7919+1_000_000, 36) }
