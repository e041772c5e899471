//go:build linux

package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage/format"
)

const mergeMethod = "A page of sections, each with a paragraph, tasks and a table. In every fifth section, one editor moves a task and " +
	"changes a row, and another ticks that task and changes the same row. The node's CPU time for `POST merge`, whose result is checked."

// mergeBench measures how the cost of a merge grows with its page.
type mergeBench struct{ *bench }

func (b mergeBench) measure() error {
	node, err := b.node("merge")
	if err != nil {
		return err
	}
	defer node.stop()
	small, err := b.cpuOfMerge(node, 100_000, 200)
	if err != nil {
		return err
	}
	large, err := b.cpuOfMerge(node, 1_000_000, 20)
	if err != nil {
		return err
	}
	b.add(row{"CPU for a merge of 1 MB", ms(large), "ms", "100 KB", ms(small), atMost(15)})
	return nil
}

func (b mergeBench) cpuOfMerge(node *process, size, times int) (time.Duration, error) {
	o := b.operatorOf(node, "merge")
	name := fmt.Sprint("Page", size)
	sections := size * 100 / len(sectionedPage(100, false, false))
	var base format.Hash
	for _, isEdited := range []bool{false, true} {
		body, _ := json.Marshal(api.SaveRequest{Text: new(sectionedPage(sections, isEdited, false)), Base: []string{"current"}})
		var saved api.Saved
		if err := json.Unmarshal(o.send("PUT", "pages/"+name, string(body)), &saved); err != nil || o.err != nil {
			return 0, cmp.Or(o.err, err)
		}
		base = cmp.Or(base, saved.Commit)
	}
	request, _ := json.Marshal(api.MergeRequest{Path: name, Text: sectionedPage(sections, false, true), Base: []string{base.String()}})
	if err := node.finish(); err != nil {
		return 0, err
	}
	cpu, err := node.cpuUntilIdle(func() error {
		var response []byte
		for range times {
			response = o.send("POST", "merge", string(request))
		}
		var merged api.Merged
		if err := json.Unmarshal(response, &merged); err != nil || merged.Text != sectionedPage(sections, true, true) {
			return fmt.Errorf("the merge of %d bytes is wrong: %.300s", size, response)
		}
		return o.err
	})
	return cpu / time.Duration(times), err
}

// sectionedPage returns the page with the edits of the first editor, the second, both or none.
func sectionedPage(sections int, byFirst, bySecond bool) string {
	random := rand.New(rand.NewPCG(1, 1))
	var text strings.Builder
	for i := range sections {
		box, day, fee := " ", "Monday", "open"
		if bySecond && i%5 == 0 {
			box, fee = "x", "paid"
		}
		above, below := fmt.Sprintf("- [%s] check pump %d\n", box, i), fmt.Sprintf("- [ ] paint fence %d\n- [ ] order rope\n", i)
		if byFirst && i%5 == 0 {
			above, below, day = below, above, "Tuesday"
		}
		fmt.Fprintf(&text, "## Part %d\n\n%s\n\n%s%s\n", i, prose(random, 300), above, below)
		fmt.Fprintf(&text, "| Who | Day | Fee |\n|---|---|---|\n| Ann | %s | %s |\n| Bob | Friday | open |\n\n", day, fee)
	}
	return text.String()
}
