// Package api holds the request and response types that a node's HTTP API shares with its clients.
// Of erwik, it imports only small parts of lib, and the identifiers of storage/format.
package api
