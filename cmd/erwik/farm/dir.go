package farm

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/textfile"
	"github.com/erwik/erwik/storage/datadir"
)

// The files in the folder of a wiki, beside its data directory.
const (
	settingsFile = "wiki.json" // missing once the wiki is removed
	usageFile    = "usage.json"
	pidFile      = "pid" // while it runs
)

const (
	maxWikis = 10_000
	minQuota = 1 << 20
)

// Dir is the directory of a farm. It may be changed while the farm runs.
type Dir string

// Settings describe one wiki.
type Settings struct {
	Host       string `json:"host"`
	Owner      string `json:"owner,omitempty"` // an account of the ledger
	Quota      int64  `json:"quota"`           // bytes
	MeshListen string `json:"mesh_listen,omitempty"`
	Join       string `json:"join,omitempty"`
	Token      string `json:"token,omitempty"`
}

func (s Settings) meshed() bool { return s.MeshListen != "" || s.Join != "" }

var validHost = regexp.MustCompile(`^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)+$`)

// ParseHost returns the normal form of a host name, which the methods of [Dir] expect.
func ParseHost(text string) (string, error) {
	host := strings.ToLower(strings.TrimSuffix(text, "."))
	if len(host) > 253 || !validHost.MatchString(host+".") {
		return "", fmt.Errorf("host %.100q: want a name such as club.example, in ASCII and without a port", text)
	}
	return host, nil
}

func (d Dir) folder(host string) string { return filepath.Join(string(d), "wikis", host) }

// Data returns the data directory of a wiki.
func (d Dir) Data(host string) string { return filepath.Join(d.folder(host), "data") }

func read[T any](d Dir, host, name string) (value T, err error) {
	path := filepath.Join(d.folder(host), name)
	text, err := os.ReadFile(path)
	if err != nil {
		return value, err
	}
	if text, err = textfile.Decode(text); err != nil {
		return value, fmt.Errorf("read %s: %w", path, err)
	}
	if err := json.Unmarshal(text, &value); err != nil {
		return value, fmt.Errorf("read %s: %w", path, err)
	}
	return value, nil
}

func write[T any](d Dir, host, name string, value T) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return datadir.WriteFile(nil, d.folder(host), name, text)
}

func (d Dir) settings(host string) (Settings, error) {
	s, err := read[Settings](d, host, settingsFile)
	s.Host = host // the folder may have been renamed
	return s, err
}

// all returns the wikis by name, even if it also returns an error about others.
func (d Dir) all() (all []Settings, failure error) {
	entries, err := os.ReadDir(d.folder(""))
	if !errors.Is(err, os.ErrNotExist) {
		failure = err
	}
	for _, entry := range entries {
		if s, err := d.settings(entry.Name()); err == nil {
			all = append(all, s)
		} else if entry.IsDir() && !errors.Is(err, os.ErrNotExist) {
			failure = errors.Join(failure, err)
		}
	}
	return all, failure
}

// Add adds a wiki, with the data that an earlier one of its name has left. If there is none, it first calls found with
// the data directory, while the farm cannot yet start the wiki. found may be nil.
func (d Dir) Add(s Settings, found func(data string) error) error {
	all, err := d.all()
	switch {
	case err != nil:
		return err
	case s.Quota < minQuota:
		return errors.New("the quota must be at least 1MiB")
	case len(all) >= maxWikis:
		return fmt.Errorf("the farm has %d wikis, which is the limit", len(all))
	case slices.ContainsFunc(all, func(other Settings) bool { return other.Host == s.Host }):
		return fmt.Errorf("the farm has %s already; to change it, remove it first, which keeps its data", s.Host)
	}
	if err := os.MkdirAll(d.folder(s.Host), 0o700); err != nil {
		return err
	}
	if _, err := os.Stat(d.Data(s.Host)); found != nil && errors.Is(err, os.ErrNotExist) {
		if err := found(d.Data(s.Host)); err != nil {
			return err
		}
	}
	if err := write(d, s.Host, settingsFile, s); err != nil {
		return err
	}
	now := time.Now()
	os.Chtimes(d.folder(""), now, now) // for [meshedWikis]; without it, the farm notices within rescanEvery
	return nil
}

// Remove ends the hosting of a wiki. With purge, it waits until the wiki has stopped, and deletes its data.
func (d Dir) Remove(ctx context.Context, host string, purge bool) error {
	err := os.Remove(filepath.Join(d.folder(host), settingsFile))
	if purge && errors.Is(err, os.ErrNotExist) {
		_, err = os.Stat(d.folder(host))
	}
	if errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("the farm has no wiki %s; see: erwik farm ls", host)
	}
	if err != nil || !purge {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, 2*stopTime)
	defer cancel()
	for {
		lock, err := datadir.Lock(d.Data(host))
		if err == nil {
			return errors.Join(lock.Close(), os.RemoveAll(d.folder(host)))
		}
		if !task.Sleep(ctx, 50*time.Millisecond) {
			return fmt.Errorf("the data of %s is still in use, and was kept: %w", host, err)
		}
	}
}

// Listing describes a wiki to the operator.
type Listing struct {
	Host    string `json:"host"`
	Owner   string `json:"owner"`
	Running bool   `json:"running"`
	Bytes   int64  `json:"bytes"`
	Quota   int64  `json:"quota"`
	Data    string `json:"data"`
}

// List returns all wikis by name.
func (d Dir) List() ([]Listing, error) {
	if _, err := os.Stat(string(d)); err != nil {
		return nil, fmt.Errorf("read the farm: %w; name its directory with --data", err)
	}
	all, err := d.all()
	return api.Map(all, func(s Settings) Listing {
		return Listing{s.Host, s.Owner, d.running(s.Host), datadir.Size(d.Data(s.Host)), s.Quota, d.Data(s.Host)}
	}), err
}

func (d Dir) running(host string) bool {
	pid, err := read[int](d, host, pidFile)
	if err != nil {
		return false
	}
	p, err := os.FindProcess(pid)
	return err == nil && !errors.Is(p.Signal(syscall.Signal(0)), os.ErrProcessDone)
}
