package catalog

import (
	"iter"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/lib/clip"
	"github.com/erwik/erwik/wiki/markdown"
)

// This file finds the pages whose open tasks may mention a name.
//
// Where a name ends depends on who has an account, because some scripts put no space behind it. So the index holds
// the word behind each "@", and is asked for its beginning. It needs no change when users come or go.

// docs/reference/limits.md lists these limits.
const (
	maxTasks    = 1000 // of one page
	maxTaskText = 500  // bytes that are shown of a task
	maxMentions = 50   // mentions in one task
)

// maxMentionKey is how many bytes of a word are compared.
const maxMentionKey = 24

// assignedTasks returns the open tasks that may mention somebody.
func assignedTasks(all []markdown.Task) (kept []markdown.Task) {
	for _, task := range all {
		if task.Done || !strings.Contains(task.Prose, "@") || len(kept) == maxTasks {
			continue
		}
		if len(task.Text) > maxTaskText {
			task.Text = clip.To(task.Text, maxTaskText) + "…"
		}
		kept = append(kept, task)
	}
	return kept
}

type mention struct{ key, page string }

// taskIndex allows concurrent calls only of [taskIndex.Pages].
type taskIndex struct{ postings *sortedSet[mention] }

// newTaskIndex returns an empty index.
func newTaskIndex() taskIndex {
	return taskIndex{newSortedSet(func(a, b mention) bool { return a.key < b.key || a.key == b.key && a.page < b.page })}
}

// Add enters all tasks of a page.
func (x taskIndex) Add(page string, tasks []markdown.Task) {
	for key := range mentionKeys(tasks) {
		x.postings.ReplaceOrInsert(mention{key, page})
	}
}

// Remove is the reverse of Add.
func (x taskIndex) Remove(page string, tasks []markdown.Task) {
	for key := range mentionKeys(tasks) {
		x.postings.Delete(mention{key, page})
	}
}

// Pages returns, in order, the pages with a mention that begins like one of the names.
func (x taskIndex) Pages(names []string) []string {
	found := map[string]bool{}
	for _, name := range names {
		prefix := mentionKey(name)
		x.postings.AscendGreaterOrEqual(mention{key: prefix}, func(p mention) bool {
			if !strings.HasPrefix(p.key, prefix) {
				return false
			}
			found[p.page] = true
			return true
		})
	}
	return slices.Sorted(maps.Keys(found))
}

func mentionKeys(tasks []markdown.Task) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, task := range tasks {
			for _, rest := range strings.SplitN(task.Prose, "@", 1+maxMentions)[1:] {
				if !yield(mentionKey(rest)) {
					return
				}
			}
		}
	}
}

// mentionKey returns the same key for all spellings of the word that a text begins with.
func mentionKey(text string) string {
	word := strings.ToLower(norm.NFKC.String(text[:min(len(text), 2*utf8.UTFMax*maxMentionKey)]))
	if end := strings.IndexAny(word, " @"); end >= 0 {
		word = word[:end]
	}
	return word[:min(len(word), maxMentionKey)]
}
