package rpc

import (
	"cmp"
	"context"
	"net"

	"github.com/erwik/erwik/storage/format"
)

// Node identifies a member of the mesh.
type Node = format.NodeID

// Mesh opens streams to other nodes. A feature that needs more of the mesh embeds it.
type Mesh interface {
	// OpenStream connects to a node's handler of a protocol. ctx bounds only the opening.
	OpenStream(ctx context.Context, node Node, stream string) (net.Conn, error)
}

// OpenFunc is a [Mesh] that opens its streams in another way, such as only over fast paths.
type OpenFunc func(ctx context.Context, node Node, stream string) (net.Conn, error)

// OpenStream implements [Mesh].
func (f OpenFunc) OpenStream(ctx context.Context, node Node, stream string) (net.Conn, error) {
	return f(ctx, node, stream)
}

// Members is a [Mesh] that knows whom there is to ask.
type Members interface {
	Mesh
	// CountedMembers returns those that are neither banned nor forgotten, including this node.
	CountedMembers() []Node
	NameOf(node Node) string
}

// NameOf returns the name of a member, or the start of its ID if it has none yet.
func NameOf(members Members, node Node) string { return cmp.Or(members.NameOf(node), node.Short()) }

// Open returns a new stream to a node, which is closed when ctx ends.
func Open(ctx context.Context, mesh Mesh, node Node, stream string) (net.Conn, error) {
	conn, err := mesh.OpenStream(ctx, node, stream)
	if err != nil {
		return nil, err
	}
	return Bind(ctx, conn), nil
}

// Bind returns conn as a stream that is closed when ctx ends. Closing it earlier releases it from ctx.
func Bind(ctx context.Context, conn net.Conn) net.Conn {
	return &boundConn{Conn: conn, release: context.AfterFunc(ctx, func() { conn.Close() })}
}

type boundConn struct {
	net.Conn
	release func() bool
}

func (c *boundConn) Close() error {
	c.release()
	return c.Conn.Close()
}
