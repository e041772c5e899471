// Package taskindex finds the pages whose open tasks may mention a name.
//
// Where a name ends depends on who has an account, because some scripts put no space behind it. So the index holds
// the word behind each "@", and is asked for its beginning. It needs no change when users come or go.
package taskindex

import (
	"iter"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/google/btree"
	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/wiki/markdown"
)

// docs/LIMITS.md lists these limits.
const (
	maxTasks = 1000 // of one page
	maxText  = 500  // bytes that are shown of a task
	maxWords = 50   // mentions in one task
)

// maxKey is how many bytes of a word are compared.
const maxKey = 24

// Assigned returns the open tasks that may mention somebody.
func Assigned(all []markdown.Task) (kept []markdown.Task) {
	for _, task := range all {
		if task.Done || !strings.Contains(task.Prose, "@") || len(kept) == maxTasks {
			continue
		}
		if len(task.Text) > maxText {
			task.Text = strings.ToValidUTF8(task.Text[:maxText], "") + "…"
		}
		kept = append(kept, task)
	}
	return kept
}

type posting struct{ key, page string }

// Index allows concurrent calls only of [Index.Pages].
type Index struct{ postings *btree.BTreeG[posting] }

// New returns an empty index.
func New() Index {
	return Index{btree.NewG(32, func(a, b posting) bool { return a.key < b.key || a.key == b.key && a.page < b.page })}
}

// Add enters all tasks of a page.
func (x Index) Add(page string, tasks []markdown.Task) {
	for key := range keysOf(tasks) {
		x.postings.ReplaceOrInsert(posting{key, page})
	}
}

// Remove is the reverse of Add.
func (x Index) Remove(page string, tasks []markdown.Task) {
	for key := range keysOf(tasks) {
		x.postings.Delete(posting{key, page})
	}
}

// Pages returns, in order, the pages with a mention that begins like one of the names.
func (x Index) Pages(names []string) []string {
	found := map[string]bool{}
	for _, name := range names {
		prefix := keyOf(name)
		x.postings.AscendGreaterOrEqual(posting{key: prefix}, func(p posting) bool {
			if !strings.HasPrefix(p.key, prefix) {
				return false
			}
			found[p.page] = true
			return true
		})
	}
	return slices.Sorted(maps.Keys(found))
}

func keysOf(tasks []markdown.Task) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, task := range tasks {
			for _, rest := range strings.SplitN(task.Prose, "@", 1+maxWords)[1:] {
				if !yield(keyOf(rest)) {
					return
				}
			}
		}
	}
}

// keyOf returns the same key for all spellings of the word that a text begins with.
func keyOf(text string) string {
	word := strings.ToLower(norm.NFKC.String(text[:min(len(text), 2*utf8.UTFMax*maxKey)]))
	if end := strings.IndexAny(word, " @"); end >= 0 {
		word = word[:end]
	}
	return word[:min(len(word), maxKey)]
}
