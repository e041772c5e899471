package node

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/rename"
)

// sharedFolder is a value of --folder.
type sharedFolder struct {
	dir    string
	prefix page.Name
}

// sharedFolders reads the values of --folder.
func (s *Config) sharedFolders() (all []sharedFolder, err error) {
	data, err := filepath.Abs(s.Data)
	if err != nil {
		return nil, err
	}
	taken := []string{data}
	for _, value := range s.Folders {
		dir, prefix, _ := strings.Cut(value, "=")
		f := sharedFolder{}
		if prefix = strings.Trim(prefix, "/"); prefix != "" {
			if f.prefix, err = page.ParseName(prefix); err != nil {
				return nil, fmt.Errorf("--folder %s: %w", value, err)
			}
		}
		if dir == "" {
			return nil, fmt.Errorf("--folder %q: want DIR or DIR=Prefix", value)
		}
		if f.dir, err = filepath.Abs(dir); err != nil {
			return nil, err
		}
		if i := slices.IndexFunc(taken, func(other string) bool { return within(f.dir, other) || within(other, f.dir) }); i >= 0 {
			return nil, fmt.Errorf("--folder %s: it and %s must not be inside one another", value, taken[i])
		}
		taken, all = append(taken, f.dir), append(all, f)
	}
	return all, nil
}

// within reports whether a path is dir or lies below it.
func within(path, dir string) bool {
	rest, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(rest)
}

func (n *Node) folderConfig(f sharedFolder, author string) folder.Config {
	return folder.Config{
		Dir: f.dir, Prefix: f.prefix, Pages: n.wiki.Pages, Store: n.store, Author: author, Ready: n.readyForFolders, Logger: n.log,
		Secrets: n.cfg.SecretFiles, Readers: n.wiki.Readers, Rules: n.access.Directory, Joins: n.cfg.joins(),
		Heard: func() bool { return heardNeighbor(n.member, n.store) }, LacksRoom: n.lacksRoom,
		CheckSize: n.uploadLimit.CheckUnattended,
		Finish: func(ctx context.Context, arrived rename.Arrived) ([]string, error) {
			return rename.Finish(ctx, n.wiki.Catalog.WithLinks(), arrived)
		},
	}
}

// openFolders keeps the folders of --folder and the wiki equal.
func (n *Node) openFolders() error {
	s := &n.cfg
	shared, err := s.sharedFolders()
	if err != nil {
		return err
	}
	n.closeFolders = n.onClose(func() error {
		for _, f := range n.folders {
			if err := f.Close(); err != nil {
				n.log.Warn("close the folder", "err", err)
			}
		}
		return nil
	})
	for _, one := range shared {
		cfg := n.folderConfig(one, s.Author)
		cfg.Claims = n.team.claims.NewSource()
		f, err := folder.Open(cfg)
		if err != nil {
			return err
		}
		n.folders = append(n.folders, f)
	}
	return nil
}

func (n *Node) readyForFolders() bool {
	awaitsRepair := n.store.Stats().Regressed && !n.cfg.DryRun // files would become pages without their history
	return upToDate(n.member) && !n.access.Directory.Waiting() && !awaitsRepair
}

// heardNeighbor reports whether a neighbor is known to have all commits of this node, or there is no other member.
func heardNeighbor(member *cluster.Node, store *storage.Store) bool {
	for _, p := range member.Health().Peers {
		if p.State == mesh.StateAlive && p.Lacks == 0 {
			return true
		}
	}
	return len(store.Members()) == 1
}

// upToDate reports whether this node has all that its neighbors have.
func upToDate(member *cluster.Node) bool {
	if ready, _ := member.Ready(); !ready {
		return false
	}
	for _, p := range member.Health().Peers {
		if p.State == mesh.StateAlive && p.Leads > 0 {
			return false
		}
	}
	return true
}

func (n *Node) folderStatus() (all []folder.Status) {
	for _, f := range n.folders {
		all = append(all, f.Status())
	}
	return all
}

// TryFolders describes what syncing each folder would change, and changes nothing.
func (n *Node) TryFolders(ctx context.Context, w io.Writer) error {
	shared, err := n.cfg.sharedFolders()
	if err != nil {
		return err
	}
	for _, one := range shared {
		p, err := folder.Try(ctx, n.folderConfig(one, n.cfg.Author))
		if err != nil {
			return err
		}
		fmt.Fprintf(w, "%s\n", p)
	}
	return nil
}
