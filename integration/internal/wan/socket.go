package wan

import (
	"context"
	"net"
)

// Dial connects by TCP from inside a namespace. The address must need no lookup.
func Dial(ctx context.Context, namespace, address string) (net.Conn, error) {
	return inside(namespace, func() (net.Conn, error) { return new(net.Dialer).DialContext(ctx, "tcp", address) })
}

// Listen opens a TCP port inside a namespace.
func Listen(namespace, address string) (net.Listener, error) {
	return inside(namespace, func() (net.Listener, error) { return net.Listen("tcp", address) })
}
