package node

import (
	"context"
	"os"
	"path/filepath"

	"github.com/erwik/erwik/internal/api/filesearch"
	"github.com/erwik/erwik/internal/diskspace"
	"github.com/erwik/erwik/wiki/docsearch"
	"github.com/erwik/erwik/wiki/extract"
)

// documentsName is the folder for the texts of attached documents, their index, and the compiled code of their reader.
const documentsName = "documents"

func (n *Node) documentsDir() string { return filepath.Join(n.cfg.Data, documentsName) }

// newDocuments prepares the search inside documents for the wiki, which opens next. It returns nil if that is off.
func (n *Node) newDocuments() filesearch.Finder {
	if !n.cfg.SearchDocuments || n.cfg.DryRun {
		return nil
	}
	spare := func() int64 { return diskspace.Spare(n.store.Disk()) }
	reader := extract.New(extract.Config{CodeDir: n.documentsDir(), Spare: spare})
	n.onClose(reader.Close)
	n.documents = docsearch.New(docsearch.Config{
		Dir: n.documentsDir(), Store: n.store, Reader: reader, Disk: n.store.Disk, Logger: n.log,
		PagesLag: func() bool { return n.wiki.SearchLags() },
	})
	return n.documents
}

// startDocuments comes directly after the wiki has opened. With the search off, it removes what earlier runs have left.
func (n *Node) startDocuments() error {
	if n.documents != nil {
		n.documents.Follow(n.wiki.Pages)
		n.onClose(n.documents.Close)
		n.run(n.documents.Run)
		return nil
	}
	if n.cfg.DryRun {
		return nil
	}
	if err := os.RemoveAll(n.documentsDir()); err != nil { // an erasure tries again, and is not done until it succeeds
		n.log.Warn("remove the texts of documents", "err", err)
	}
	return nil
}

func (n *Node) documentsPart() part {
	p := part{name: "documents", stores: []stored{inDirectory(derived, documentsName)}}
	if n.documents == nil {
		p.forget = func(context.Context) error { return os.RemoveAll(n.documentsDir()) }
		return p
	}
	p.findings, p.forget = n.documents.Findings, n.documents.Forget
	return p
}
