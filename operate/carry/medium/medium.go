// Package medium keeps opaque files in a folder on a stick.
//
// A node often cannot see the stick: it runs as another user, in a container or in a sandbox. So the command works on
// the [Folder], and lends it to the node over HTTP; see [Host] and [Lend].
package medium

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"

	"github.com/erwik/erwik/storage/format"
)

// MaxFiles bounds the files of a medium. A folder of FAT32 holds 16,383 with such names.
const MaxFiles = 16_000

// ErrFull means that a file does not fit.
var ErrFull = errors.New("the stick is full")

// Medium is a set of files whose names come from [NewName]. One goroutine uses it at a time.
type Medium interface {
	List() ([]string, error)
	// Read returns the start of a file.
	Read(name string, maxBytes int) ([]byte, error)
	// Write adds a file, whole or not at all.
	Write(name string, data []byte) error
	Remove(name string) error
	// Sync returns when all changes would survive the removal of the stick.
	Sync() error
}

// saltSize is the number of random bytes in a name. As many follow that depend on the writer.
const saltSize = 8

// NewName returns a name that looks random to all who do not know the ID of its writer.
func NewName(writer format.NodeID) string {
	salt := make([]byte, saltSize)
	rand.Read(salt) // it never fails
	return nameOf(writer, salt)
}

func nameOf(writer format.NodeID, salt []byte) string {
	mac := hmac.New(sha256.New, writer[:])
	mac.Write(salt)
	return hex.EncodeToString(salt) + hex.EncodeToString(mac.Sum(nil)[:saltSize])
}

// IsNamedBy tells a damaged file of a member from one of another wiki. It proves nothing.
func IsNamedBy(name string, writer format.NodeID) bool {
	raw, _ := hex.DecodeString(name)
	return isName(name) && name == nameOf(writer, raw[:saltSize])
}

func isName(name string) bool {
	raw, err := hex.DecodeString(name)
	return err == nil && len(raw) == 2*saltSize
}
