package server

import (
	"context"
	"errors"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/search"
)

// The errors of package server that callers compare. Their texts are keys of translations.
var (
	ErrFileTooLarge   = errors.New("the file is too large")
	ErrFileElsewhere  = errors.New("this file is missing at this node, which has no room for it, and no neighbor that has it can be reached")
	ErrFileAbsent     = errors.New("this file is missing at this node, and no node that has it answers in time")
	ErrTooManyReaders = errors.New("too many live readers")
	ErrNoToken        = errors.New("the edit token is missing or wrong")
	ErrNotOperator    = errors.New("the operator key is missing or wrong")
	ErrNoRoute        = errors.New("nothing is at this address")
	ErrNoCommit       = errors.New("no commit with this hash is on this node")
	ErrDeletes        = errors.New("this revision deleted the page")
	ErrBodyTooLarge   = errors.New("the body is too large")
	ErrChanged        = errors.New("the header If-Match names another version than the current one")
	ErrExists         = errors.New("the header If-None-Match forbids to replace the current version")
	ErrNotJSON        = errors.New("the body is not declared as JSON")
	ErrNotCopied      = errors.New("this node is still copying the wiki, and has no page of that name yet")
)

// sentinels has the responses to errors that are known by their identity. The first that fits counts. It is never written.
var sentinels = []struct {
	err    error
	status int
	code   string
	next   string
}{
	{page.ErrNoPage, 404, "no_page", "PUT it to create it"},
	{ErrNotCopied, 503, "joining", "try again when the copy has ended, or use another node"},
	{ErrDeletes, 404, "deleted", "the revisions before it have a text; the page's history lists them"},
	{page.ErrNoFile, 404, "no_file", "PUT it to upload it; /-/files/ lists the files"},
	{ErrFileTooLarge, 413, "too_large", "a file may have 64 MiB"},
	{ErrFileElsewhere, 503, "file_missing", "try again later, or read it from another node"},
	{storage.ErrMissingChunk, 503, "file_missing", "do this at a node that has all files"},
	{ErrFileAbsent, 503, "file_missing", "try again later, or read it from another node"},
	{page.ErrNoRevision, 404, "no_revision", "the page's history lists its revisions"},
	{ErrNoCommit, 404, "no_revision", "it may not have come yet: try again, or ask another node"},
	{ErrNoRoute, 404, "not_found", "the page Help/API lists the addresses"},
	{page.ErrUnknownBase, 409, "unknown_base", "read the page again and redo the edit on its present heads"},
	{page.ErrPageExists, 409, "page_exists", "choose another name, or edit that page"},
	{scoped.ErrChange, 409, "readers_change", `if that is intended, send "confirm": true`},
	{page.ErrInConflict, 409, "in_conflict", "resolve the conflict first"},
	{page.ErrBusy, 409, "busy", "read the page again and retry"},
	{ErrChanged, 412, "changed", "read it again, redo the change on that version, and send its ETag"},
	{ErrExists, 412, "exists", "choose another name, or read it and send its ETag as If-Match"},
	{ErrNoToken, 401, "no_token", "send the edit token as Authorization: Bearer"},
	{limit.ErrGuesses, 429, "wait", "wait a minute, then give the right token"},
	{ErrNotOperator, 401, "not_operator", "send the operator key of the node's data directory as Authorization: Bearer"},
	{ErrBodyTooLarge, 413, "too_large", "a page may have 1 MiB"},
	{ErrNotJSON, 415, "not_json", "send Content-Type: application/json"},
	{limit.ErrMemory, 503, "busy", "try again in a moment"},
	{limit.ErrBusy, 503, "busy", "try again in a few seconds, or use another node"},
	{search.ErrTooLong, 400, "query_too_long", "search for fewer words"},
	{search.ErrRebuilding, 503, "busy", "try again in a moment, or use another node"},
	{limit.ErrShare, 429, "busy", "try again in a few seconds"},
	{ErrTooManyReaders, 503, "too_many_readers", "try again later, or read from another node"},
	{storage.ErrDiskFull, 507, "disk_full", "free space on the node's disk, or save on another node"},
	{storage.ErrTooLarge, 413, "too_large", "divide it into several"},
	{storage.ErrInvalid, 400, "invalid", api.TryAgain},
	{storage.ErrPoisoned, 503, "store_failed", "a write has failed on this node; whether this save was kept is unknown: restart the node, or use another one"},
	{storage.ErrClosed, 503, "closing", "the node is being stopped; use another one"},
	{context.DeadlineExceeded, 503, "timeout", "try again"},
	{context.Canceled, 503, "canceled", "try again"},
}
