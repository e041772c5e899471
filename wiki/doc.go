// Package wiki serves the pages of one node to people and programs, over HTTP.
//
// This package holds the table of routes. Their actions are in httpapi (JSON), ui (pages,
// forms and lists) and files. All three use server, which checks requests, limits clients
// and answers errors.
//
// Package page merges edits, and package storage makes them durable. The wiki reaches other
// nodes through a [server.Mesh]. Smaller packages are merge (three-way merge and diff),
// markdown (text to safe HTML), web (templates, styles and scripts), limit, metrics and
// starter (the pages of a new wiki).
//
// # Guarantees
//
//  1. A 2xx answer to a save means that the edit is durable on this node.
//  2. If a form cannot be saved, the answer is a page that still holds its text.
//  3. An answer never shows an older state than an earlier answer of this node.
//     Cached pages are compared with the current heads on each view.
//  4. Requests from other sites, GET requests and requests without the edit token
//     change nothing.
//  5. Every body, list, cache, buffer and number of readers has a limit, documented
//     beside its constant.
//  6. A file is never held in memory as a whole. Browsers show only types that cannot
//     run programs, in a sandbox.
//  7. Below /-/api/ every error is a problem of RFC 9457 with a request ID. Elsewhere
//     it is an HTML page with the same status.
//
// # Goroutines
//
// A [Handler] starts goroutines that follow the changes of pages. Close ends them.
// [Handler.ServeHTTP] may be called concurrently.
//
// # Formats
//
// Lists that hold pages and files (recent, conflicts, events, commits, history) write
// a file as "-/files/" and its name. No page can have such a name, and "/" before it
// gives the address. Errors of PUT and DELETE below /-/files/ are problems of RFC 9457.
//
// docs/reference/api.md describes the routes. Lists
// are {"items":[…],"next":cursor}; a cursor is opaque. An entity tag of JSON
// and raw text is a hash of the page's heads; of HTML, a hash of the bytes.
//
// Import takes one JSON object a line:
//
//	field    value
//	path     name of the page
//	text     its text; at most 1 MiB
//	deleted  true: this revision deletes the page
//	author   "name" or "name <address>"
//	time     RFC 3339; absent: now
//	summary  at most 16 KiB
//	source   40 or 64 hex digits that name the revision in its old system;
//	         a revision that the page has already is skipped
//	parents  sources of earlier lines that this revision follows. If absent, it
//	         follows the current heads, and is skipped if they have the same text
//
// and gives, after each 256 lines and at the end, {"done","skipped","failed"},
// with the "failures" since the last one as {"line","path","detail"}. The last
// line has "final":true, and "digest", or "error" where the import ended early.
package wiki
