package https

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/lib/textfile"
)

const (
	// Polling also notices the swapped symbolic links of certbot and Kubernetes.
	reloadEvery = 5 * time.Second
	maxPEM      = 1 << 20
)

// FromFiles returns a keeper that follows a PEM certificate chain and its key. Both must be valid now.
func FromFiles(certFile, keyFile string) (*Keeper, error) {
	source := files{certFile, keyFile}
	cert, err := source.load()
	if err != nil {
		return nil, err
	}
	k := &Keeper{source: source}
	k.current.Store(cert)
	return k, nil
}

type files struct{ cert, key string }

func (f files) load() (*tls.Certificate, error) {
	chain, chainErr := readPEM(f.cert)
	key, keyErr := readPEM(f.key)
	if err := errors.Join(chainErr, keyErr); err != nil {
		return nil, fmt.Errorf("read HTTPS certificate: %w", err)
	}
	cert, err := tls.X509KeyPair(chain, key)
	if err != nil {
		return nil, fmt.Errorf("read HTTPS certificate %s: %w", f.cert, err)
	}
	return &cert, nil
}

// readPEM decodes a byte order mark, which would hide the first block. What stands between the blocks need not be UTF-8.
func readPEM(name string) ([]byte, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(textfile.NewUncheckedReader(file), maxPEM+1))
	if len(text) > maxPEM {
		return nil, fmt.Errorf("%s is larger than %d MiB", name, maxPEM>>20)
	}
	return text, err
}

func (f files) refresh(_ context.Context, current *tls.Certificate) (*tls.Certificate, time.Duration, error) {
	cert, err := f.load()
	if err != nil || slices.EqualFunc(cert.Certificate, current.Certificate, bytes.Equal) {
		return nil, reloadEvery, err
	}
	return cert, reloadEvery, nil
}

func (f files) advice() string {
	return fmt.Sprintf("put a new certificate in %s and its key in %s; no restart is needed", f.cert, f.key)
}
