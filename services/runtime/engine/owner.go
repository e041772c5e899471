package engine

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/services/runtime/volume"
)

// Label is on the images and containers of all nodes. Up to release 0.6.0, containers had no other.
const Label = "erwik"

const (
	nodeLabel    = "erwik.node"
	dataLabel    = "erwik.data" // the node's data directory
	serviceLabel = "erwik.service"
	guestLabel   = "erwik.guest"  // the name of a [Claim]
	volumeLabel  = "erwik.volume" // the service again, if the container uses its volume
	trialLabel   = "erwik.trial"
)

// TrialFlag of docker run marks a container that serves nobody, so that its files are never rescued.
const TrialFlag = "--label=" + trialLabel + "=true"

// A removal is repeated, because the engine refuses it while another one is in progress.
const (
	removeAttempts = 3
	removePause    = 500 * time.Millisecond
)

// ErrInDoubt means that a container may still write to a volume.
var ErrInDoubt = errors.New("the Docker engine has not confirmed that the volume's last container is gone")

// Owner labels the containers of one node, and removes its orphans: those that no running guest claims. It is safe
// for concurrent use.
type Owner struct {
	node, dataDir string
	released      chan struct{}
	claimed       sync.Map // the names of claims
	rescue        Rescue
	rescued       sync.Map // the IDs of orphans whose files are safe, until their removal
	log           *slog.Logger
}

// NewOwner returns the owner for the node with the ID node, and the data directory dataDir. It calls rescue before
// it removes orphans, and names in log what it leaves in the engine.
func NewOwner(node, dataDir string, rescue Rescue, log *slog.Logger) *Owner {
	return &Owner{node: node, dataDir: dataDir, rescue: rescue, log: log, released: make(chan struct{}, 1)}
}

// Claim keeps the containers of one guest from counting as orphans.
type Claim struct {
	Name    string   // unique, and fit for a container
	Flags   []string // of docker run and docker create, for each of the containers
	Release func()
}

// Claim must precede the first container of a guest of service. With onVolume, it marks the service's volume until
// [Owner.FreeVolume] succeeds.
func (o *Owner) Claim(service string, onVolume bool) (Claim, error) {
	if err := os.MkdirAll(o.MarkPath(""), 0o700); err != nil {
		return Claim{}, err
	}
	c := Claim{Name: "erwik-" + strings.ToLower(rand.Text())}
	labels := []string{Label, nodeLabel + "=" + o.node, dataLabel + "=" + o.dataDir, serviceLabel + "=" + service, guestLabel + "=" + c.Name}
	if onVolume {
		labels = append(labels, volumeLabel+"="+service)
		if err := os.WriteFile(o.MarkPath(service), nil, 0o600); err != nil { // no sync: a power cut ends the container, too
			return Claim{}, err
		}
	}
	for _, label := range labels {
		c.Flags = append(c.Flags, "--label="+label)
	}
	o.claimed.Store(c.Name, true)
	c.Release = func() {
		o.claimed.Delete(c.Name)
		select {
		case o.released <- struct{}{}:
		default:
		}
	}
	return c, nil
}

// Released delivers a value after the end of a claim, which may have left orphans.
func (o *Owner) Released() <-chan struct{} { return o.released }

// MarkPath returns the file that exists while a container may use the volume of service. It tells such a volume from
// those of processes, which must not depend on an engine.
func (o *Owner) MarkPath(service string) string {
	return filepath.Join(o.dataDir, "runtime", "containers", service)
}

// IsMarked reports whether the file at [Owner.MarkPath] may exist.
func (o *Owner) IsMarked(service string) bool {
	_, err := os.Lstat(o.MarkPath(service))
	return !errors.Is(err, fs.ErrNotExist)
}

// HasEverClaimed reports whether this or an earlier run of the node has made a claim.
func (o *Owner) HasEverClaimed() bool { return o.IsMarked("") }

// Marked returns the services whose volumes are marked.
func (o *Owner) Marked() (services []string) {
	entries, _ := os.ReadDir(o.MarkPath("")) // it appears with the first claim
	for _, entry := range entries {
		services = append(services, entry.Name())
	}
	return services
}

// FreeVolume removes the orphans on the volume of service, and then its mark. It returns [ErrInDoubt] unless the
// engine says that none is left. The caller keeps all guests from using the volume meanwhile.
func (o *Owner) FreeVolume(ctx context.Context, service string) error {
	if _, err := o.removeOrphans(ctx, service); err != nil {
		return fmt.Errorf("%w: %w", ErrInDoubt, err)
	}
	return os.RemoveAll(o.MarkPath(service))
}

// Sweep removes the orphans that use no volume. It marks the volumes of the others, for [Owner.FreeVolume].
func (o *Owner) Sweep(ctx context.Context) error {
	others, err := o.removeOrphans(ctx, "")
	for _, c := range others {
		err = errors.Join(err, os.MkdirAll(o.MarkPath(""), 0o700), os.WriteFile(o.MarkPath(o.volumeOf(c)), nil, 0o600))
	}
	return err
}

// removeOrphans removes those on the volume of service, or on none if that is empty, and returns all other orphans.
func (o *Owner) removeOrphans(ctx context.Context, service string) (others []Container, err error) {
	var failure error
	for attempt := 0; ; attempt++ {
		orphans, err := o.orphans(ctx)
		if err != nil {
			return nil, err
		}
		due := slices.DeleteFunc(slices.Clone(orphans), func(c Container) bool { return o.volumeOf(c) != service })
		if len(due) == 0 {
			return orphans, nil
		}
		if attempt == removeAttempts {
			return nil, errors.Join(fmt.Errorf("the container %.12s cannot be removed", due[0].ID), failure)
		}
		if failure = o.retire(ctx, due); failure != nil {
			task.Sleep(ctx, removePause)
		}
	}
}

func (o *Owner) orphans(ctx context.Context) ([]Container, error) {
	all, err := list(ctx)
	return slices.DeleteFunc(all, func(c Container) bool {
		_, isClaimed := o.claimed.Load(c.Config.Labels[guestLabel])
		return isClaimed || !o.owns(c)
	}), err
}

// owns reports whether c, which has [Label], is this node's: it has a mount in the data directory, or the node's ID.
// The ID does not count if c names another data directory that still exists, because a copy of a node has its ID, too.
func (o *Owner) owns(c Container) bool {
	if _, found := c.mountBelow(o.dataDir); found {
		return true
	}
	if c.Config.Labels[nodeLabel] != o.node {
		return false
	}
	dir := c.Config.Labels[dataLabel]
	_, err := os.Stat(dir)
	return errors.Is(err, fs.ErrNotExist) || isSameFile(dir, o.dataDir)
}

// volumeOf returns the service whose volume c uses, or "".
func (o *Owner) volumeOf(c Container) string {
	if service := c.Config.Labels[volumeLabel]; service != "" {
		return filepath.Base(service)
	}
	service, _ := c.mountBelow(string(volume.In(o.dataDir)))
	return service
}

// mountBelow returns the entry of dir in which the source of one of the container's mounts lies. That source may
// name dir through other links.
func (c Container) mountBelow(dir string) (entry string, found bool) {
	for _, m := range c.Mounts {
		for at := m.Source; m.Type == "bind" && at != filepath.Dir(at); at = filepath.Dir(at) {
			if isSameFile(filepath.Dir(at), dir) {
				return filepath.Base(at), true
			}
		}
	}
	return "", false
}

func isSameFile(a, b string) bool {
	first, err := os.Stat(a)
	if err != nil {
		return false
	}
	second, err := os.Stat(b)
	return err == nil && os.SameFile(first, second)
}
