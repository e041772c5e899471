package https

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/crypto/acme"

	"github.com/erwik/erwik/storage/datadir"
)

const (
	accountFile     = "account.pem"
	certificateFile = "certificate.pem" // the key and its chain, so that one rename replaces both
)

// order obtains a certificate. If only storing it fails, it returns both the certificate and the error.
func (a *authority) order(ctx context.Context) (*tls.Certificate, error) {
	client, err := a.register(ctx)
	if err != nil {
		return nil, fmt.Errorf("register: %w", err)
	}
	order, err := client.AuthorizeOrder(ctx, acme.DomainIDs(a.hosts...))
	if err != nil {
		return nil, err
	}
	for _, authorization := range order.AuthzURLs {
		if err := a.validate(ctx, client, authorization); err != nil {
			return nil, err
		}
	}
	if _, err := client.WaitOrder(ctx, order.URI); err != nil {
		return nil, err
	}
	bundle, err := a.finalize(ctx, client, order)
	if err != nil {
		return nil, err
	}
	cert, err := tls.X509KeyPair(bundle, bundle)
	if err != nil {
		return nil, err
	}
	return &cert, a.store(a.file, bundle)
}

func (a *authority) register(ctx context.Context) (*acme.Client, error) {
	key, err := a.accountKey()
	if err != nil {
		return nil, err
	}
	client, account := &acme.Client{Key: key, DirectoryURL: a.Directory, UserAgent: "erwik"}, &acme.Account{}
	if a.Email != "" {
		account.Contact = []string{"mailto:" + a.Email}
	}
	if _, err := client.Register(ctx, account, acme.AcceptTOS); err != nil && !errors.Is(err, acme.ErrAccountAlreadyExists) {
		return nil, err
	}
	return client, nil
}

func (a *account) accountKey() (*ecdsa.PrivateKey, error) {
	a.creating.Lock()
	defer a.creating.Unlock()
	text, err := readPEM(filepath.Join(a.dir, accountFile))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	if block, _ := pem.Decode(text); block != nil {
		if key, err := x509.ParseECPrivateKey(block.Bytes); err == nil {
			return key, nil
		}
	}
	key, text, err := newKey()
	if err != nil {
		return nil, err
	}
	return key, a.store(accountFile, text)
}

// validate proves control of one name with the TLS-ALPN-01 challenge, which needs no second port.
func (a *authority) validate(ctx context.Context, client *acme.Client, url string) error {
	authorization, err := client.GetAuthorization(ctx, url)
	if err != nil || authorization.Status == acme.StatusValid {
		return err
	}
	at := slices.IndexFunc(authorization.Challenges, func(c *acme.Challenge) bool { return c.Type == "tls-alpn-01" })
	if at < 0 {
		return fmt.Errorf("the authority offers no tls-alpn-01 challenge for %s", authorization.Identifier.Value)
	}
	challenge := authorization.Challenges[at]
	proof, err := client.TLSALPN01ChallengeCert(challenge.Token, authorization.Identifier.Value)
	if err != nil {
		return err
	}
	a.challenge.Store(&proof)
	defer a.challenge.Store(nil)
	if _, err := client.Accept(ctx, challenge); err != nil {
		return err
	}
	_, err = client.WaitAuthorization(ctx, url)
	return err
}

// finalize returns a new key and its chain, as PEM.
func (a *authority) finalize(ctx context.Context, client *acme.Client, order *acme.Order) ([]byte, error) {
	key, bundle, err := newKey()
	if err != nil {
		return nil, err
	}
	request, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{DNSNames: a.hosts}, key)
	if err != nil {
		return nil, err
	}
	chain, _, err := client.CreateCertFromOrder(ctx, order, request, true)
	for _, der := range chain {
		bundle = append(bundle, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})...)
	}
	return bundle, err
}

func newKey() (key *ecdsa.PrivateKey, encoded []byte, err error) {
	if key, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader); err != nil {
		return nil, nil, err
	}
	der, err := x509.MarshalECPrivateKey(key)
	return key, pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der}), err
}

func (a *account) store(name string, content []byte) error {
	if err := os.MkdirAll(a.dir, 0o700); err != nil {
		return err
	}
	return datadir.WriteSecret(nil, a.dir, name, content)
}
