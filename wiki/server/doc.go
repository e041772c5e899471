// Package server holds what the handlers of pages, files and the API share.
//
// For each request it checks the host, the origin and the tokens, applies limits, runs the
// action of the route, and answers errors: with a problem of RFC 9457 for programs, and an
// HTML page for people. [Server.Save] saves edits, and [Feed] sends events to clients.
//
// A [Server] starts goroutines that follow the changes of pages. Close ends them.
//
// mount.go runs the routes of features, upload.go takes in files, and routeerror.go converts errors.
package server
