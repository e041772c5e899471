package cluster

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/events/wire"
	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/storage"
)

// ALPN names of the protocols on the port (RFC 7301).
const (
	protoLink = "erwik-link"
	protoPull = "erwik-pull"
	protoJoin = "erwik-join"
	protoFile = "erwik-file"
	// protoQuorum joins the voters; see package quorum.
	protoQuorum = "erwik-quorum"
	// protoCall carries calls of services; see relay.go.
	protoCall = "erwik-call"
	// protoTunnel carries a TLS connection between two nodes without a link; see relay.go.
	protoTunnel = "erwik-tunnel"
	// protoBack is a connection that its listener has asked for; see dialback.go.
	protoBack = "erwik-back"
)

var errNotAdmitted = errors.New("cluster: node is not a member")

// unknownNodeError is errNotAdmitted for a node that never was a member.
type unknownNodeError struct{ id storage.NodeID }

func (e unknownNodeError) Error() string {
	return fmt.Sprintf("%v, and never was: %s", errNotAdmitted, e.id)
}

func (unknownNodeError) Unwrap() error { return errNotAdmitted }

// introductionID marks the extension of a certificate that holds an introduction. It is below
// the arc for examples, because only erwik reads it.
var introductionID = asn1.ObjectIdentifier{2, 999, 1}

// maxIntroduction is in bytes. See mesh.Core.Introduction.
const maxIntroduction = 16 << 10

// certificate wraps the node's key, its capabilities, and an introduction if it is not empty. All its
// other fields are ignored.
func (n *Node) certificate(introduction []byte) (tls.Certificate, error) {
	key := n.key
	template := x509.Certificate{
		SerialNumber: big.NewInt(1),
		NotBefore:    time.Unix(0, 0),
		NotAfter:     time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC),
	}
	if len(introduction) > 0 {
		template.ExtraExtensions = []pkix.Extension{{Id: introductionID, Value: introduction}}
	}
	template.ExtraExtensions = append(template.ExtraExtensions, pkix.Extension{Id: capabilitiesID, Value: n.announcement()})
	der, err := x509.CreateCertificate(rand.Reader, &template, &template, key.Public(), key)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("create node certificate: %w", err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, nil
}

// peerKey returns the verified key of the far end.
func peerKey(state tls.ConnectionState) (id storage.NodeID, err error) {
	if len(state.PeerCertificates) != 1 {
		return id, fmt.Errorf("cluster: %d certificates, want 1", len(state.PeerCertificates))
	}
	key, ok := state.PeerCertificates[0].PublicKey.(ed25519.PublicKey)
	if !ok || len(key) != len(id) {
		return id, errors.New("cluster: certificate key is not Ed25519")
	}
	copy(id[:], key)
	return id, nil
}

// baseTLS is the configuration of both ends. X25519 alone makes the handshake a third
// shorter on slow links, without post-quantum security.
func (n *Node) baseTLS(proto string) *tls.Config {
	return &tls.Config{
		MinVersion:             tls.VersionTLS13,
		Certificates:           []tls.Certificate{n.cert},
		NextProtos:             []string{proto},
		CurvePreferences:       []tls.CurveID{tls.X25519},
		SessionTicketsDisabled: true,
	}
}

// serverTLS is the listener's configuration for the protocol proto.
func (n *Node) serverTLS(proto string) *tls.Config {
	c := n.baseTLS(proto)
	c.ClientAuth = tls.RequireAnyClientCert
	c.VerifyConnection = func(state tls.ConnectionState) error {
		id, err := peerKey(state)
		if err != nil {
			return err
		}
		if id == n.self {
			return errors.New("cluster: far end is this node itself")
		}
		if err := n.checkCertificate(id, state); err != nil && proto != protoJoin { // a join is told the reason
			return err
		}
		if proto == protoLink && !n.cfg.Store.IsMember(id) && n.introduced(id, state.PeerCertificates[0]) {
			return nil
		}
		if proto == protoBack && n.dialBacks.expects(id) { // as if this node had dialed
			return nil
		}
		if proto != protoJoin && !n.awaitAdmission(id) {
			n.count("not_admitted")
			if !n.cfg.Store.Accepts(id) {
				return unknownNodeError{id}
			}
			return fmt.Errorf("%w: %s", errNotAdmitted, id)
		}
		return nil
	}
	return c
}

// introduced reports whether the introduction in a certificate makes a node known.
func (n *Node) introduced(id storage.NodeID, cert *x509.Certificate) (known bool) {
	for _, e := range cert.Extensions {
		if !e.Id.Equal(introductionID) || len(e.Value) > maxIntroduction || n.cfg.Store.IsBanned(id) {
			continue
		}
		var entries []*replicated.Entry
		r := wire.NewReader(e.Value)
		for r.Err() == nil && r.Len() > 0 && len(entries) < mesh.MaxIntroduction { // each costs a check of signatures
			entries = append(entries, replicated.Read(&r))
		}
		if r.Done() == nil {
			n.do(func(c *mesh.Core, now mesh.Time) { known = c.Introduce(now, id, entries...) })
		}
	}
	return known
}

// introduction returns the certificate for the first link with a node.
func (n *Node) introduction(to storage.NodeID) tls.Certificate {
	var b []byte
	n.do(func(c *mesh.Core, _ mesh.Time) {
		for _, e := range c.Introduction(to) {
			b = e.Append(b)
		}
	})
	if len(b) > 0 && len(b) <= maxIntroduction {
		if cert, err := n.certificate(b); err == nil {
			return cert
		}
	}
	return n.cert
}

// awaitAdmission reports whether a node is a member. A new member may dial before its
// admission has reached this node, so the handshake waits up to admissionWait.
func (n *Node) awaitAdmission(id storage.NodeID) bool {
	late := time.NewTimer(admissionWait)
	defer late.Stop()
	for {
		changed := n.admissions.Changed()
		if n.cfg.Store.IsMember(id) {
			return true
		}
		if n.cfg.Store.IsBanned(id) {
			return false
		}
		select {
		case <-changed:
		case <-late.C:
			return false
		case <-n.ctx.Done():
			return false
		}
	}
}

// clientTLS is the dialer's configuration for the node want; zero accepts any node.
func (n *Node) clientTLS(proto string, want storage.NodeID) *tls.Config {
	c := n.baseTLS(proto)
	c.ServerName = "erwik"
	if proto == protoLink {
		c.Certificates = []tls.Certificate{n.introduction(want)}
	}
	c.InsecureSkipVerify = true // VerifyConnection checks the key
	c.VerifyConnection = func(state tls.ConnectionState) error {
		id, err := peerKey(state)
		if err != nil {
			return err
		}
		if state.NegotiatedProtocol != proto {
			return fmt.Errorf("cluster: far end uses protocol %q, want %q", state.NegotiatedProtocol, proto)
		}
		if !want.IsZero() && id != want && proto == protoJoin {
			err := fmt.Errorf("cluster: node %s… is at this address, but node %s… made the token. Create one on the node that you join: erwik token", id.Short(), want.Short())
			return cause.Mark(err, cause.ErrJoinRefused)
		}
		if !want.IsZero() && id != want {
			return cause.Mark(otherNodeError{id, want}, cause.ErrOtherKey)
		}
		return n.checkCertificate(id, state)
	}
	return c
}
