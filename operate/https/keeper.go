// Package https keeps a node's certificate current, from files or from an ACME authority, and
// gives HTTP/2 requests the deadlines of HTTP/1. A failed refresh never replaces a working certificate.
package https

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/acme"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
)

const expiryWarning = 14 * 24 * time.Hour

// source is where certificates come from.
type source interface {
	// refresh returns the certificate that replaces current, or nil, and the time until the next call.
	// Both also count if there is an error.
	refresh(ctx context.Context, current *tls.Certificate) (*tls.Certificate, time.Duration, error)
	// advice tells the operator how to get a new certificate.
	advice() string
}

// Keeper holds the certificate of a node. It is safe for concurrent use.
type Keeper struct {
	source    source
	current   atomic.Pointer[tls.Certificate] // nil until an authority has issued one
	challenge atomic.Pointer[tls.Certificate] // set while an authority validates a name
	failure   atomic.Pointer[string]          // of the last refresh
}

// Run refreshes the certificate until ctx ends. The port must accept connections by then.
func (k *Keeper) Run(ctx context.Context, log *slog.Logger) {
	for ctx.Err() == nil {
		task.Sleep(ctx, k.refresh(ctx, log))
	}
}

func (k *Keeper) refresh(ctx context.Context, log *slog.Logger) time.Duration {
	cert, wait, err := k.source.refresh(ctx, k.current.Load())
	if cert != nil {
		k.current.Store(cert)
		log.Info("new HTTPS certificate", "names", cert.Leaf.DNSNames, "expires", cert.Leaf.NotAfter)
	}
	if err == nil || ctx.Err() != nil {
		k.failure.Store(nil)
	} else if before := k.failure.Swap(new(err.Error())); before == nil || *before != err.Error() {
		log.Error("refresh HTTPS certificate", "err", err)
	}
	return wait
}

// TLSConfig returns a server configuration that always uses the current certificate.
func (k *Keeper) TLSConfig() *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS12, NextProtos: []string{"h2", "http/1.1", acme.ALPNProto}, GetCertificate: k.certificate,
	}
}

func (k *Keeper) certificate(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	cert := k.current.Load()
	if slices.Equal(hello.SupportedProtos, []string{acme.ALPNProto}) {
		cert = k.challenge.Load()
	}
	if cert == nil {
		return nil, errors.New("no certificate yet")
	}
	return cert, nil
}

// Names returns the host names in the current certificate.
func (k *Keeper) Names() []string {
	if cert := k.current.Load(); cert != nil {
		return cert.Leaf.DNSNames
	}
	return nil
}

// Expiry returns when the current certificate expires; without one, the Unix epoch.
func (k *Keeper) Expiry() time.Time {
	if cert := k.current.Load(); cert != nil {
		return cert.Leaf.NotAfter
	}
	return time.Unix(0, 0)
}

// Finding describes the certificate for erwik doctor.
func (k *Keeper) Finding() api.Finding {
	f := api.Finding{Level: api.LevelNote, About: "certificate", Text: "there is no HTTPS certificate yet"}
	if k.current.Load() != nil {
		f.Level, f.Text = api.LevelOK, "the HTTPS certificate expires "+k.Expiry().UTC().Format(time.RFC3339)
	}
	_, manual := k.source.(files)
	failure := k.failure.Load()
	if failure != nil {
		f.Text = fmt.Sprintf("%s; %s", f.Text, *failure)
	}
	if failure != nil || manual && time.Until(k.Expiry()) < expiryWarning {
		f.Level, f.Do = api.LevelAct, k.source.advice()
	}
	return f
}
