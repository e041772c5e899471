package https

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"fmt"
	"net"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/acme"
	"golang.org/x/net/idna"

	"github.com/erwik/erwik/internal/lib/task"
)

const (
	orderTime = 5 * time.Minute
	// Timers stand still while a machine sleeps, so the clock is read at least this often.
	longestWait = time.Hour
)

// ACME configures certificates from an authority. Using it accepts that authority's terms.
type ACME struct {
	Enabled   bool
	Directory string // the authority's URL; empty means Let's Encrypt
	Email     string // optional contact of the account
}

// Hosts returns the ASCII host names of those URLs that use HTTPS, or why no authority would certify them.
func Hosts(urls []string) (hosts []string, err error) {
	for _, public := range urls {
		u, err := url.Parse(public)
		if err != nil {
			return nil, err
		}
		if u.Scheme != "https" {
			continue
		}
		host, err := idna.Lookup.ToASCII(strings.TrimSuffix(u.Hostname(), "."))
		if err != nil || net.ParseIP(host) != nil || !strings.Contains(host, ".") {
			return nil, fmt.Errorf("%s has no domain name such as wiki.example", public)
		}
		hosts = append(hosts, host)
	}
	slices.Sort(hosts)
	return slices.Compact(hosts), nil
}

// ASCII returns a domain name as clients send it. It changes only the case of an invalid one.
func ASCII(name string) string {
	if ascii, err := idna.Lookup.ToASCII(strings.TrimSuffix(name, ".")); err == nil {
		return ascii
	}
	return strings.ToLower(name)
}

// FromACME returns a keeper that orders one certificate for all hosts, and renews it after two thirds of
// its lifetime. It keeps the account and the certificate below dir, and replaces them if they are damaged.
func FromACME(cfg ACME, hosts []string, dir string) *Keeper {
	return newAccount(cfg, dir).keeper(hosts, certificateFile)
}

// account is one at an authority.
type account struct {
	ACME
	dir      string
	creating sync.Mutex // its key
}

func newAccount(cfg ACME, dir string) *account {
	cfg.Directory = cmp.Or(cfg.Directory, acme.LetsEncryptURL)
	sum := sha256.Sum256([]byte(cfg.Directory)) // so that a staging certificate is never used in production
	return &account{ACME: cfg, dir: filepath.Join(dir, hex.EncodeToString(sum[:8]))}
}

// keeper returns that of a certificate for hosts, which it stores in a file of the account's folder.
func (a *account) keeper(hosts []string, file string) *Keeper {
	k := &Keeper{}
	k.source = &authority{account: a, hosts: hosts, file: file, challenge: &k.challenge}
	stored := filepath.Join(a.dir, file)
	if cert, err := (files{stored, stored}).load(); err == nil {
		k.current.Store(cert)
	}
	return k
}

// authority is a source on the acme package. Its wrapper autocert hides why a validation failed, and cannot be stopped.
type authority struct {
	*account
	hosts     []string
	file      string
	challenge *atomic.Pointer[tls.Certificate]
	failures  int // of orders, in a row
}

func (a *authority) refresh(ctx context.Context, current *tls.Certificate) (*tls.Certificate, time.Duration, error) {
	if wait := a.untilRenewal(current); wait > 0 {
		return nil, wait, nil
	}
	ctx, cancel := context.WithTimeout(ctx, orderTime)
	defer cancel()
	cert, err := a.order(ctx)
	if err != nil {
		err = fmt.Errorf("order from %s: %w", a.Directory, err)
	}
	if wait := a.untilRenewal(cert); wait > 0 {
		a.failures = 0
		return cert, wait, err
	}
	if err == nil {
		err = fmt.Errorf("the new certificate is due for renewal already, by this clock: %s", time.Now().Format(time.RFC3339))
	}
	a.failures++
	return cert, pauseAfter(a.failures), err
}

// pauseAfter returns how long to wait after so many failed orders in a row. Authorities allow few failures an hour.
// Let's Encrypt also blocks a name that fails for weeks, and forgives one failure a day, so the pause grows to a day.
func pauseAfter(failures int) time.Duration {
	first := []time.Duration{time.Minute, 4 * time.Minute, 16 * time.Minute}
	if failures <= len(first) {
		return first[failures-1]
	}
	const hourly = 24 // pauses of an hour
	later := task.Backoff{First: 2 * time.Hour, Max: 24 * time.Hour}
	return max(time.Hour, later.After(failures-len(first)-hourly))
}

// untilRenewal returns how long cert needs no attention; 0 or less if it is due.
func (a *authority) untilRenewal(cert *tls.Certificate) time.Duration {
	if cert == nil || slices.ContainsFunc(a.hosts, func(host string) bool { return cert.Leaf.VerifyHostname(host) != nil }) {
		return 0
	}
	lifetime := cert.Leaf.NotAfter.Sub(cert.Leaf.NotBefore)
	return min(time.Until(cert.Leaf.NotAfter)-lifetime/3, longestWait)
}

func (a *authority) advice() string {
	return "make port 443 of " + strings.Join(a.hosts, " and ") + " lead to this node alone; it retries at a restart, hourly for a day, and later daily"
}
