// Package server holds what the handlers of pages, files and the API share.
//
// A [Server] is an open wiki. Each request gets a [View] of it, which has only what the caller may use, and through that
// view the settings and tools of [Shared].
//
// For each request, [RouteHost.Dispatch] checks the origin and the tokens, applies limits, runs the handler of the
// route, and answers errors: with a problem of RFC 9457 for programs, and an HTML page for people. [Shared.Save] saves
// edits, and [Feed] sends events to clients.
//
// A Server starts goroutines that follow the changes of pages. Close ends them.
//
// mount.go runs the routes of features, upload.go takes in files, and routeerror.go converts errors.
package server
