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
	key := strings.TrimSpace(string(text))
	if len(key) < 32 || strings.ContainsFunc(key, isUnsendable) {
		return "", fmt.Errorf("operator key %s: damaged; delete the file, and the node creates a new one", path)
	}
	return key, nil
}

// isUnsendable reports whether HTTP allows a character in no header.
func isUnsendable(r rune) bool { return r < ' ' && r != '\t' || r == 0x7f }
