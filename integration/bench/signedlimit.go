//go:build linux

package main

import (
	"crypto/ed25519"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/storage/format"
)

// signedLimit does what the API and the format of a commit demand, and nothing else. It decodes JSON, hashes the
// text, signs a commit that names the one before, and writes its six keys in one synced batch.
type signedLimit struct {
	db  *pebble.DB
	key ed25519.PrivateKey

	mu      sync.Mutex
	last    format.Commit
	buffers format.Buffers
}

func newSignedLimit(db *pebble.DB) *signedLimit {
	return &signedLimit{db: db, key: ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))}
}

func (l *signedLimit) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var save struct {
		Text, Author string
		Base         []string
	}
	if err := json.NewDecoder(r.Body).Decode(&save); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	text := []byte(save.Text)
	path := strings.TrimPrefix(r.URL.Path, "/-/api/v1/pages/") + ".md"
	c := format.Commit{Kind: format.KindPage, Path: path, Author: format.Ident{Name: save.Author}}
	c.Complete(text, [32]byte{})
	l.sign(&c)
	if err := l.write(&c, text); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	fmt.Fprintf(w, "%s\n", c.Hash)
}

func (l *signedLimit) sign(c *format.Commit) {
	l.mu.Lock()
	defer l.mu.Unlock()
	c.Sequence, c.Previous = l.last.Sequence+1, l.last.Hash
	c.Sign(l.key, &l.buffers)
	l.last = *c
}

func (l *signedLimit) write(c *format.Commit, text []byte) error {
	batch := l.db.NewBatch()
	defer batch.Close()
	arrival := binary.BigEndian.AppendUint64(nil, c.Sequence)
	err := errors.Join(
		batch.Set(fmt.Appendf(nil, "1%s\x00c%s", c.Path, arrival), c.AppendEntry(nil), nil),
		batch.Set(fmt.Appendf(nil, "1%s\x00t%s", c.Path, arrival), text, nil),
		batch.Set(append([]byte("2"), c.Hash[:]...), arrival, nil),
		batch.Set(append([]byte("3"), arrival...), c.Hash[:], nil),
		batch.Set([]byte("5"+c.Path), c.Hash[:], nil),
		batch.Set(append([]byte("6"), arrival...), c.Hash[:], nil),
	)
	if err != nil {
		return err
	}
	return batch.Commit(pebble.Sync)
}
