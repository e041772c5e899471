// Package gitsource reads a git repository or a git bundle, and plans which page
// revisions its history becomes.
//
// It changes nothing and opens no connection. [Plan.Each] returns the revisions,
// oldest first. No git program is needed.
//
// # Revisions
//
// A git commit that changes k pages becomes k revisions, each with the author,
// time and message of the commit. The parents of a revision are the revisions of
// its page in the parents of the commit. A merge makes a revision of a page only
// if it joins two independent ones, or if its text differs from both. So the
// history of a page equals that of
//
//	git log --full-history --simplify-merges -- FILE
//
// The revisions of a commit depend only on the commit and its ancestors. So a
// history that has grown can be imported again; existing revisions stay the same.
//
// If one page disappears in a commit and another appears with a similar text, the
// page was renamed.
//
// Only Markdown files have revisions. [Plan.Files] returns the other files of the newest
// commit.
//
// # Guarantees
//
//  1. Packs are checked by their checksum, loose objects by their hash. A missing
//     or damaged object is an error.
//  2. Sizes are checked before memory is allocated: 256 MiB for each object, and 16
//     million objects in each pack. The total size of all objects is bounded too, so a
//     small file cannot cause hours of work.
//  3. Files that cannot be pages are skipped and counted by reason. Examples are
//     links, submodules, binary files, and names that are not allowed.
//
// A [Source] and a [Plan] are used by one goroutine at a time.
//
// # Formats
//
// Bundles of version 2 and 3 with their whole history; packs; loose objects;
// alternates. Hashes are SHA-1. [OpenPack], which reads pushes, detects its collisions;
// the packs of a [Source] are hashed without that, on several cores.
package gitsource
