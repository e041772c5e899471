// Package merge merges and compares texts. It knows nothing of pages or commits.
// docs/internals/merge.md specifies the rules.
//
// # How a merge works
//
//  1. [Three] compares both sides with the base line by line (compare.go, slide.go). Lines
//     that at most one side changed are merged (merge.go, stretch.go).
//  2. Where changed lines of both sides touch, it merges their words (region.go). A word is
//     text between spaces; each Chinese character is one, and so is each run of
//     kana (words.go).
//  3. It keeps both of two additions of whole lines or sentences at one place (join.go).
//     Changes of neighbouring words within a sentence conflict (neighbours.go). A conflict
//     takes whole lines.
//  4. It counts the words of a merge (check.go). If a word is lost, new, or back although a
//     side removed it, the merge becomes a conflict.
//
// # Guarantees
//
//  1. A result depends only on the three texts and on [RulesVersion]. Work is limited in
//     steps and bytes, never in time.
//  2. Exchanging the sides changes no byte of a clean merge.
//  3. Where git merges cleanly, the result is the same, except for a few texts that repeat
//     lines.
//  4. On the hard texts of 1 MiB in TestHardTexts, a merge and a diff together allocate at
//     most 160 MiB. Their time target is 5 s.
//  5. The work stops when its context ends. Then there is no result.
//
// All functions may be called concurrently.
package merge
