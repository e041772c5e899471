// Package catalog knows the names, titles, tags, properties and links of all pages.
//
// It answers where a link leads, which pages link to a page, and what a folder holds. A
// [Catalog] is in memory. It follows the change feed, so it may be some milliseconds
// behind the store, and it is empty until the feed has given it all pages. [Catalog.Move]
// waits for all changes that came before it.
//
// # Where a link leads
//
// A link means the page of exactly its name. Without one, it means the page of the same
// name in other capitals, then a page whose name ends with the target, then a page with
// that alias. Of several, the one that shares most folders with the linking page counts, then the
// one in the fewest folders, then the first in the order of the bytes. So nodes with the same pages
// resolve links alike. A link to a folder means its page index, _index or README.
//
// An embed or a picture without a slash prefers what only writers of its page may write, unless that order leads
// into the page's own folder.
//
// # Cost
//
// An edit costs as much as the page has links. A new or deleted page also costs as much as
// there are links with its short name, and a change of rights as much as there are pages with an embed
// that several names fit. A lookup or a list does not depend on the number of
// pages; only [Catalog.Suggest] looks at all of them. A start parses the pages that
// the snapshot lacks, and looks up all links.
package catalog
