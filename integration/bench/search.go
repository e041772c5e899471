//go:build linux

package main

import (
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// queries has a query and the page that it should find on each line. They are model-labelled, and were
// written before the ranking was tuned.
//
//go:embed testdata/queries.tsv
var queries string

// search counts the queries on the corpus of notes whose wanted page is among the first five results.
func (b *bench) search() error {
	corpus := os.Getenv("ERWIK_CORPUS")
	if corpus == "" {
		fmt.Println("search quality is not measured: ERWIK_CORPUS must name a folder with notes/")
		return nil
	}
	n, err := b.node("search")
	if err != nil {
		return err
	}
	defer n.stop()
	if err := errors.Join(
		run(b.erwik, "import", filepath.Join(corpus, "notes"), "--node", "http://"+n.address),
		run(b.erwik, "page", "put", "Zzlast", os.DevNull, "--allow-empty", "--node", "http://"+n.address),
	); err != nil {
		return err
	}
	for poll, late := time.Tick(50*time.Millisecond), time.Now().Add(time.Minute); ; <-poll { // the index follows the saves in order
		if indexed, err := n.finds("Zzlast", "Zzlast"); indexed {
			break
		} else if time.Now().After(late) {
			return errors.Join(errors.New("the index is not complete"), err)
		}
	}
	hits := 0.0
	for line := range strings.Lines(queries) {
		query, wanted, _ := strings.Cut(strings.TrimSpace(line), "\t")
		found, err := n.finds(query, wanted)
		if err != nil {
			return err
		}
		if found {
			hits++
		} else {
			fmt.Printf("%q misses %s\n", query, wanted)
		}
	}
	b.bar("search: of 30 model-labelled queries, those with the wanted page in the top five", hits, 27, "", true)
	return nil
}

func (p *process) finds(query, wanted string) (bool, error) {
	response, err := http.Get("http://" + p.address + "/-/api/v1/search?limit=5&q=" + url.QueryEscape(query))
	if err != nil {
		return false, err
	}
	defer response.Body.Close()
	type result struct{ Path string }
	var found struct{ Items []result }
	err = json.NewDecoder(response.Body).Decode(&found)
	return slices.Contains(found.Items, result{wanted}), err
}
