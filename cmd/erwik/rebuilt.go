package main

import (
	"os"
	"path/filepath"

	"github.com/erwik/erwik/storage/datadir"
)

// rebuiltFindings reports the folders of the data directory that were damaged and set aside.
func rebuiltFindings(data string) (all []finding) {
	for _, name := range []string{"git", "quorum", "search"} {
		kept := datadir.Aside(filepath.Join(data, name))
		if _, err := os.Stat(kept); err == nil {
			all = append(all, finding{levelNote, "disk", name + "/ was damaged and has been replaced; no page was affected", "check the disk, then delete " + kept})
		}
	}
	return all
}
