package broker

import (
	"context"
	"io"
	"net"

	"github.com/erwik/erwik/internal/lib/pace"
)

// pacedConn is a stream that ends with its peer, and is paced while the path is slow.
type pacedConn struct {
	net.Conn
	paced  io.Writer
	cancel context.CancelFunc
}

func newPacedConn(pacer *pace.Pacer, to *peer, conn net.Conn) net.Conn {
	ctx, cancel := context.WithCancel(to.ctx)
	context.AfterFunc(ctx, func() { conn.Close() })
	return &pacedConn{conn, pacer.Writer(ctx, conn, to.bulkPath), cancel}
}

func (c *pacedConn) Write(data []byte) (int, error) { return c.paced.Write(data) }

// Close does not wait for TLS to say goodbye over a dead link.
func (c *pacedConn) Close() error {
	c.cancel()
	return nil
}
