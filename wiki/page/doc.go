// Package page defines pages, edits and conflicts.
//
// It serves no HTTP and writes no HTML, and asks other nodes only through a [Fetcher].
// Package storage keeps the commits.
//
// # How it works
//
// A page is a graph of commits. Its heads are the commits that no other commit follows.
// Readers see a [View], which is computed from the heads alone and never stored. So
// nodes with the same commits show the same page, in any order of arrival. An edit names
// the heads that its editor saw. If there are newer heads, the edit is merged with them.
//
// # Guarantees
//
//  1. [ViewOf] depends only on the set of heads, not on clocks, nodes or order.
//  2. No text is lost. Readers see a clean merge of all heads, or a conflict with
//     all versions, never a partial merge.
//  3. When [Service.Save] returns nil the edit is durable here. When it
//     returns an error other than ctx's or storage's, nothing was saved.
//  4. A [ConflictError] holds the whole text of the edit.
//  5. Files are never merged. A file with several different heads is in conflict
//     until a user uploads or deletes it.
//  6. The cost of a page with one head does not depend on its history or the wiki.
//
// # Goroutines
//
// None is started. A [Service] may be used concurrently.
//
// # Formats
//
// The git path of page "docs/Install" is "docs/Install.md"; [Name] holds the
// rules for names, [Name.File] and [NameOfFile] map them to the files of an
// exported or imported folder: a leading dot of a segment is %2E in a page's
// name, and a segment that looks so already gets one more "25". The git path of a
// file is its name, which does not end in .md; [FileName] holds its rules.
package page
