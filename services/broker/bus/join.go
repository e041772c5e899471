package bus

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"golang.org/x/sync/errgroup"
)

// nats-server cannot be given a dialer. So each end of a stream connects to the route port of its own server, logs in
// there under the name of the other server, and copies frames. Neither server dials or learns the other's secret.

const (
	routeUser    = "route"
	greetingTime = 5 * time.Minute
	gossipOff    = 1 // a value of Info.GossipMode that nats-server does not export
	frameBuffer  = 32 << 10
)

// Join carries a route over a stream, at whose other end Join runs too, until it fails or ctx ends. While slow
// reports true, messages that would queue up are dropped, so that they hold up no publisher.
func (b *Bus) Join(ctx context.Context, stream net.Conn, slow func() bool) error {
	defer stream.Close()
	local, err := new(net.Dialer).DialContext(ctx, "tcp", serverOf(b).ClusterAddr().String())
	if err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	context.AfterFunc(ctx, func() { local.Close(); stream.Close() })
	out := newOutbox(slow, b.Drop)
	group.Go(func() error { return out.drain(ctx, stream) })
	group.Go(func() error { return export(ctx, newFrames(local), out) })
	group.Go(func() error { return b.deliver(newFrames(stream), local) })
	return group.Wait()
}

// export passes on the server's greeting, messages and subscriptions.
func export(ctx context.Context, from *frames, to *outbox) error {
	for first := true; ; first = false {
		frame, kind, err := from.next()
		if err == nil && (first || kind != otherFrame) {
			err = to.add(ctx, frame, kind)
		}
		if err != nil {
			return err
		}
	}
}

// deliver passes on messages and subscriptions, but no later INFO, which could make the server dial any address.
func (b *Bus) deliver(from *frames, local net.Conn) error {
	if err := b.logIn(from, local); err != nil {
		return err
	}
	to := bufio.NewWriterSize(local, frameBuffer)
	from.beforeRead = to.Flush
	for {
		frame, kind, err := from.next()
		if err != nil {
			return err
		}
		if kind != otherFrame {
			to.Write(frame) // Flush reports errors
		}
	}
}

func (b *Bus) logIn(from *frames, local net.Conn) error {
	greeting, _, err := from.next()
	if err != nil {
		return err
	}
	var peer server.Info
	if err := json.Unmarshal(bytes.TrimPrefix(greeting, []byte("INFO ")), &peer); err != nil {
		return fmt.Errorf("read the greeting of a route: %w", err)
	}
	connect, _ := json.Marshal(map[string]any{
		"user": routeUser, "pass": b.secret, "name": peer.ID, "cluster": clusterName, "echo": true, "headers": true,
	})
	info, _ := json.Marshal(server.Info{
		ID: peer.ID, Name: peer.Name, Proto: peer.Proto, Cluster: clusterName, Host: "127.0.0.1", Headers: true,
		LN: peer.LN, LNOC: peer.LNOC, LNOCU: peer.LNOCU, GossipMode: gossipOff,
	})
	_, err = fmt.Fprintf(local, "CONNECT %s\r\nINFO %s\r\n", connect, info)
	return err
}

type frameKind int

const (
	otherFrame frameKind = iota // stays on its node
	messageFrame
	interestFrame
)

// frames splits the route protocol of NATS.
type frames struct {
	source     io.Reader
	beforeRead func() error // runs before anything that may block
	in         *bufio.Reader
	frame      []byte
}

func newFrames(source io.Reader) *frames {
	f := &frames{source: source, beforeRead: func() error { return nil }}
	f.in = bufio.NewReaderSize(f, frameBuffer)
	return f
}

func (f *frames) Read(p []byte) (int, error) {
	if err := f.beforeRead(); err != nil {
		return 0, err
	}
	return f.source.Read(p)
}

// next returns a line with its payload, which is valid until the next call.
func (f *frames) next() ([]byte, frameKind, error) {
	line, err := f.in.ReadSlice('\n')
	if err != nil {
		return nil, otherFrame, err
	}
	switch string(line[:min(4, len(line))]) {
	case "RS+ ", "RS- ", "LS+ ", "LS- ":
		// RS+ ACCOUNT SUBJECT [QUEUE WEIGHT]
		if fields := bytes.Fields(line); len(fields) < 4 || !bytes.HasPrefix(fields[3], []byte(LocalQueue)) {
			return line, interestFrame, nil
		}
	case "RMSG", "HMSG", "LMSG":
		size, err := strconv.Atoi(string(bytes.TrimSpace(line[bytes.LastIndexByte(line, ' ')+1:])))
		if err != nil || size < 0 || size > 2*MaxMessage { // servers add headers
			return nil, otherFrame, errors.New("a message of a route has an invalid size")
		}
		size += len("\r\n")
		f.frame = slices.Grow(append(f.frame[:0], line...), size)[:len(line)+size]
		_, err = io.ReadFull(f.in, f.frame[len(line):])
		return f.frame, messageFrame, err
	}
	return line, otherFrame, nil
}
