package node

import (
	"context"
	"errors"
	"fmt"
	"net/mail"
	"net/url"
	"path/filepath"

	"github.com/erwik/erwik/operate/https"
)

func (s *Config) checkHTTPS() error {
	switch {
	case s.TLSCert != "" && s.TLSKey == "":
		return errors.New("--tls-cert needs --tls-key, the private key of the certificate")
	case s.TLSKey != "" && s.TLSCert == "":
		return errors.New("--tls-key needs --tls-cert, the certificate")
	case s.ACME == https.ACME{}:
		return nil
	case !s.ACME.Enabled:
		return errors.New("--acme-directory and --acme-email need --acme")
	case s.TLSCert != "":
		return errors.New("--acme and --tls-cert: use only one of them")
	}
	if u, err := url.Parse(s.ACME.Directory); s.ACME.Directory != "" && (err != nil || u.Scheme != "https" || u.Host == "") {
		return fmt.Errorf("--acme-directory %q: want an https:// URL", s.ACME.Directory)
	}
	if a, err := mail.ParseAddress(s.ACME.Email); s.ACME.Email != "" && (err != nil || a.Address != s.ACME.Email) {
		return fmt.Errorf("--acme-email %q: want an address such as admin@wiki.example", s.ACME.Email)
	}
	hosts, err := https.Hosts(s.URLs)
	if err != nil {
		return fmt.Errorf("--acme: --url %w", err)
	}
	if len(hosts) == 0 {
		return errors.New("--acme needs --url with the name to certify, such as https://wiki.example")
	}
	return nil
}

func (n *Node) readCertificate() (err error) {
	switch s := &n.cfg; {
	case s.ACME.Enabled:
		hosts, err := https.Hosts(s.URLs)
		if err != nil {
			return err
		}
		n.certificate = https.FromACME(s.ACME, hosts, filepath.Join(s.Data, "acme"))
		n.serviceCertificates = https.ForServices(s.ACME, filepath.Join(s.Data, "acme"), n.log)
		n.onClose(n.serviceCertificates.Close)
	case s.TLSCert != "":
		if n.certificate, err = https.FromFiles(s.TLSCert, s.TLSKey); err != nil {
			return err
		}
	default:
		return nil
	}
	n.https = n.certificate.TLSConfig()
	if n.serviceCertificates != nil {
		n.serviceCertificates.Extend(n.https)
	}
	return nil
}

func (n *Node) keepCertificate() error {
	if n.certificate != nil {
		n.run(func(ctx context.Context) { n.certificate.Run(ctx, n.log) })
	}
	if n.serviceCertificates != nil {
		n.serviceCertificates.Serve(n.runtime.Serves)
	}
	return nil
}
