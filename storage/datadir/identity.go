package datadir

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/filesys"
)

// NewestFormat is the format to which opening raises a data directory.
const NewestFormat = 10

// The names of files in a data directory, and the content of the first.
const (
	// FormatName has one of the next three lines. From format 4 on, the [FormatLine] of that number precedes it.
	FormatName = "format"
	// OpenText says that the wiki has never had access rules or restrictions of logins.
	OpenText = "erwik data directory, format 1\n"
	// RestrictedText says that it has had some, so that their loss is noticed.
	RestrictedText = "erwik data directory, format 2\n"
	// guardedText is only read, and means the same.
	guardedText = "erwik data directory, format 3\n"
	// UnfinishedText is the content of FormatName while a backup is restored.
	UnfinishedText  = "erwik data directory, unfinished restore\n"
	KeyName         = "node.key"
	OperatorKeyName = "operator.key"
	keyHeader       = "erwik node key 1"
)

// ErrUnfinished means that the restore of a backup was cut off.
var ErrUnfinished = errors.New("storage: unfinished restore")

// CheckFormat checks the format of a data directory. It returns fresh if the
// directory has none yet, ErrFormat if the format is newer than this program, and
// ErrUnfinished if a restore was cut off.
func CheckFormat(fs vfs.FS, dir string) (fresh bool, err error) {
	path := filepath.Join(dir, FormatName)
	b, err := ReadFile(fs, path)
	_, base := SplitFormat(string(b))
	switch {
	case errors.Is(err, os.ErrNotExist):
		return true, nil
	case err != nil:
		return false, err
	case base == OpenText, base == RestrictedText, base == guardedText:
		return false, nil
	case string(b) == UnfinishedText:
		return false, fmt.Errorf("%w: restore the backup again", ErrUnfinished)
	case namesNewerFormat(string(b)):
		return false, fmt.Errorf("%w: %s has %q, this program reads formats 1 to 10. Use a newer erwik. Nothing was changed. "+
			"If no newer one has used the directory, this file is damaged: delete it", ErrFormat, path, strings.TrimSpace(string(b)))
	}
	return false, fmt.Errorf("%w: %s: not a data directory of erwik", ErrCorrupt, path)
}

// Exists reports whether the file FormatName shows that dir is a data directory.
func Exists(dir string) bool {
	fresh, err := CheckFormat(vfs.Default, dir)
	return err == nil && !fresh
}

// FormatLine returns the line of FormatName that names a format.
func FormatLine(number int) string { return fmt.Sprintf("erwik data directory, format %d\n", number) }

// SplitFormat divides the content of FormatName into the number of a format from 4 on, or 0, and the rest.
func SplitFormat(text string) (number int, base string) {
	for number := 4; number <= NewestFormat; number++ {
		if rest, found := strings.CutPrefix(text, FormatLine(number)); found {
			return number, rest
		}
	}
	return 0, text
}

// namesNewerFormat reports whether a later release may have written text. Any other unknown text is damage.
func namesNewerFormat(text string) bool {
	var number int
	_, err := fmt.Sscanf(text, "erwik data directory, format %d", &number)
	return err == nil && number > 3
}

// IsRestricted reports whether a data directory has format 2 or 3, also below a later one.
func IsRestricted(fs vfs.FS, dir string) bool {
	b, err := ReadFile(fs, filepath.Join(dir, FormatName))
	_, base := SplitFormat(string(b))
	return err == nil && (base == RestrictedText || base == guardedText)
}

// lostKeyAdvice keeps the saves that are newer than the backup.
const lostKeyAdvice = "With a backup of this node, run  erwik restore BACKUP --data NEW  and copy node.key from NEW, then delete NEW. " +
	"Do not start NEW, which lacks the later saves. Without such a backup, the wiki can go on with a new key, " +
	"by way of restore --as-new. Keep this directory, and see  erwik help troubleshooting.md#the-nodes-key-is-missing"

// LoadKey reads the key of the node, or makes one if fresh is set. The lines of the
// file are a header, the seed in hex, and 8 bytes of the seed's SHA-256.
func LoadKey(fs vfs.FS, dir string, fresh bool, random io.Reader) (ed25519.PrivateKey, error) {
	path := filepath.Join(dir, KeyName)
	b, err := ReadFile(fs, path)
	if errors.Is(err, os.ErrNotExist) && !fresh {
		return nil, fmt.Errorf("%w: %s is missing. %s", ErrCorrupt, path, lostKeyAdvice)
	}
	if errors.Is(err, os.ErrNotExist) {
		if random == nil {
			random = rand.Reader
		}
		seed := make([]byte, ed25519.SeedSize)
		if _, err := io.ReadFull(random, seed); err != nil {
			return nil, fmt.Errorf("draw a node key: %w", err)
		}
		if err := WriteSecret(fs, dir, KeyName, keyFile(seed)); err != nil {
			return nil, err
		}
		return ed25519.NewKeyFromSeed(seed), nil
	}
	if err != nil {
		return nil, err
	}
	if key, ok := ParseKey(b); ok {
		return key, nil
	}
	return nil, fmt.Errorf("%w: %s does not hold a node key with a matching checksum. %s", ErrCorrupt, path, lostKeyAdvice)
}

// ParseKey returns the key in the content of KeyName, or false if that is damaged.
func ParseKey(content []byte) (key ed25519.PrivateKey, ok bool) {
	lines := strings.Split(string(content), "\n")
	if len(lines) != 4 {
		return nil, false
	}
	seed, err := hex.DecodeString(lines[1])
	if err != nil || len(seed) != ed25519.SeedSize || string(keyFile(seed)) != string(content) {
		return nil, false
	}
	return ed25519.NewKeyFromSeed(seed), true
}

// MendKey writes key to the file KeyName if that is damaged, unreadable or missing, and reports whether it has. It
// fails if dir is no longer the directory of this key.
func MendKey(fs vfs.FS, dir string, key ed25519.PrivateKey) (mended bool, err error) {
	path := filepath.Join(dir, KeyName)
	uncache(fs, path)
	content, readErr := ReadFile(fs, path)
	stored, isIntact := ParseKey(content)
	switch {
	case isIntact && !stored.Equal(key): // no damage does that, and it may be the only copy
		return false, fmt.Errorf("%s holds the key of another node", path)
	case isIntact && readErr == nil:
		return false, nil
	}
	// A key in an emptied directory would begin a new wiki in the name of this node.
	if _, err := fs.Stat(filepath.Join(dir, FormatName)); err != nil && errors.Is(readErr, os.ErrNotExist) {
		return false, fmt.Errorf("%s is missing, as are other files of the data directory", path)
	}
	if err := WriteSecret(fs, dir, KeyName, KeyFile(key)); err != nil {
		return false, fmt.Errorf("%s is damaged or missing: %w", path, err)
	}
	return true, nil
}

// uncache makes the next read of a file come from the disk, as far as the system allows. That read reports any error.
func uncache(fs vfs.FS, path string) {
	if file, err := fs.Open(path); err == nil {
		filesys.Uncache(file.Fd())
		file.Close()
	}
}

// KeyFile returns the content of KeyName for a key.
func KeyFile(key ed25519.PrivateKey) []byte { return keyFile(key.Seed()) }

func keyFile(seed []byte) []byte {
	sum := sha256.Sum256(seed)
	return fmt.Appendf(nil, "%s\n%x\n%x\n", keyHeader, seed, sum[:8])
}
