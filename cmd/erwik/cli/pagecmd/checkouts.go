package pagecmd

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/cmd/erwik/cli/credential"
	"github.com/erwik/erwik/storage/datadir"
)

// maxCheckouts bounds those of one page.
const maxCheckouts = 32

// checkouts is the directory in the user's cache with the checkouts of one page of one node. Each is a file of its own,
// so that commands may overlap. It is empty without a cache. What cannot be removed from it only makes a put stricter.
type checkouts string

// checkoutsOfNode returns the directory for all pages of the command's node, or "".
func (a app) checkoutsOfNode() string {
	cache := cacheOf(a.Getenv)
	origin, err := credential.ParseOrigin(a.Node)
	if cache == "" || err != nil {
		return ""
	}
	node := strings.NewReplacer("//localhost:", "//127.0.0.1:", "//[::1]:", "//127.0.0.1:").Replace(string(origin))
	return filepath.Join(cache, "erwik", "checkouts", sumOf(node)[:32])
}

// checkoutsOf returns the directory for a page. Its name does not tell the page's.
func (a app) checkoutsOf(name string) checkouts {
	node := a.checkoutsOfNode()
	if node == "" {
		return ""
	}
	return checkouts(filepath.Join(node, sumOf(norm.NFC.String(name))[:32]))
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

// add stores a checkout. Beyond the limit, one goes that a later one repeats, or else the oldest.
func (d checkouts) add(c checkout) error {
	if d == "" {
		return errors.New("remember the revision: neither HOME nor XDG_CACHE_HOME is set")
	}
	earlier, err := d.load(c.Time)
	if err != nil {
		d.forget()
	}
	if len(earlier) >= maxCheckouts {
		spare := 0
		for spare+1 < len(earlier) && !earlier[spare].isLike(earlier[spare+1]) {
			spare++
		}
		earlier[spare%(len(earlier)-1)].remove()
	}
	data, err := json.Marshal(c)
	if err == nil {
		err = os.MkdirAll(string(d), 0o700)
	}
	if err == nil {
		err = datadir.WriteSecret(nil, string(d), rand.Text()+".json", data)
	}
	if err != nil {
		return fmt.Errorf("remember the revision: %w", err)
	}
	return nil
}

// load returns the checkouts, the oldest first, and removes those that have expired.
func (d checkouts) load(now time.Time) (valid []checkout, err error) {
	// An error means none: under sudo -u, HOME may be a directory that this user cannot enter. page get has warned of that.
	names, _ := fs.Glob(os.DirFS(cmp.Or(string(d), os.DevNull)), "*.json")
	var all []checkout
	for _, name := range names {
		c := checkout{file: filepath.Join(string(d), name)}
		data, err := os.ReadFile(c.file)
		if errors.Is(err, fs.ErrNotExist) { // another command has used it
			continue
		}
		if err = cmp.Or(err, json.Unmarshal(data, &c)); err != nil {
			return nil, fmt.Errorf("read the revision that page get has remembered in %s: %w\n  get the page again; %s", c.file, err, orReplace)
		}
		all = append(all, c)
	}
	slices.SortFunc(all, func(a, b checkout) int { return a.Time.Compare(b.Time) })
	for i, c := range all {
		isSuperseded := i+1 < len(all) && now.Sub(all[i+1].Time) > checkoutGrace
		if isSuperseded || !c.Expires.IsZero() && now.After(c.Expires) {
			c.remove()
			continue
		}
		valid = append(valid, c)
	}
	return valid, nil
}

func (c checkout) remove() { _ = os.Remove(c.file) }

func (d checkouts) forget() { _ = os.RemoveAll(string(d)) }

// moveTo gives the checkouts to the new name of their page.
func (d checkouts) moveTo(next checkouts) {
	if _, err := os.Stat(string(d)); err == nil && d != next {
		next.forget()
		_ = os.Rename(string(d), string(next)) // or a put under the new name finds them by the history
	}
}
