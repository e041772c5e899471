// Package webserver recognizes the connections that a web server on this machine has opened.
//
// A reverse proxy that adds no header sends the same bytes as a local program, as nginx does by default since 1.29.7.
// What still tells them apart is the Unix account under which web servers run. Only Linux is asked for it.
package webserver

import (
	"context"
	"net"
	"os"
	"os/user"
	"slices"
	"strconv"
	"sync"
)

// isAccount reports whether distributions, or the defaults of the programs, run a web server under a Unix account.
func isAccount(name string) bool {
	return slices.Contains([]string{"www-data", "nginx", "http", "apache", "wwwrun", "haproxy", "caddy", "nobody"}, name)
}

type contextKey struct{}

// ConnContext is for the field of that name in an HTTP server. It asks the system nothing until [HasConnected] does.
func ConnContext(ctx context.Context, conn net.Conn) context.Context {
	return context.WithValue(ctx, contextKey{}, sync.OnceValue(func() bool { return hasOpened(conn) }))
}

// HasConnected reports whether a web server on this machine is known to have opened the connection of a request, whose
// context is ctx. One that runs under the account of this process cannot be told from its other programs.
func HasConnected(ctx context.Context) bool {
	ask, found := ctx.Value(contextKey{}).(func() bool)
	return found && ask()
}

func hasOpened(conn net.Conn) bool {
	client, isTCP := conn.RemoteAddr().(*net.TCPAddr)
	server, _ := conn.LocalAddr().(*net.TCPAddr)
	if !isTCP || server == nil {
		return false
	}
	uid, isKnown := ownerOf(client.AddrPort(), server.AddrPort())
	if !isKnown || uid == os.Getuid() {
		return false
	}
	account, err := user.LookupId(strconv.Itoa(uid))
	return err == nil && isAccount(account.Username)
}
