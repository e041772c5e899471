package services

import (
	"net/http"

	"github.com/erwik/erwik/internal/api"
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
