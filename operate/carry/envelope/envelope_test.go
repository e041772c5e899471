package envelope

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"io"
	"slices"
	"testing"

	"github.com/erwik/erwik/storage/format"
)

func keyOf(n byte) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{n}, ed25519.SeedSize))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// sample is from the key 1 to the key 2, and to an ID that is no key.
func sample() []byte {
	return must(Seal(keyOf(1), []format.NodeID{{}, PublicKey(keyOf(2))}, []byte("header"), []byte("body")))
}

func TestOnlyRecipientsOpen(t *testing.T) {
	letter := must(must(NewOpener(keyOf(3), keyOf(2))).Open(sample()))
	if letter.Writer != PublicKey(keyOf(1)) || string(letter.Header) != "header" || string(letter.Body) != "body" {
		t.Errorf("got %+v", letter)
	}
	if _, err := must(NewOpener(keyOf(3))).Open(sample()); !errors.Is(err, ErrNotAddressed) {
		t.Errorf("another key: %v", err)
	}
	if bytes.Contains(sample(), []byte(must(newIdentity(keyOf(2))).tag)) {
		t.Error("the file hints at its recipient")
	}
}

func TestLargestHeaderIsAtTheStart(t *testing.T) {
	to := slices.Repeat([]format.NodeID{PublicKey(keyOf(2))}, MaxRecipients)
	file := must(Seal(keyOf(1), to, make([]byte, maxHeader), make([]byte, StartSize)))
	if letter, err := must(NewOpener(keyOf(2))).Header(file[:StartSize]); err != nil || len(letter.Header) != maxHeader {
		t.Errorf("%d bytes: %v", len(letter.Header), err)
	}
}

// Anybody can encrypt, so the signature must cover every byte.
func TestEveryChangeIsNoticed(t *testing.T) {
	opener := must(NewOpener(keyOf(2)))
	plain := must(io.ReadAll(must(opener.decrypt(sample()))))
	for i := range plain {
		changed, want := slices.Clone(plain), ErrDamaged
		changed[i]++
		if i == len(magic) {
			want = ErrNewer
		}
		if _, err := opener.Open(must(encrypt([]format.NodeID{PublicKey(keyOf(2))}, changed))); !errors.Is(err, want) {
			t.Errorf("byte %d: %v", i, err)
		}
	}
}

//suite:decoders
func FuzzOpen(f *testing.F) {
	opener := must(NewOpener(keyOf(2)))
	f.Add(sample())
	f.Add(must(io.ReadAll(must(opener.decrypt(sample())))))
	f.Fuzz(func(t *testing.T, data []byte) {
		if letter, err := opener.Open(data); err == nil && string(letter.Body) != "body" {
			t.Errorf("as a file: %+v", letter)
		}
		if letter, _, err := readHeader(bytes.NewReader(data)); err == nil && letter.Writer == PublicKey(keyOf(1)) && string(letter.Header) != "header" {
			t.Errorf("as its content: %+v", letter)
		}
	})
}
