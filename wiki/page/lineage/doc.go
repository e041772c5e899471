// Package lineage tells pages apart, whatever their names are.
//
// The store knows only paths, but a name is not a page: a page can leave it, and another can take it. And a page
// carries no ID, because two nodes that cannot reach each other may create it twice, and that must give one page.
// So identity is derived from the commits. The part of a page's history under one path is a segment, and the page's
// lineage is its segments, joined by renames:
//
//	Plan.md     create ── edit ── delete ── create
//	                         \                       Two pages. The first has a segment under each path.
//	Old.md                    rename ── edit         The second is only the last commit of Plan.md.
//
// A rename is two commits: its arrival under the new path, and then the deletion of the old one. The rules are:
//
//   - A commit without parents begins a segment. So does one whose parents' segments have all ended.
//   - The deletion of a rename ends the segments of its parents.
//   - The arrival of a rename begins a segment, and ends those of its parents.
//   - An erased deletion ends the segments of its parents if all its ancestors in them are erased too.
//   - A deletion that clears a carried second version away ends its segment, by the rename that it has missed.
//   - Every other commit, a plain deletion too, is in the segments of its parents, except those that have ended.
//
// The segments of a commit depend only on its ancestors. So nodes with the same commits and erasures agree, in
// whatever order those have come. An index is valid for one set of erased commits.
//
// The package knows nothing of readers: its caller filters the paths that it returns. It starts no goroutine.
package lineage
