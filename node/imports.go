package node

import (
	"context"
	"math"
	"os"
	"path/filepath"
	"runtime/debug"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/budget"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/wiki/importer/webimport"
)

// importName is the folder for an upload that waits for its import. No backup needs it.
const importName = "import"

func (n *Node) openImports() error {
	dir, err := filepath.Abs(filepath.Join(n.cfg.Data, importName))
	if err != nil {
		return err
	}
	limit := budget.Process(false)
	if os.Getenv("GOMEMLIMIT") != "" {
		limit = debug.SetMemoryLimit(-1)
	}
	n.imports = webimport.Open(webimport.Config{
		Dir: dir, Wiki: n.wiki, OperatorKey: n.operatorKey, Memory: limit / 2, Off: n.cfg.hosted() || n.cfg.DryRun,
		Room: func() int64 {
			disk := n.store.Disk()
			if disk.Size == 0 { // the file system does not say
				return math.MaxInt64
			}
			return int64(disk.Free) - int64(disk.Reserve)
		},
		Rulebook: func(by authz.Principal) (authz.Rulebook, error) { return n.access.Rulebook(by) },
		Audit: func(ctx context.Context, by authz.Principal, topic string, action i18n.Message) error {
			return n.wiki.Readers.For(by).NoteSent(ctx, topic, action)
		},
	})
	n.onClose(n.imports.Close)
	return nil
}
