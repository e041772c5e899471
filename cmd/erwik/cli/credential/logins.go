package credential

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage/datadir"
)

// Origin is the scheme, host and port of a node, such as https://wiki.example:443.
type Origin string

// ParseOrigin returns the origin of a URL. All spellings of one origin give the same result.
func ParseOrigin(text string) (Origin, error) {
	invalid := fmt.Errorf("%q: want a URL such as https://wiki.example", text)
	u, err := url.Parse(text)
	if err != nil || u.Hostname() == "" {
		return "", invalid
	}
	port, known := map[string]uint64{"http": 80, "https": 443}[u.Scheme]
	if u.Port() != "" {
		port, err = strconv.ParseUint(u.Port(), 10, 16)
	}
	if !known || err != nil {
		return "", invalid
	}
	host := net.JoinHostPort(strings.ToLower(u.Hostname()), strconv.FormatUint(port, 10))
	return Origin(u.Scheme + "://" + host), nil
}

// maxRedirects is the limit of net/http, which its own check of redirects enforces.
const maxRedirects = 10

// Client returns an HTTP client that sends credentials only to this origin. The default one also passes them to other
// ports, schemes and subdomains when it follows a redirect.
func (o Origin) Client() *http.Client {
	return &http.Client{CheckRedirect: func(next *http.Request, before []*http.Request) error {
		if len(before) >= maxRedirects {
			return fmt.Errorf("stopped after %d redirects", maxRedirects)
		}
		if to, _ := ParseOrigin(next.URL.String()); to != o {
			next.Header.Del("Authorization")
		}
		return nil
	}}
}

// ErrNoLogin means that no token is stored for an origin.
var ErrNoLogin = errors.New("no login is stored")

// Logins is the directory with a user's tokens, one file for each origin. It is empty if the user has no home.
type Logins string

// LoginsOf returns the directory for an environment.
func LoginsOf(getenv func(string) string) Logins {
	var config string
	switch {
	case getenv("XDG_CONFIG_HOME") != "":
		config = getenv("XDG_CONFIG_HOME")
	case getenv("AppData") != "": // Windows
		config = getenv("AppData")
	case getenv("HOME") != "":
		config = filepath.Join(getenv("HOME"), ".config")
	default:
		return ""
	}
	return Logins(filepath.Join(config, "erwik", "logins"))
}

// File returns the path of the file for an origin.
func (l Logins) File(o Origin) string { return filepath.Join(string(l), url.QueryEscape(string(o))) }

// Token returns the token for an origin, or [ErrNoLogin].
func (l Logins) Token(o Origin) (string, error) {
	if l == "" {
		return "", ErrNoLogin
	}
	// Any error counts: under sudo -u, HOME may be a directory that this user cannot enter.
	if _, err := os.Lstat(l.File(o)); err != nil {
		return "", ErrNoLogin
	}
	text, err := os.ReadFile(l.File(o))
	if err != nil {
		return "", fmt.Errorf("read your login: %w", err)
	}
	token := strings.TrimSpace(string(text))
	if !IsUserToken(token) {
		return "", fmt.Errorf("read your login: %s is damaged; replace it: erwik login %s", l.File(o), o)
	}
	return token, nil
}

// checkPrivate fails if the mode of a login's file lets others read it. On Windows, modes do not tell.
func (l Logins) checkPrivate(o Origin) error {
	info, err := os.Stat(l.File(o))
	if err != nil || runtime.GOOS == "windows" || info.Mode().Perm()&0o044 == 0 {
		return nil
	}
	return fmt.Errorf("other users may be able to read your login; run: chmod 600 %s", words.Quote(l.File(o)))
}

// IsUserToken reports whether a text has the form of a user's token.
func IsUserToken(text string) bool {
	unprintable := func(r rune) bool { return r <= ' ' || r > '~' }
	return strings.HasPrefix(text, authz.TokenPrefix) && !strings.ContainsFunc(text, unprintable)
}

// Store keeps a token in a file that only its owner can read.
func (l Logins) Store(o Origin, token string) error {
	if l == "" {
		return errors.New("store the login: neither HOME nor XDG_CONFIG_HOME is set")
	}
	if err := os.MkdirAll(string(l), 0o700); err != nil {
		return fmt.Errorf("store the login: %w", err)
	}
	if err := os.Chmod(string(l), 0o700); err != nil { // it may have been there
		return fmt.Errorf("store the login: %w", err)
	}
	return datadir.WriteSecret(nil, string(l), filepath.Base(l.File(o)), []byte(token+"\n"))
}

// Remove deletes the token for an origin, or returns [ErrNoLogin].
func (l Logins) Remove(o Origin) error {
	if l == "" {
		return ErrNoLogin
	}
	err := os.Remove(l.File(o))
	if errors.Is(err, fs.ErrNotExist) {
		return ErrNoLogin
	}
	return err
}

// Origins lists those that have a token.
func (l Logins) Origins() ([]Origin, error) {
	entries, err := os.ReadDir(string(l))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("list your logins: %w", err)
	}
	var all []Origin
	for _, entry := range entries {
		name, _ := url.QueryUnescape(entry.Name()) // a name that is no origin is not ours
		if origin, err := ParseOrigin(name); err == nil && string(origin) == name {
			all = append(all, origin)
		}
	}
	return all, nil
}
