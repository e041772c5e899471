package harness

import (
	"crypto/ed25519"
	cryptorand "crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"math/big"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// SecretFile writes a secret as Notepad saves it, and returns the path.
func SecretFile(t testing.TB, text string) string {
	file := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(file, []byte("\ufeff"+text+"\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// PlainFile writes a text to a new file, and returns its path.
func PlainFile(t testing.TB, text string) string { return SourceDir(t, "file", text) + "/file" }

// ContentOf reads a file that has to exist.
func ContentOf(t testing.TB, file string) []byte {
	t.Helper()
	content, err := os.ReadFile(file)
	NoError(t, err)
	return content
}

// SourceDir writes files, given as names and texts in turn, into a new folder.
func SourceDir(t testing.TB, files ...string) string {
	dir := t.TempDir()
	for file := range slices.Chunk(files, 2) {
		name := filepath.Join(dir, file[0])
		NoError(t, os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, []byte(file[1]), 0o644))
	}
	return dir
}

// RandomBytes returns bytes that do not compress. The same length gives the same bytes.
func RandomBytes(n int) []byte {
	rng := rand.New(rand.NewPCG(uint64(n), 3))
	b := make([]byte, n)
	for i := range b {
		b[i] = byte(rng.Uint32())
	}
	return b
}

// Prose is text that packs as text does.
func Prose(n int) string {
	rng := rand.New(rand.NewPCG(4, 4))
	words := strings.Fields("the node keeps every page and sends new ones to its neighbors so that no reader waits for a slow link when there is another way around it")
	var b strings.Builder
	for b.Len() < n+100 {
		fmt.Fprintf(&b, "%s%d ", words[rng.IntN(len(words))], rng.IntN(1000))
	}
	return b.String()[:n+24]
}

// SelfSigned makes a certificate for 127.0.0.1 that ends in an hour.
func SelfSigned(t *testing.T) (certFile, keyFile string) {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour), DNSNames: []string{"localhost"}}
	der, err := x509.CreateCertificate(cryptorand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	secret, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}
	write := func(name, kind string, der []byte) string {
		file := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o600); err != nil {
			t.Fatal(err)
		}
		return file
	}
	return write("cert.pem", "CERTIFICATE", der), write("key.pem", "PRIVATE KEY", secret)
}

// Cached returns a path in the folder that outlasts test runs, where `make test-deps` installs packages.
func Cached(t testing.TB, path string) string {
	t.Helper()
	cache, err := os.UserCacheDir()
	NoError(t, err)
	return filepath.Join(cache, "erwik-tests", path)
}
