package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"syscall"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/page"
)

// This file opens what every feature stands on: the port, the store and the mesh.

func (n *Node) readCredentials() (err error) {
	if n.token, err = n.cfg.joinToken(); err != nil {
		return err
	}
	return n.readCertificate()
}

func (n *Node) listen() (err error) {
	if n.listener, err = n.cfg.openListener(); err != nil {
		do := "Choose"
		if errors.Is(err, syscall.EADDRINUSE) {
			do = "Stop the program that uses it, or choose"
		}
		return fmt.Errorf("listen on %s: %w. %s another address with --listen", n.cfg.Listen, err, do)
	}
	n.onClose(func() error {
		if n.port != nil { // it owns the listener
			return nil
		}
		return n.listener.Close()
	})
	return nil
}

func (s *Config) openListener() (net.Listener, error) {
	if s.OpenListener != nil {
		return s.OpenListener(s.Listen)
	}
	return net.Listen("tcp", s.Listen)
}

// dialSelf connects to an address of this node. Without OpenListener, Dial may reach only other nodes.
func (s *Config) dialSelf(ctx context.Context, address string) (net.Conn, error) {
	if s.OpenListener != nil && s.Dial != nil {
		return s.Dial(ctx, address)
	}
	return new(net.Dialer).DialContext(ctx, "tcp", address)
}

// noteRecords begins the paths of the notes that are saved with audited changes. A save is urgent only if all its
// commits are, so a note must not hold back the removal of a user, and lets no other change through.
const noteRecords = ".erwik/records/note/"

func (n *Node) openStore() (err error) {
	s := &n.cfg
	n.store, err = storage.Open(storage.Config{
		Dir: s.Data, Name: s.Name, Logger: n.log, Damaged: n.reportDamage, Fatal: s.Fatal, Quota: s.hosting.quota,
		Urgent: []string{directory.RecordPrefix, format.RecordFolder(api.CapabilityRecords), noteRecords},
		Bulk:   true, MaySave: n.funding.check,
		OthersHaveFiles: func() bool { return n.member != nil && len(n.othersWithRoom()) > 0 },
	})
	if err != nil {
		return ExplainData(s.Data, err)
	}
	n.onClose(func() error { return excuseFullDisk(n.log, n.store.Close()) })
	if err := s.checkJoin(n.store); err != nil {
		return err
	}
	n.operatorKey, err = datadir.ReadOrCreateOperatorKey(s.Data)
	return err
}

var errDamaged = errors.New("the database is damaged")

// checkDamage returns errDamaged once any part has met damage, even if that part has gone on without the data.
// [storage.Open] reads only a little of the database, and the next one repairs it.
func (n *Node) checkDamage() error {
	if n.store != nil && n.store.Damage().What != "" {
		return errDamaged
	}
	return nil
}

// reportDamage tells the owner of a running node. A start that was given up has no owner.
func (n *Node) reportDamage(what string) {
	<-n.opened
	if n.running && n.cfg.Damaged != nil {
		n.cfg.Damaged(what)
	}
}

func (n *Node) openMesh() (err error) {
	s := &n.cfg
	n.member, err = cluster.Open(cluster.Config{
		Store: n.store, Dir: s.Data, Name: s.Name, Version: s.Version, MergeRules: merge.RulesVersion, Listen: n.Addr().String(), Advertise: s.Advertise,
		Site: s.MeshSite, Removals: n.openRemovals(), FileRoom: s.fileRoom,
		Secret: s.Secret, Join: s.Join, Token: n.token, Logger: n.log, Dial: s.Dial, PageName: pageName, Capabilities: s.capabilities,
		Greeter: greeter{n}, Publish: func(i *cluster.Item) { n.feed.Publish(i) }, Watched: func() bool { return n.feed.Readers() > 0 },
	})
	if err != nil {
		return err
	}
	n.port = cluster.OpenPort(n.listener, n.member, cluster.PortConfig{HTTPS: n.https, From: s.ConnectionsFrom, Trusted: s.trusted(), Logger: n.log})
	n.onClose(func() error {
		n.member.Close()
		return n.port.Close()
	})
	return nil
}

// searchDir returns the folder of the search index. On a full disk it is "", for an index in memory.
func (n *Node) searchDir() string {
	if n.readOnly() {
		return ""
	}
	return filepath.Join(n.cfg.Data, "search")
}

// ExplainData adds a solution to errors of the data directory.
func ExplainData(dir string, err error) error {
	var path *os.PathError
	switch {
	case !errors.Is(err, storage.ErrLocked):
		return err
	case errors.Is(err, syscall.ENOTDIR):
		return fmt.Errorf("data directory %s: not a directory; choose another with --data", dir)
	case errors.As(err, &path) && hasNode(dir): // another directory would be a new, open wiki
		return fmt.Errorf("lock data directory %s: %w; make it writable, or move all of it to a disk that is", dir, path)
	case errors.As(err, &path):
		return fmt.Errorf("lock data directory %s: %w; choose another with --data", dir, path)
	}
	return cause.Mark(fmt.Errorf("data directory %s: in use by another erwik; stop it, or choose another with --data", dir), storage.ErrLocked)
}

func hasNode(dir string) bool {
	_, err := storage.ReadNodeID(dir)
	return !errors.Is(err, os.ErrNotExist)
}

// pageName returns the name of a page or file for events, or "".
func pageName(path string) string {
	name, ok := page.ShownPath(path)
	if !ok {
		return ""
	}
	return name
}

// trusted returns whether an address belongs to the machine itself or to a proxy.
func (s *Config) trusted() func(host string) bool {
	proxies := make(map[string]bool)
	for _, p := range s.Proxies {
		proxies[net.ParseIP(p).String()] = true
	}
	return func(host string) bool {
		if cluster.Loopback(host) {
			return true
		}
		if len(proxies) == 0 {
			return false
		}
		ip := net.ParseIP(host)
		return ip != nil && proxies[ip.String()]
	}
}
