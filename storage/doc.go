// Package storage keeps the commits of a wiki on this node's disk.
//
// One Pebble database holds the signed commits, their logs, the members, and the heads
// of each path. It does not merge pages and does not talk to
// other nodes. Package [github.com/erwik/erwik/storage/format] defines the commits.
//
// Records, which also activate capabilities, are commits that package internal/state/record reads.
//
// # Guarantees
//
//  1. When [Store.Save] returns nil, the commits are on the disk. One synced batch
//     holds commit, log entry, heads, vector and totals. Concurrent saves share a
//     sync.
//
//  2. A sequence is never used twice. Each process draws 64 random bits for the id
//     of its log, so a restored backup or a cloned disk writes another log.
//
//  3. Only commits that the owner signed enter its log. Their bytes must be
//     canonical, and follow the previous entry. These rules depend on no setting, so
//     all nodes decide alike.
//
//  4. A commit counts in heads, totals and vector only when all its parents do.
//     Until then it is pending: in memory, bounded, and pulled again after a restart.
//
//  5. The vector names only commits that are durable and readable.
//
//  6. Equal sets of commits give equal heads and equal digests, in any order of
//     arrival.
//
//  7. All chunks of a file that was saved here are on the disk. Missing chunks of
//     received files are counted and listed. A chunk is served only if its bytes
//     match its name.
//
//  8. A ban revokes what the banned node signed after it, on every node with the same
//     commits, in any order of arrival. It removes nothing.
//
//  9. After a failed write the store acknowledges nothing until a restart. While the
//     disk is nearly full, saves return [ErrDiskFull] and reads go on. Bans, urgent saves and
//     received commits may use half of the reserve. On a full disk, [Open] only reads.
//
//  10. [Open] repairs a damaged database. It keeps what it can read, pulls the rest
//     from neighbors, and keeps the damaged files.
//
//  11. [Store.Backup] writes one state of the store while saves go on. [Restore] makes all
//     of it, or nothing.
//
//  12. [Store.ReceiveBulk] writes the keys that [Store.Receive] would, after the same checks.
//     A crash leaves each of its steps whole, or nothing of it.
//
//  13. A store that was restored under a new key vouches for the logs of the old keys when it
//     opens. Members accept these logs up to the vouched tips, and the old keys get no rights.
//
//  14. [Store.Erase] changes no hash, head or digest, and every signature still verifies. After [Store.Purge],
//     no file of the store has the erased contents.
//
// If the disk is damaged, acknowledged saves that no neighbor has may be lost. [Losses]
// says so until they are back, as by [MergeBackup], or the loss is accepted. [ReissueDetached] passes on what follows them.
//
// # States of a commit
//
// A commit on this node is pending, applied or detached. The other five states come on top of the last two, and
// restrict them further. "Shown" means that the commit is in the history of its path, and can be a head. "Sent" means
// that neighbors get it through [Store.Range] and [Store.Sweep].
//
//	state     meaning                 begins                       ends                         shown     sent
//
//	pending   verified, but only in   received before a parent,    applied when the parents     no        no
//	          memory                  or behind a pending commit   are; dropped by a restart
//	                                                               or a fork
//
//	applied   stored, and in its log  saved, or received with all  only by damage               yes       yes
//	                                  its parents applied
//
//	detached  stored, but not in its  a repair finds a parent or   applied when the lost        yes       no
//	          log                     its predecessor lost or      commits are back
//	                                  detached
//
//	invalid   signed, but content or  when it is received; a save  never                        no        yes
//	          parents break a rule    is refused instead
//
//	revoked   does not count, but     it lies behind what a ban    that ban loses its effect,   no        yes
//	          links its parents and   or voucher leaves valid      or a voucher makes it valid
//	          children
//
//	hidden    content is stored, but  Store.Hide lists it          Store.Hide omits it, or the  masked    whole
//	          kept from readers                                    store closes
//
//	stub      content is destroyed;   Store.Erase; or it arrives   Store.Refill                 masked    as stub
//	          hash and signature      as a stub, or under a final
//	          still verify            erasure
//
//	reissued  a record names the      ReissueDetached, or a save   a ban revokes the record;    its copy  its copy
//	          copy that stands for    on a detached parent         if applied again, it is
//	          it                                                   shown, sent and merged with
//	                                                               its copy
//
// An applied commit can be read at once, but enters the vector and reaches watchers only after its sync. A masked
// commit keeps its place in the history, and [Store.Content] returns [ErrErased] for it. A reissued revision carries
// the flag "revoked" while it is detached. The field Hidden of [Committed] is not the state of that name: it is set
// for invalid and revoked commits, and for erased records.
//
// # Parts
//
// [Store] has the exported methods, and the write path: a tx collects one batch under the write lock, applies it, and
// tells the parts. Each part uses only parts above it in this list, and holds no Store.
//
//	writeLock   writelock.go    the write lock, and the error that ends all writing
//	directory   directory.go    the data directory: free space and format
//	database    database*.go    Pebble; reads keys and commits, and notes damage
//	logTable    logs.go         ends, branches and gaps of the logs
//	publisher   publish.go      the durable ends of the logs, and the watchers
//	erasedState hidden.go       which commits are hidden, or stubs
//	fileStore   files*.go       chunks: uploaded, missing and unused ones
//	membership  membership*.go  admissions, bans and vouchers; which commits count
//	recoverer   recovery*.go    scrub, repair, lost commits, and copies of detached ones
//
// Whatever stores commits is a method of Store or tx, and stands in the files of its subject. Recovery calls back for
// three things: to fill the new database of a repair, to repeat a lost ban, and to ask how far the scrub has to read.
//
// # Goroutines
//
// An open store runs the scrub. It reads everything again about once a day, and takes
// at most 5 % of a core. Pebble runs its own goroutines. Close ends all of
// them. All methods may be called concurrently, and Close waits for running calls.
// Functions given to [Store.Watch] run one at a time, inside the save or receive
// that they report.
//
// # Data directory
//
// Every format has a version, and golden bytes in testdata.
//
//	format      text that names the format of the directory, or an unfinished restore
//	node.key    header, seed in hex, checksum; a line each
//	lock        empty; locked while the store is open
//	pebble      the database
//	chunks      file chunks as <2 hex>/<64 hex>, synced before the commit's batch
//	chunks/new  uploads
//	chunks/part chunks that are being fetched
//	mark        high-water mark
//	vector      how far each log has reached, see package reach
//	pool        second copy of the members, see recovery_pool.go
//	repair      phase of a repair, see recovery_repair.go
//	damaged     what repairs have moved aside, in numbered folders; chunks in a folder "chunks"
//
// "mark" has two slots of 128 bytes, written in turn: version (1), turn(8),
// log(40), sequence(8), hash(20), digest of the access records and bans(32), zeros,
// CRC-32C of the bytes before it.
//
// "pebble/manifest-mark" holds the length of Pebble's manifest when it was last
// synced. It has two slots of 32 bytes, written in turn: version (1), turn(8), number
// of the manifest(8), its length(8), zeros, CRC-32C of the bytes before it.
//
// # Keys of the database
//
// Numbers are big endian. An arrival numbers commits in the order in which they
// reached this node.
//
//	00 'c'                               → totals: version, arrival, pages, files, commits, digest
//	00 'j'                               → nothing; the effects of a ban are not stored yet
//	00 'r' node(32)                      → nothing; after a repair: admit the node again
//	00 's'                               → position of the scrub, see below
//	01 path 00 'c' arrival(8)            → log entry
//	01 path 00 't' arrival(8)            → content, unless it is empty
//	02 hash(20)                          → arrival(8), flags (1: invalid, 2: revoked), path
//	03 log number(4) sequence(8)         → hash(20), arrival(8)
//	04 log(40) zeros(20)                 → log number(4), sequence(8), tip(20)
//	04 log(40) first commit(20)          → a branch: log number, sequence, tip, start(8), closed(1)
//	05 path                              → heads: 20 hash, kind, generation, arrival, 8 of the SHA-256; sorted by hash
//	06 arrival(8)                        → hash(20), flags (1: invalid, 2: revoked), path
//	07 import source 00 path             → hash(20)
//	08 path                              → nothing; the path has several heads
//	0a sponsor(32) node(32)              → hash(20) of the admission, 1 if the sponsor joined through the node
//	0b name                              → state of other packages
//	0c arrival(8) index(2)               → chunk(32), size(4): a missing chunk of that file
//	0d chunk(32) arrival(8) index(2)     → nothing; the same by chunk
//	0e chunk(32)                         → nothing; a chunk that no commit names yet
//	0f path                              → nothing; a file with heads
//	10 log(40) sequence(8) hash(20)      → arrival(8): a detached commit
//	11 hash(20)                          → nothing; a missing parent of a visible commit
//	12 hash(20)                          → nothing; a ban
//	13 hash(20)                          → SHA-256 of the content of a stub
//	14 hash(20)                          → nothing; the purge of that content is due
//
// The position of the scrub: version (1), start of the round(8), next arrival(8; 0:
// it reads the index), next chunk of its file(4), commits, bytes and damages of this
// round(8 each), end, commits, bytes and damages of the last round(8 each; end 0:
// none), next key of the index. Times are Unix seconds.
//
// The digest is the sum modulo 2^256, over all paths of pages and files, of the
// SHA-256 of "erwik digest 1" 00 path 00 and the sorted hashes of the heads.
package storage
