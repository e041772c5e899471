package grpcwire

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
)

// HealthPath is that of gRPC's standard health check.
const HealthPath = "/grpc.health.v1.Health/Check"

// Its messages, each after a flag and a length.
const (
	wholeServer = "\x00\x00\x00\x00\x00"
	serving     = "\x00\x00\x00\x00\x02\x08\x01"
)

// ErrNotServing means that a server has responded to its health check, but not as a healthy one.
var ErrNotServing = errors.New("its gRPC health check does not return SERVING")

// CheckHealth asks a server about its health as a whole.
func CheckHealth(ctx context.Context, transport http.RoundTripper, host string) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+host+HealthPath, strings.NewReader(wholeServer))
	if err != nil {
		return err
	}
	r.Header.Set("Content-Type", mediaType)
	r.Header.Set("Te", "trailers")
	response, err := transport.RoundTrip(r)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	message, err := io.ReadAll(io.LimitReader(response.Body, maxMessage))
	if err != nil {
		return err
	}
	if string(message) != serving || Outcome(response) != http.StatusOK {
		return ErrNotServing
	}
	return nil
}
