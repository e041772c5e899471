// Package api holds the request and response types that a node's HTTP API shares with its clients.
// It has no behavior, and imports nothing else of erwik.
package api
