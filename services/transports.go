package services

import (
	"context"
	"net/http"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/grpcwire"
	"github.com/erwik/erwik/internal/lib/h2c"
	"github.com/erwik/erwik/internal/lib/upstream"
)

// transports has one for each protocol of instances, with the same dialer and limits.
type transports struct{ http1, http2 upstream.Pool }

// toInstances returns the transports to the programs that this node calls itself.
func toInstances(general *http.Transport) transports {
	return transports{upstream.New(general), h2c.NewTransport(general)}
}

// toNodes returns transports to other nodes. Only they get pings: gRPC's servers punish those.
func toNodes(general *http.Transport) transports {
	shared := h2c.NewTransport(general)
	shared.HTTP2.SendPingTimeout, shared.HTTP2.PingTimeout = pingAfter, answerTime
	return transports{general, shared}
}

// withoutTimeout returns a transport that waits for a response as long as the request's context lasts.
func withoutTimeout(general *http.Transport) *http.Transport {
	patient := general.Clone()
	patient.ResponseHeaderTimeout = 0
	return patient
}

// ownTimeout returns the time that a gRPC client has given its call. It replaces answerTime, because a server sends
// no header before its first message, for which a watch may wait for hours.
func ownTimeout(r *http.Request, i *Instance) (timeout time.Duration, found bool) {
	if i.Protocol != api.H2C || !grpcwire.Is(r.Header) {
		return 0, false
	}
	return grpcwire.Timeout(r.Header)
}

// callRegistered sends a request to a program that this node calls itself.
func (g *gateway) callRegistered(r *http.Request, i *Instance) (*http.Response, error) {
	timeout, found := ownTimeout(r, i)
	if !found {
		return g.direct.of(i).RoundTrip(r)
	}
	// The call is cancelled, as by its client: a short deadline is no fault of the instance.
	ctx, cancel := context.WithCancel(r.Context())
	defer time.AfterFunc(timeout, cancel).Stop()
	return g.untimed.RoundTrip(r.WithContext(ctx))
}

func (t transports) of(i *Instance) http.RoundTripper {
	if i.Protocol == api.H2C {
		return t.http2
	}
	return t.http1
}

func (t transports) closeIdle() {
	t.http1.CloseIdleConnections()
	t.http2.CloseIdleConnections()
}

// nodeStreams limits a connection from another node. Many clients share it, so its window has room for all streams:
// those that an instance does not read hold up no other.
func nodeStreams() *http.HTTP2Config {
	return &http.HTTP2Config{
		MaxConcurrentStreams: maxStreams, MaxReceiveBufferPerStream: h2c.StreamWindow,
		MaxReceiveBufferPerConnection: maxStreams * h2c.StreamWindow,
	}
}
