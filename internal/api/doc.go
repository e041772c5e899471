// Package api holds the request and response types that a node's HTTP API shares with its clients.
// It imports nothing else of erwik.
package api
