// Package format defines the commits that nodes sign, store and exchange, and
// their bytes. It does no input or output.
//
// Every decoder accepts exactly what its encoder writes, and nothing longer than a
// fixed maximum. So all nodes accept the same commits.
//
// # Commits
//
// A commit is a git commit. Its tree holds exactly one file, at the path of the
// commit; a delete has the empty tree. The headers come in this order:
//
//	tree <hash>
//	parent <hash>                          none or more, strictly ascending
//	author <name> <address> <seconds> <zone>      the person, as claimed
//	committer <node> <node@host> <seconds> +0000  the node
//	erwik 1 <kind> <generation>            generation: 1 + the highest of the parents
//	erwik-log <log> <sequence> <hash>      hash of the previous commit of the log, or 40 zeros
//	erwik-page <path>                      git path; all bytes but A-Za-z0-9-._~/ as %XX
//	erwik-sha256 <64 hex>                  of "erwik content 1" 00 kind 00 path 00 content
//	erwik-from <path> <hash>               only after a rename
//	erwik-source <40 or 64 hex>            only after an import
//	gpgsig <SSH signature>                 namespace git, SHA-512, Ed25519, 70 columns
//
// The kinds are page, file, delete, admit, ban, unban, decision, push and record.
// docs/internals/protocol.md specifies their contents.
//
// A log is named <node id>.<16 hex>. The node id is the base32 of the node's public
// key.
//
// # Log entries
//
// Logs and links carry commits in a binary form, without what can be computed from
// other bytes. Numbers are uvarints (LEB128, shortest form). A string begins with
// its length as a uvarint.
//
//	1      version (1)
//	1      flags: 1 renamed, 2 imported, 4 stub
//	..     kind · generation · 40 log (32 key, 8 random, big endian) · sequence
//	20     hash of the previous commit of the log
//	..     number of parents, 20 each
//	..     author: name, address, seconds, zone minutes (zigzag) · committer likewise
//	..     path · if renamed: path, 20 hash · if imported: hash as bytes · message
//	52     if a stub: 20 tree, 32 SHA-256
//	64     signature
//
// # Files
//
// The content of a commit of kind file is the text that [Manifest] describes.
//
// # Members
//
// An admission is a commit of kind admit at .erwik/signers/<node id>. The owner of
// the log admits that node. The line "joined" means that the owner itself became a
// member through that node.
//
//	erwik signer 1
//	name <quoted name>
//	joined
//
// A ban is a commit of kind ban at .erwik/bans/<node id>. Each line names the last valid
// commit of one log; later ones are revoked. A log with a fork may have one line for each
// branch.
// The lines are sorted by their bytes.
//
//	erwik ban 1
//	name <quoted name>
//	log <16 hex> <sequence> <hash>         random part of the log's id; last commit that remains valid
package format
