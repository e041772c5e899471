package operatecmd

import (
	"fmt"
	"strings"

	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

// This file says what a backup holds and lacks, for backup and restore.

// contents names the pages and files of a backup.
func contents(b storage.Backup) string {
	text := words.Count(b.Pages, "page")
	if b.Files > 0 {
		text += " and " + words.Count(b.Files, "file")
	}
	return text
}

// furtherContents returns a line about all else that a backup holds, or "".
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

// nodeOf names the node of a backup, by its ID if the backup does not know its name.
func nodeOf(b storage.Backup) string {
	if b.Name == "node-"+b.Node.Short() {
		return b.Node.Short()
	}
	return b.Name
}

// lacks returns a sentence for each thing that a backup lacks.
func lacks(b storage.Backup) (sentences []string) {
	files := b.Incomplete
	if b.Inventory != nil {
		for _, item := range b.Inventory.Lacks {
			if !item.Expected {
				files -= item.Count
			}
			names := words.ListOf(item.Names, item.Count)
			sentences = append(sentences, fmt.Sprintf("the backup lacks %s (%s): %s", words.Count(item.Count, item.Kind), names, item.Why))
		}
	}
	if files > 0 {
		sentences = append(sentences, words.Count(files, "file")+
			" incomplete in the backup, because this node has not received all of their content yet, or it is damaged")
	}
	return sentences
}
