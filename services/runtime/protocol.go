package runtime

import (
	"context"
	"errors"
	"net"
	"net/http"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/grpcwire"
	"github.com/erwik/erwik/internal/lib/h2c"
	"github.com/erwik/erwik/internal/lib/upstream"
)

// This file has what depends on the protocol of a guest.

func (s *spec) speaksH2C() bool { return s.Protocol == api.H2C }

// newClient returns the transport to the guest.
func (i *instance) newClient() upstream.Pool {
	general := &http.Transport{
		DialContext:         func(ctx context.Context, _, _ string) (net.Conn, error) { return i.guest.Dial(ctx) },
		MaxIdleConnsPerHost: 64, IdleConnTimeout: time.Minute, MaxResponseHeaderBytes: 256 << 10, DisableCompression: true,
	}
	if i.v.Spec.speaksH2C() {
		return h2c.NewTransport(general)
	}
	return upstream.New(general)
}

// checkGreeting is the default check with HTTP/2, because a server of gRPC need not respond to other requests.
func (i *instance) checkGreeting(ctx context.Context) error {
	conn, err := i.guest.Dial(ctx)
	if err != nil || !h2c.Greets(ctx, conn) {
		return errNoResponse
	}
	return nil
}

func (i *instance) checkGRPC(ctx context.Context) error {
	err := grpcwire.CheckHealth(ctx, i.client, "localhost")
	if err != nil && !errors.Is(err, grpcwire.ErrNotServing) {
		return errNoResponse
	}
	return err
}
