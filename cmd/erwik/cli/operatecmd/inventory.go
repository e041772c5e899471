package operatecmd

import (
	"fmt"
	"strings"

	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

// This file says what a backup holds and lacks, for backup and restore.

// contents returns the numbers of pages and files in the backup b, as in "12 pages and 3 files".
func contents(b storage.Backup) string {
	text := words.Count(b.Pages, "page")
	if b.Files > 0 {
		text += " and " + words.Count(b.Files, "file")
	}
	return text
}

// endOfSummary returns the lines that follow the counts of pages and files. Those counts include files whose content is
// missing, and a log of standard output lacks the warnings. So the summary itself says if the backup is incomplete.
func endOfSummary(b storage.Backup) string {
	text := furtherContents(b)
	switch {
	case b.Incomplete > b.Unfetched:
		text += "the backup is incomplete\n"
	case b.Unfetched > 0:
		text += "the backup has all that this node holds, but not the whole wiki; also back up a node that has all files\n"
	}
	return text
}

// furtherContents returns a line that counts what the backup b holds besides pages and files, such as users and
// volumes. It returns "" if there is nothing else, or if b is from a release that kept no inventory.
func furtherContents(b storage.Backup) string {
	if b.Inventory == nil || len(b.Inventory.Holds) == 0 {
		return ""
	}
	var items []string
	for _, item := range b.Inventory.Holds {
		items = append(items, words.Count(item.Count, item.Kind))
	}
	return "with " + strings.Join(items, ", ") + "\n"
}

// nodeOf returns the name of the node that the backup b was made of. If b has only the placeholder "node-ID", it
// returns the short ID.
func nodeOf(b storage.Backup) string {
	if b.Name == "node-"+b.Node.Short() {
		return b.Node.Short()
	}
	return b.Name
}

// lacks returns a sentence for each kind of data that is missing from the backup b, with the reason. Incomplete files
// are counted last, without the items that an earlier sentence has named.
func lacks(b storage.Backup) (sentences []string) {
	files := b.Incomplete - b.Unfetched
	if b.Inventory != nil {
		for _, item := range b.Inventory.Lacks {
			if !item.Expected {
				files -= item.Count
			}
			sentences = append(sentences, fmt.Sprintf("the backup lacks %s (%s): %s", words.Count(item.Count, item.Kind), namesOf(item), item.Why))
		}
	}
	if b.Unfetched > 0 {
		sentences = append(sentences, "the backup lacks "+words.Count(b.Unfetched, "file revision")+" that --file-space keeps off this node")
	}
	if files > 0 {
		sentences = append(sentences, words.Count(files, "file")+
			" incomplete in the backup, because their content is missing at this node, or damaged"+someOf(b.IncompleteFiles, files))
	}
	return sentences
}

// namesOf lists the names of an item. Unless their list is full, they cover all of it, as a subject does its messages.
func namesOf(item storage.BackupItem) string {
	if len(item.Names) < storage.MaxItemNames {
		return words.List(item.Names)
	}
	return words.ListOf(item.Names, item.Count)
}

// someOf ends a sentence about total files with the names that are known. A backup of release 0.8.0 has none.
func someOf(names []string, total int) string {
	switch {
	case len(names) == 0:
		return ""
	case len(names) < total: // there are more, or they are revisions of the same files
		return "; among them: " + words.List(names)
	}
	return ": " + words.List(names)
}
