package envelope

import (
	"crypto/ed25519"
	"slices"

	"filippo.io/age"
	"filippo.io/age/agessh"
	"golang.org/x/crypto/ssh"

	"github.com/erwik/erwik/storage/format"
)

// A node's ID is its public key, and age can encrypt to such a key. So a stick can be written for any member, even if
// the line has failed before anybody thought of sticks. The keys that age recommends would have to be exchanged first.

// blankTag replaces the hint that age gives of each recipient, by which a finder could match sticks with one another.
const blankTag = "AAAAAA"

// PublicKey returns the ID of the holder of a key.
func PublicKey(key ed25519.PrivateKey) format.NodeID {
	return format.NodeID(key.Public().(ed25519.PublicKey))
}

// wrap returns the stanza that gives the key of a file to one recipient. Its first argument is the hint.
func wrap(to format.NodeID, fileKey []byte) (*age.Stanza, error) {
	public, err := ssh.NewPublicKey(ed25519.PublicKey(to[:]))
	if err != nil {
		return nil, err
	}
	//lint:ignore SA1019 It is deprecated for not being post-quantum, which the manual states. See above for the reason.
	recipient, err := agessh.NewEd25519Recipient(public)
	if err != nil {
		return nil, err
	}
	stanzas, err := recipient.Wrap(fileKey)
	if err != nil {
		return nil, err
	}
	return stanzas[0], nil
}

type recipients []format.NodeID

// Wrap implements [age.Recipient]. It skips IDs that are no keys: a member can admit those, but nobody can be one.
func (r recipients) Wrap(fileKey []byte) (stanzas []*age.Stanza, _ error) {
	for _, id := range r {
		if stanza, err := wrap(id, fileKey); err == nil {
			stanza.Args[0] = blankTag
			stanzas = append(stanzas, stanza)
		}
	}
	return stanzas, nil
}

// identity tries every stanza, since they have no hints.
type identity struct {
	inner age.Identity
	tag   string
}

func newIdentity(key ed25519.PrivateKey) (identity, error) {
	sample, err := wrap(PublicKey(key), make([]byte, 16))
	if err != nil {
		return identity{}, err
	}
	inner, err := agessh.NewEd25519Identity(key)
	return identity{inner, sample.Args[0]}, err
}

// Unwrap implements [age.Identity].
func (i identity) Unwrap(stanzas []*age.Stanza) ([]byte, error) {
	if len(stanzas) > MaxRecipients {
		return nil, ErrDamaged
	}
	var hinted []*age.Stanza
	for _, s := range stanzas {
		if len(s.Args) > 0 {
			hinted = append(hinted, &age.Stanza{Type: s.Type, Args: slices.Concat([]string{i.tag}, s.Args[1:]), Body: s.Body})
		}
	}
	return i.inner.Unwrap(hinted)
}
