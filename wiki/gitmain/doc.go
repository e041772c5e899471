// Package gitmain makes the git branch main: one history of the whole wiki that all nodes agree on.
//
// A [Quorum] orders decisions. A decision names all commits of the wiki up to certain places in the
// logs, or a git push. Each node computes the commits of main from the decisions, so they have the same
// hashes everywhere. Saves never wait for this.
//
// # How it works
//
// The leader makes a decision at most once a second, if pages or files have changed. All nodes then
// read the new commits, merge the heads of each changed page, and make one commit of main. Files above 64 MiB stay
// out of it (large.go).
//
// A node that cannot come to lead defers all this until somebody uses main; see [Config].Needed and [Main.Build].
//
// A git push is first checked and stored by the node that receives it. If the leader decides for it, its
// commits become the next ones of main, unchanged. Then the leader saves its changes as edits of pages.
// They follow the versions that the pusher had, so later saves are merged with them, or conflict.
//
// Several quorums can have made decisions, after a recovery, an old backup of a voter, or the join of two
// wikis. All nodes choose the same chain of decisions, each of which follows the commit before it. If an
// earlier decision belongs elsewhere, main is made again. A leader that can't go on begins a new quorum.
//
// The decisions off that chain are orphans. The leader replays them in a temporary repository, and pushes a merge
// of their tip and main. Until then, a node that has served their commits refuses git.
//
// # Erasures
//
// Main leaves out erased commits. If the erased set changes in a commit that main has read, the node deletes its table
// and replays the decisions (forget.go). The first affected one now makes another commit, so the next one does not
// follow; an erased push ends the chain, too. The leader begins a new quorum there, and git waits until that has
// decided the later edits again (eraser.go). The old decisions attach nowhere, so they are not merged.
//
// Leaders state their erased set by its fingerprint (fingerprint.go), so any node knows the dropped commits (gone.go).
// Archives keep the files that only git has (archive.go).
//
// # Guarantees
//
//  1. Commits of main depend only on the decisions, the commits that these name, and the erased set.
//  2. A save that a majority of the voters has is on main soon after.
//  3. Each decision holds the hash of the commit before it. A node that computes another one does not
//     serve git, and reports an error unless an erasure explains it.
//  4. The cost of a decision depends on the changes, not on the size of the wiki.
//  5. A commit that was on main on any node becomes an ancestor of main on all, unless a ban revokes its decision
//     or an erasure drops it.
//
// # Goroutines
//
// [Open] starts one that applies decisions and makes them, and one that merges orphans. [Main.Close] ends them and waits.
// The first one runs three parts, whose comments give their states: builder, leader and eraser.
//
// # Keys of the table
//
// Package gitrepo has the others.
//
//	'S'          → last decision(8), its quorum
//	'D' number(8) → tip before the decision(20), SHA-256 of its text, its quorum
//	'P'          → tip of main before the last push, until main contains its edits
//	'F'          → former tips that have to return to main(20 each)
//	'O' number(8), the value of 'D' → tip after an orphan(20)
//	'L' log(40)  → sequence(8), hash(20): how far main contains the log
//	'H' path     → heads of the path on main, as in package storage
//	'E'          → the erased commits for which the table is valid(20 each)
//	'T'          → fingerprint that holds for the last decision(8), once one was stated
//	'W'          → nothing: main is not whole yet after an erasure
//	'R' path     → nothing: a ban has taken commits of the path off main
//	'C' hash(20) → nothing: main has the files of this archive
package gitmain
