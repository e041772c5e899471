package catalog

import (
	"cmp"
	"maps"
	"math"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/page"
)

// weight is where the front matter of a page puts it in its folder.
type weight struct {
	value float64
	isSet bool
}

// weigh enters or forgets the weight of a page. The caller holds the lock.
func (c *Catalog) weigh(e *entry, present bool) {
	if !e.weight.isSet {
		return
	}
	folders := []string{page.Name(e.name).Folder()}
	if folders[0] != "" && e.isIndex() {
		folders = append(folders, page.Name(folders[0]).Folder())
	}
	for _, folder := range folders {
		if present {
			insert(c.weighted, folder, e, nameOrder)
		} else {
			drop(c.weighted, folder, e, nameOrder)
		}
	}
}

func (e *entry) isIndex() bool { return slices.Contains(indexNames, lastPart(e.name)) }

// byWeight returns the names in a folder that have a weight, the lightest first. A folder has the weight of the page
// of its name, or else of its index page, which then comes first in it. The caller holds the lock.
func (c *Catalog) byWeight(folder string) []string {
	weights := map[string]float64{}
	for _, e := range c.weighted[folder] {
		name, _, isBelow := strings.Cut(strings.TrimPrefix(e.name[len(folder):], "/"), "/")
		_, known := weights[name]
		switch {
		case c.hides(e), isBelow && known:
		case !isBelow && e.isIndex():
			weights[name] = math.Inf(-1)
		default:
			weights[name] = e.weight.value
		}
	}
	return slices.SortedFunc(maps.Keys(weights), func(a, b string) int {
		if weights[a] != weights[b] {
			return cmp.Compare(weights[a], weights[b])
		}
		return menuView{c}.compare(folder, a, b)
	})
}

// leading returns the entries of a folder that come before those in the order of titles, and their places. The
// caller holds the lock.
func (c *Catalog) leading(folder string, first []string) (all []Child, places map[string]int) {
	places = map[string]int{}
	for _, name := range slices.Concat(first, c.byWeight(folder)) {
		child, isSeen := menuView{c}.child(path.Join(folder, name))
		if _, repeated := places[name]; !repeated && isSeen {
			places[name] = len(all)
			all = append(all, child)
		}
	}
	return all, places
}

// Arranged lists one level of a folder as the tree shows it: the names in first, then those with a weight in their
// front matter, then the rest by their titles. It begins with the child from, or at the top if that is
// empty. next is the child after the last one, or empty at the end.
func (c *Catalog) Arranged(folder string, first []string, from string, limit int) (all []Child, next string) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	leading, places := c.leading(folder, first)
	if at, leads := places[from]; leads || from == "" {
		all, from = leading[at:min(len(leading), at+limit+1)], ""
	}
	menuView{c}.ascend(folder, from, func(child Child) bool {
		if _, leads := places[child.Name]; !leads {
			all = append(all, child)
		}
		return len(all) <= limit
	})
	if len(all) > limit {
		return slices.Clone(all[:limit]), all[limit].Name
	}
	return all, ""
}
