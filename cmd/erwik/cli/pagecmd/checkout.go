package pagecmd

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/cmd/erwik/cli/credential"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
)

// checkoutAfterPut is how long a checkout lasts after its first put. Somebody who saves a file several times goes on
// merging; a script that only ever puts is not bound to a get of long ago.
const checkoutAfterPut = 24 * time.Hour

// checkout is the revision of a page that page get has printed, and thus the base of the next page put.
type checkout struct {
	Heads []format.Hash `json:"heads"`
	Sum   string        `json:"sum"` // of the text
	// LacksMerged says that a put was merged. No revision has the user's text then, so a further put has no base.
	LacksMerged bool      `json:"lacks_merged,omitempty"`
	Expires     time.Time `json:"expires,omitzero"`
}

func sumOf(text []byte) string { return fmt.Sprintf("%x", sha256.Sum256(text)) }

// after returns the checkout that follows a put of text.
func (c checkout) after(saved api.Saved, text []byte, now time.Time) checkout {
	next := checkout{Heads: saved.Heads, Sum: sumOf(text), LacksMerged: saved.Merged, Expires: c.Expires}
	if next.Expires.IsZero() {
		next.Expires = now.Add(checkoutAfterPut)
	}
	return next
}

// checkoutFile is where the user's cache keeps the checkout of one page of one node. It is empty without a cache.
type checkoutFile string

// checkoutOf returns the file for a page of the command's node. Its name does not tell the page's.
func (a app) checkoutOf(name string) checkoutFile {
	cache := cacheOf(a.Getenv)
	node, err := credential.ParseOrigin(a.Node)
	if cache == "" || err != nil {
		return ""
	}
	key := sumOf([]byte(string(node) + "/" + norm.NFC.String(name)))
	return checkoutFile(filepath.Join(cache, "erwik", "checkouts", key))
}

// cacheOf returns the user's cache directory in an environment, or "".
func cacheOf(getenv func(string) string) string {
	switch {
	case getenv("XDG_CACHE_HOME") != "":
		return getenv("XDG_CACHE_HOME")
	case getenv("LocalAppData") != "": // Windows
		return getenv("LocalAppData")
	case getenv("HOME") != "":
		return filepath.Join(getenv("HOME"), ".cache")
	}
	return ""
}

func (f checkoutFile) store(c checkout) error {
	if f == "" {
		return errors.New("remember the revision: neither HOME nor XDG_CACHE_HOME is set")
	}
	data, err := json.Marshal(c)
	if err != nil {
		return err
	}
	dir, name := filepath.Split(string(f))
	if err = os.MkdirAll(dir, 0o700); err == nil {
		err = datadir.WriteSecret(nil, dir, name, data)
	}
	if err != nil {
		return fmt.Errorf("remember the revision: %w", err)
	}
	return nil
}

// load returns the checkout, or nil if there is none.
func (f checkoutFile) load(now time.Time) (*checkout, error) {
	// Any error counts: under sudo -u, HOME may be a directory that this user cannot enter. page get has warned of that.
	if _, err := os.Lstat(string(f)); err != nil {
		return nil, nil
	}
	var c checkout
	data, err := os.ReadFile(string(f))
	if err == nil {
		err = json.Unmarshal(data, &c)
	}
	if err != nil {
		return nil, fmt.Errorf("read the revision that page get has remembered in %s: %w\n  get the page again; %s", f, err, orReplace)
	}
	if !c.Expires.IsZero() && now.After(c.Expires) {
		return nil, nil
	}
	return &c, nil
}

// forget removes the checkout. If that fails, the next put merges or is refused, which loses nothing.
func (f checkoutFile) forget() { _ = os.Remove(string(f)) }
