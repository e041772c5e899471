package retain

import (
	"errors"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/erwik/erwik/services/broker/journal"
	"github.com/erwik/erwik/storage/format"
)

// Journal describes the files of an origin or a copy.
type Journal struct {
	ID      string
	Node    format.NodeID // that has received the messages; zero if the description is damaged
	Pattern string        // empty if its description is damaged
	// The files are relative to the store's folder, with slashes. They lack the mark that lets a node continue
	// the journal, because a restored one would use sequence numbers twice.
	journal.Census
}

// Journals reads the folder of a store, which may be open, and changes nothing.
func Journals(dir string) (all []Journal, err error) {
	ids, err := listIDs(dir)
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		census, err := journal.Count(filepath.Join(dir, id))
		if errors.Is(err, os.ErrNotExist) || err == nil && len(census.Files) == 0 {
			continue
		}
		if err != nil {
			return nil, err
		}
		census.Files = append(census.Files, originFile, spareFile)
		entries, _ := os.ReadDir(filepath.Join(dir, id)) // Count has just read it
		for _, entry := range entries {
			number, accepted := strings.CutPrefix(entry.Name(), acceptedPrefix)
			if _, err := strconv.ParseUint(number, 10, 64); accepted && err == nil {
				census.Files = append(census.Files, entry.Name())
			}
		}
		for i, name := range census.Files {
			census.Files[i] = path.Join(id, name)
		}
		o, _, _ := readOrigin(filepath.Join(dir, id))
		all = append(all, Journal{ID: id, Node: o.Node, Pattern: o.Pattern, Census: census})
	}
	return all, nil
}

// Patterns returns those of the journals in the folder of a store, without reading their messages.
func Patterns(dir string) (patterns []string, err error) {
	ids, err := listIDs(dir)
	for _, id := range ids {
		if o, _, err := readOrigin(filepath.Join(dir, id)); err == nil {
			patterns = append(patterns, o.Pattern)
		}
	}
	return patterns, err
}

func listIDs(dir string) (ids []string, err error) {
	folders, err := os.ReadDir(dir)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	for _, folder := range folders {
		if validID(folder.Name()) {
			ids = append(ids, folder.Name())
		}
	}
	return ids, err
}
