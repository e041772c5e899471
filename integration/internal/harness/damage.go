package harness

import (
	"encoding/hex"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// PutPageToLose saves the pages Zoo and Zulu. Zulu fills most of a small database, and shares no block with another page.
func (n *Node) PutPageToLose() {
	n.MustPut("Zoo", hex.EncodeToString(RandomBytes(40_000))) // it ends the block before the next page
	n.MustPut("Zulu", hex.EncodeToString(RandomBytes(200_000)))
}

// LosePage damages the page Zulu of PutPageToLose, and waits until the node knows of the gap before its later saves.
func (n *Node) LosePage() {
	n.Stop()
	n.Start().AwaitReady().Stop() // a start moves the write-ahead log into a table
	tables, err := filepath.Glob(filepath.Join(n.Dir, "pebble", "*.sst"))
	NoError(n.T, err)
	for _, table := range tables {
		if content := ContentOf(n.T, table); len(content) > 100_000 {
			content[len(content)/2] ^= 1
			NoError(n.T, os.WriteFile(table, content, 0o600))
		}
	}
	n.Start().Exchange("", "GET", "/Zulu.md", "")
	n.AwaitFinding("note +saves: shown here, but kept from git and other nodes")
}

// MixCopies makes the folder to as a file copy of a running node can turn out: it has the entries of the data
// directory early, but the named ones come from late.
func MixCopies(to, early, late string, names ...string) error {
	if err := CopyData(to, early); err != nil {
		return err
	}
	for _, name := range names {
		if err := os.RemoveAll(filepath.Join(to, name)); err != nil {
			return err
		}
		if err := CopyData(filepath.Join(to, name), filepath.Join(late, name)); err != nil {
			return err
		}
	}
	return nil
}

// CopyData copies a file or folder to a new path. It keeps the permissions, which a node checks on its keys.
func CopyData(to, from string) error {
	if out, err := exec.Command("cp", "-a", from, to).CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	return nil
}
