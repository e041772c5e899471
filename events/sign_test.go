package events

import (
	"crypto/ed25519"

	"github.com/erwik/erwik/storage/format"
)

// The mesh signs with the functions of its core. These do the same for the tests of the codec.

const recordDomain = "erwik node 1\x00"

// Sign signs the event with the key of its origin.
func (e *Event) Sign(priv ed25519.PrivateKey) {
	var buf [320]byte
	copy(e.Sig[:], ed25519.Sign(priv, e.SignedBytes(buf[:0])))
}

// Verify checks the signature of the origin, and the signature of a new neighbor's
// record. The error is ErrSignature.
func (e *Event) Verify() error {
	var buf [320]byte
	if !format.SignedBy(e.Origin, e.SignedBytes(buf[:0]), &e.Sig) {
		return ErrSignature
	}
	if e.Type == TypeNewNeighbor {
		return e.Neighbor.Verify()
	}
	return nil
}

// SignedBytes appends the signed bytes to dst.
func (r *Record) SignedBytes(dst []byte) []byte {
	return r.appendBody(append(dst, recordDomain...))
}

// Sign signs the record with the node's own key.
func (r *Record) Sign(priv ed25519.PrivateKey) {
	copy(r.Sig[:], ed25519.Sign(priv, r.SignedBytes(nil)))
}

// Verify checks the signature of the node. The error is ErrSignature.
func (r *Record) Verify() error {
	if !format.SignedBy(r.ID, r.SignedBytes(nil), &r.Sig) {
		return ErrSignature
	}
	return nil
}
