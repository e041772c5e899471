// Package httpapi serves pages, lists and the state of the node as JSON, below /-/api/v1/.
//
// [server.Server] checks the requests and answers errors as problems of RFC 9457. This
// package starts no goroutine.
package httpapi

import "github.com/erwik/erwik/wiki/server"

// Handler has an action for each address of the API.
type Handler struct{ *server.View }
