// This file reads and creates the operator key of a data directory.

package datadir

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// ReadOrCreateOperatorKey reads the operator key, or creates it.
func ReadOrCreateOperatorKey(dir string) (string, error) {
	key, err := ReadOperatorKey(dir)
	if !errors.Is(err, os.ErrNotExist) {
		return key, err
	}
	key = rand.Text() + rand.Text()
	if err := WriteSecret(nil, dir, OperatorKeyName, []byte(key+"\n")); err != nil {
		return "", fmt.Errorf("create operator key: %w", err)
	}
	return key, nil
}

// ReadOperatorKey returns the operator key of the node with this data directory.
func ReadOperatorKey(dir string) (string, error) {
	path := filepath.Join(dir, OperatorKeyName)
	text, err := os.ReadFile(path)
	if err != nil {
		return "", fmt.Errorf("read operator key: %w", err)
	}
	key, ok := ParseOperatorKey(text)
	if !ok {
		return "", fmt.Errorf("operator key %s: damaged; delete the file, and the node creates a new one", path)
	}
	return key, nil
}

// ParseOperatorKey returns the key in the content of OperatorKeyName, or false if no node would start with it.
func ParseOperatorKey(content []byte) (key string, ok bool) {
	key = strings.TrimSpace(string(content))
	return key, len(key) >= 32 && !strings.ContainsFunc(key, isUnsendable)
}

// isUnsendable reports whether HTTP allows a character in no header.
func isUnsendable(r rune) bool { return r < ' ' && r != '\t' || r == 0x7f }
