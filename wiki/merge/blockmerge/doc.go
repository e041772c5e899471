// Package blockmerge merges Markdown by blocks, so that a change stays in its row and under its heading.
// docs/internals/merge.md describes it.
//
// It is no part of the merge rules, which package merge implements as version 1. Releases may differ in its results,
// so these are committed or offered to a person, and never decide the text of several heads.
//
// # How a merge works
//
//  1. Each text is cut into blocks, and each block gets a parent (cut.go, syntax.go).
//  2. The blocks of each side are matched with those of the base (match.go, keys.go, similar.go, moves.go,
//     equal.go). Lines that were wrapped anew become one block (reflow.go).
//  3. The presence, place and text of each block are merged separately (decide.go, text.go, cells.go, values.go,
//     removal.go, additions.go). A change of a line that may be another one is a doubt (identity.go).
//  4. The blocks are put in order (arrange.go, join.go, gaps.go, numbering.go).
//  5. The result is cut again, to see that each block has a parent that somebody gave it (verify.go), and that
//     no word is back or doubled (count.go).
//
// If the sides clash, step 4 runs once in favor of each (contest.go). The differences between the two are
// the conflicts.
//
// A result depends only on the texts, and exchanging the sides changes no byte of a clean one. Work is limited in
// steps, never in time.
package blockmerge
