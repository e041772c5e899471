// Package h2c sets up net/http for HTTP/2 without TLS, as a proxy needs it.
// Either side can end a stream at any time, and a body that no server has begun to read stays whole for the next.
package h2c

import (
	"context"
	"io"
	"net"
	"net/http"
	"sync/atomic"
)

// StreamWindow is how many bytes of one stream may be on their way. It fills 50 Mbit/s at 150 ms.
const StreamWindow = 1 << 20

// ServerProtocols returns the default protocols of a server, and HTTP/2 for clients that begin with it.
func ServerProtocols() *http.Protocols {
	p := new(http.Protocols)
	p.SetHTTP1(true)
	p.SetHTTP2(true)
	p.SetUnencryptedHTTP2(true)
	return p
}

// Transport is an [http.RoundTripper] for http URLs that speaks only HTTP/2.
type Transport struct{ *http.Transport }

// NewTransport takes the dialer and the limits from general, which needs DialContext.
func NewTransport(general *http.Transport) Transport {
	t := general.Clone()
	t.Protocols = new(http.Protocols)
	t.Protocols.SetUnencryptedHTTP2(true)
	t.HTTP2 = &http.HTTP2Config{MaxReceiveBufferPerStream: StreamWindow}
	t.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := general.DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return newBatchedConn(conn), nil
	}
	return Transport{t}
}

type incomingKey struct{}

// Forwardable prepares a request that has arrived by HTTP/2 for a [Transport]. When the server ends a stream first,
// net/http closes the request's body, and waits until its Read returns. A proxy hides that Close, so the end of the
// response would wait for the client's next message.
func Forwardable(r *http.Request) *http.Request {
	return r.WithContext(context.WithValue(r.Context(), incomingKey{}, r.Body))
}

// RoundTrip implements [http.RoundTripper].
func (t Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	incoming, found := r.Context().Value(incomingKey{}).(io.Closer)
	if found && r.Body != nil && r.Body != http.NoBody {
		r = r.WithContext(r.Context())
		r.Body = &forwardedBody{ReadCloser: r.Body, incoming: incoming}
	}
	return t.Transport.RoundTrip(r)
}

// forwardedBody closes the incoming body, unless that is untouched, and so can go to another server.
type forwardedBody struct {
	io.ReadCloser
	incoming      io.Closer
	begun, closed atomic.Bool
}

func (b *forwardedBody) Read(p []byte) (int, error) {
	b.begun.Store(true)
	if b.closed.Load() {
		return 0, http.ErrBodyReadAfterClose
	}
	return b.ReadCloser.Read(p)
}

func (b *forwardedBody) Close() error {
	b.closed.Store(true)
	if b.begun.Load() {
		b.incoming.Close()
	}
	return b.ReadCloser.Close()
}

// The start of a connection, from RFC 9113.
const (
	clientPreface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + "\x00\x00\x00\x04\x00\x00\x00\x00\x00" // with empty settings
	frameHeader   = 9
	settingsType  = 4
)

// Greets reports whether a server begins HTTP/2 on a new connection, which it then closes. No handler sees that.
func Greets(ctx context.Context, conn net.Conn) bool {
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	if _, err := io.WriteString(conn, clientPreface); err != nil {
		return false
	}
	var frames [256]byte
	_, err := io.ReadAtLeast(conn, frames[:], frameHeader)
	return err == nil && frames[3] == settingsType
}
