// Package folder keeps a folder on this node's disk and the wiki equal, in both
// directions, while people edit in both.
//
// # How it works
//
//  1. Each file has a baseline: its bytes, and the heads of the page that it shows. This is
//     the base of the next local edit (baseline.go).
//  2. When a file or its page changes, both are compared with the baseline, and one of them
//     is updated (decide.go, settle.go).
//  3. A changed file is saved as an edit on its own base, beside newer edits. So the page
//     is their merge, or a conflict, as after a cut between nodes. A text that may come
//     from an outdated editor buffer is always a conflict (stale.go).
//  4. A file is replaced at once, and only if it still has the bytes that were read
//     (replace.go). While a page is in conflict, its file keeps its text.
//     A file that a program has open is not replaced, and is read-only in other folders (turns.go, claims.go).
//     The other versions of an attachment in conflict lie beside it (conflict.go).
//  5. A hidden marker names the wiki and its rules. It is checked before each action
//     (mark.go, belong.go), and tells the folder from another in its place (takeover.go).
//  6. Empty directories are synced apart from files (empty.go).
//
// # Guarantees
//
//  1. A text that a user wrote to a file is in the file, the history or a listed conflict.
//  2. No conflict marker enters a file. Its line ends and byte order mark stay, and so do its owner
//     and attributes, where the node may set them.
//  3. If many files vanish at once, their pages stay until a user confirms it.
//  4. Links, hidden files, recycle bins, and the copies that editors make are neither read nor written.
//  5. No backup, data directory, node key or file of [Config.Secrets] is read into the wiki.
//  6. Files of closed pages enter no wiki that lacks their rules, until a user adopts the folder.
//  7. A file that shows an erased revision is rewritten or removed. If a user has changed it, it stays, and is
//     listed instead of saved (erased.go).
package folder
