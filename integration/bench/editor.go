//go:build linux

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strconv"
)

const editorMethod = "The visual editor in Chromium: all work of the main thread for one key, with layout and painting, " +
	"while a sentence is typed in the middle of a page. The mixed pages repeat headings, lists, a table, code and formulas."

// keyTimes are in milliseconds.
type keyTimes struct {
	Short, Long, ShortList, LongList float64
}

func (b *bench) editor() error {
	node, err := b.node("editor")
	if err != nil {
		return err
	}
	defer node.stop()
	script := exec.Command("node", "wiki/web/visual/test/speed.mjs", "http://"+node.address, strconv.Itoa(b.rounds))
	script.Stderr = os.Stderr
	out, err := script.Output()
	if err != nil {
		return fmt.Errorf("type in the browser: %w", err)
	}
	var times keyTimes
	if err := json.Unmarshal(out, &times); err != nil {
		return fmt.Errorf("read the times %q: %w", out, err)
	}
	b.add(row{"a key in a mixed page of 200 KB", times.Long, "ms", "5 KB", times.Short, atMost(2)})
	b.add(row{"a key in one list of 200 KB", times.LongList, "ms", "5 KB", times.ShortList, atMost(2)})
	return nil
}
