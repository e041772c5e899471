// Package dav serves the wiki as a drive, by WebDAV (RFC 4918). Pages are Markdown files there, and attachments lie beside
// them.
//
// # How it works
//
//  1. A request needs the token of a user. It reads and writes through that user's [server.View], so the package decides
//     no rights (routes.go).
//  2. Package webdav serves locks and PROPPATCH, and parses the header If (library.go). The other methods are served here:
//     the library would close a broken upload like a whole one, delete the target of a move first, and list slowly.
//  3. Office programs name no base for a save. So the drive remembers what each token has fetched, and what each lock was
//     taken on (base.go). A save on an outdated base is merged or becomes a conflict, as after a cut between nodes.
//  4. What lies under a temporary name is held outside the wiki, for its sender (held.go, temporary.go). A file that is moved
//     to such a name only seems to be gone. So a save by way of renames is one revision.
//  5. A lock binds the other clients of this node, and is a claim for everybody else (locks.go).
//
// # Guarantees
//
//  1. What was answered with 2xx is on the disk. It reaches the wiki unless its sender deletes it, it is a lock file or
//     macOS's metadata, or it may hold what was erased.
//  2. No move or copy gives a page or file more readers, and neither does a copy that a program leaves beside it.
//  3. Right after a save, its sender finds a file of the size that it has sent. rclone would delete any other.
package dav
