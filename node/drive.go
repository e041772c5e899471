package node

import (
	"context"
	"path/filepath"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/operate/leave"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/emptyfolder"
	"github.com/erwik/erwik/wiki/dav"
)

// driveName is the folder for what clients of WebDAV have put under temporary names.
const driveName = "drive"

// openDrive opens the empty folders, and WebDAV.
func (n *Node) openDrive() (err error) {
	folders := emptyfolder.Open(n.store)
	n.onClose(folders.Close)
	n.wiki.Readers.SetFolders(folders)
	n.drive, err = dav.Open(dav.Config{Wiki: n.wiki.Server, Store: n.store, Dir: filepath.Join(n.cfg.Data, driveName), Claims: n.team.claims.NewSource()})
	return err
}

func (n *Node) startDrive() error {
	n.run(n.drive.Run)
	return nil
}

func (n *Node) drivePart() part {
	return part{
		name:    "drive",
		stores:  []stored{inDirectory(askedByPart, driveName), inDatabase(ofThisNode, dav.StatePrefix)},
		forget:  func(ctx context.Context) error { return n.drive.Forget(ctx) },
		leaving: n.driveLeaving,
		backup: func(_ context.Context, b *backupPlan) error {
			paths, err := dav.Unsaved(n.store)
			if len(paths) > 0 {
				const why = "they have temporary names, and enter the wiki within ten minutes"
				b.Lacks = append(b.Lacks, storage.BackupItem{Kind: "files of the drive", Count: len(paths), Names: api.SomeNames(paths), Why: why, Expected: true})
			}
			return err
		},
	}
}

func (n *Node) driveLeaving(context.Context) (api.Reliance, error) {
	paths, err := dav.Unsaved(n.store)
	if len(paths) == 0 {
		return api.Reliance{}, err
	}
	return api.Reliance{OnlyHere: []api.OnlyHere{{
		Kind: api.OnlyHereUploads, Count: uint64(len(paths)), Names: api.SomeNames(paths),
		Text: "the drive holds " + words.Count(len(paths), "file") + " under temporary names", Do: "wait ten minutes. Then " + leave.Wait, Passes: true,
	}}}, err
}

func (w eraseWiki) TemporaryFiles() ([]string, error) { return dav.Unsaved(w.node.store) }

func (w eraseWiki) KeptFolders(isWanted func(text string) bool) ([]string, error) {
	names, err := w.node.wiki.Readers.Folders().Within("")
	return slices.DeleteFunc(names, func(name string) bool { return !isWanted(name) }), err
}

func (w eraseWiki) EndEmptiedFolders(ctx context.Context, paths []string) error {
	return w.node.wiki.Readers.Folders().EndEmptied(ctx, paths)
}

func (w eraseWiki) SaveTemporaryFiles(ctx context.Context) error { return w.node.drive.Forget(ctx) }
