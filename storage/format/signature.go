package format

import (
	"crypto/ed25519"
	"fmt"
	"slices"

	voi "github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
)

// Complete sets the fields that depend on the content: SHA256 and Tree. The sum is that
// of [ContentSum], or zero if the caller does not know it. A stub is complete already.
func (c *Commit) Complete(content []byte, sum [32]byte) {
	if c.Erased {
		return
	}
	if c.SHA256 = sum; sum == [32]byte{} {
		c.SHA256 = ContentSum(c.Kind, c.Path, content)
	}
	c.Tree = buildTree(c.Kind, c.Path, content, nil)
}

// Buffers holds memory that is reused from one commit to the next. The zero value is
// ready for use.
type Buffers struct {
	payload, signed, whole []byte

	signer   NodeID                 // of the last commit that was verified
	expanded *voi.ExpandedPublicKey // its key, from its second commit in a row on
}

// signedBy is [SignedBy] for the message in buf. It is faster for many commits of one node.
func (buf *Buffers) signedBy(id NodeID, sig *[ed25519.SignatureSize]byte) bool {
	switch {
	case id != buf.signer:
		buf.signer, buf.expanded = id, nil
	case buf.expanded == nil:
		buf.expanded, _ = voi.NewExpandedPublicKey(id[:]) // nil if the key is no point
	}
	if buf.expanded == nil {
		return SignedBy(id, buf.signed, sig)
	}
	return voi.VerifyExpandedWithOptions(buf.expanded, buf.signed, sig[:], &voi.Options{Verify: voi.VerifyOptionsStdLib})
}

// writePayload encodes the signed part of c. It returns the place of the signature.
func (buf *Buffers) writePayload(c *Commit) (signatureAt int) {
	buf.payload, signatureAt = c.appendPayload(slices.Grow(buf.payload[:0], 1024+len(c.Message)))
	buf.signed = appendSigned(slices.Grow(buf.signed[:0], 128), buf.payload)
	return signatureAt
}

// Sign signs a complete commit and sets its hash.
func (c *Commit) Sign(key ed25519.PrivateKey, buf *Buffers) {
	at := buf.writePayload(c)
	copy(c.Signature[:], ed25519.Sign(key, buf.signed))
	c.Hash = c.hashWith(buf, at)
}

// hashWith returns the hash of the commit whose payload is in buf.
func (c *Commit) hashWith(buf *Buffers, at int) Hash {
	whole := append(slices.Grow(buf.whole[:0], len(buf.payload)+400), buf.payload[:at]...)
	whole = appendSignature(whole, c.Log.Node, &c.Signature)
	buf.whole = append(whole, buf.payload[at:]...)
	return HashObject("commit", buf.whole)
}

// Verify returns an error unless the owner of the log signed c with this content. It
// does not check other commits.
func (c *Commit) Verify(content []byte) error {
	if len(content) > MaxContent {
		return fmt.Errorf("%w: content of %d bytes, at most %d", ErrTooLarge, len(content), MaxContent)
	}
	if err := c.CheckFields(); err != nil {
		return err
	}
	if err := c.checkStub(content); err != nil {
		return err
	}
	if !c.Erased && c.SHA256 != ContentSum(c.Kind, c.Path, content) {
		return fmt.Errorf("%w: SHA-256 of commit %s does not match its content", ErrInvalid, c.Hash)
	}
	if !c.Erased && c.Tree != buildTree(c.Kind, c.Path, content, nil) {
		return fmt.Errorf("%w: tree of commit %s does not match its content", ErrInvalid, c.Hash)
	}
	var buf Buffers
	if c.ComputeHash(&buf) != c.Hash {
		return fmt.Errorf("%w: commit has another hash than %s", ErrInvalid, c.Hash)
	}
	return c.verifySignature(&buf)
}

func (c *Commit) verifySignature(buf *Buffers) error {
	if !buf.signedBy(c.Log.Node, &c.Signature) {
		return fmt.Errorf("%w: signature of log %s, sequence %d", ErrInvalid, c.Log, c.Sequence)
	}
	return nil
}

// Rebuild completes a record that was read from a log entry, and checks its signature. If
// the record has a hash already, it must match.
func (r Record) Rebuild(buf *Buffers) error {
	if len(r.Content) > MaxContent {
		return fmt.Errorf("%w: content of %d bytes, at most %d", ErrTooLarge, len(r.Content), MaxContent)
	}
	if err := r.CheckFields(); err != nil {
		return err
	}
	if err := r.checkStub(r.Content); err != nil {
		return err
	}
	r.Complete(r.Content, [32]byte{})
	at := buf.writePayload(r.Commit)
	if err := r.verifySignature(buf); err != nil {
		return err
	}
	expected := r.Hash
	if r.Hash = r.hashWith(buf, at); !expected.IsZero() && r.Hash != expected {
		return fmt.Errorf("%w: hash of commit %s is %s", ErrInvalid, expected, r.Hash)
	}
	return nil
}

// Check is Rebuild without shared buffers.
func (r Record) Check() error { return r.Rebuild(&Buffers{}) }

// ComputeHash returns the hash of a signed commit.
func (c *Commit) ComputeHash(buf *Buffers) Hash { return c.hashWith(buf, buf.writePayload(c)) }

// Objects returns the git objects of c. Each comes after the objects that it contains.
func (c *Commit) Objects(content []byte) []Object {
	var all []Object
	buildTree(c.Kind, c.Path, content, func(o Object) { all = append(all, o) })
	return append(all, Object{"commit", c.Hash, c.Encode()})
}

// SignedBy reports whether sig is the Ed25519 signature (RFC 8032) of message by a node.
//
// It accepts exactly what [ed25519.Verify] accepts, also where implementations differ.
// Otherwise nodes could disagree about a commit forever.
func SignedBy(id NodeID, message []byte, sig *[ed25519.SignatureSize]byte) bool {
	return voi.VerifyWithOptions(id[:], message, sig[:], &voi.Options{Verify: voi.VerifyOptionsStdLib})
}
