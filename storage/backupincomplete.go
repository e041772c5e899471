package storage

import (
	"encoding/binary"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/storage/archive"
)

// This file tells the reader of a backup which files are incomplete. Damage in a chunk shows only after the description
// has been written, so empty entries follow the chunks. Release 0.8.0 reads them as parts of the database without keys.
// Their names are too short for a path, so they give an arrival, and the reader finds its path in the database.

const (
	unreadEntry     = databasePart + "unread."
	incompleteEntry = databasePart + "incomplete."
	// maxIncompleteNames bounds [Backup.IncompleteFiles].
	maxIncompleteNames = 10
)

// noteIncomplete counts the files in unread that the description has not counted, and names the newest incomplete
// files that are not unfetched. Both maps have arrivals.
func noteIncomplete(out *archive.Writer, unread map[uint64]bool, counted []MissingChunk, unfetched map[uint64]bool) error {
	named := map[uint64]bool{}
	for _, m := range counted {
		delete(unread, m.Arrival)
		if !unfetched[m.Arrival] {
			named[m.Arrival] = true
		}
	}
	maps.Copy(named, unread)
	arrivals := slices.Sorted(maps.Keys(named))
	slices.Reverse(arrivals)
	for _, arrival := range arrivals[:min(len(arrivals), maxIncompleteNames)] {
		if err := out.Add(incompleteEntry+strconv.FormatUint(arrival, 10), nil); err != nil {
			return err
		}
	}
	if len(unread) == 0 {
		return nil
	}
	return out.Add(unreadEntry+strconv.Itoa(len(unread)), nil)
}

// filePaths has the path of each revision of a file that the reader of a backup has met, by arrival.
type filePaths map[uint64]string

// take adds to about what the next entry of a backup says about incomplete files.
func (paths filePaths) take(about *Backup, entry string, content []byte) error {
	if count, found := strings.CutPrefix(entry, unreadEntry); found {
		unread, _ := strconv.Atoi(count)
		about.Incomplete += unread
	}
	if number, found := strings.CutPrefix(entry, incompleteEntry); found {
		arrival, _ := strconv.ParseUint(number, 10, 64)
		path, isKnown := paths[arrival] // not if it has arrived after the moment of the backup
		if isKnown && !slices.Contains(about.IncompleteFiles, path) {
			about.IncompleteFiles = append(about.IncompleteFiles, path)
		}
	}
	if !strings.HasPrefix(entry, databasePart) {
		return nil
	}
	return eachPair(content, func(key, _ []byte) error {
		if isFileContent(key) { // see pageKey
			paths[binary.BigEndian.Uint64(key[len(key)-8:])] = string(key[1 : len(key)-10])
		}
		return nil
	})
}
