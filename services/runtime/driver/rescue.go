package driver

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"

	"github.com/erwik/erwik/services/runtime/engine"
	"github.com/erwik/erwik/services/runtime/stray"
	"github.com/erwik/erwik/services/runtime/volume"
)

// A node that is killed hands no files over. This file lets its next start do that.

// rescueName is the file with a [rescue], in [Program.Dir].
const rescueName = "rescue.json"

type rescue struct {
	Snapshot *stray.Folder
	Links    volume.Links
	Handover Handover
}

// PrepareRescue notes in the folder of a guest's program what [Rescue] needs.
func (g *Guest) PrepareRescue(dir string, h Handover) error {
	w, isProcess := g.files.(*workDir)
	if !isProcess {
		return nil
	}
	text, err := json.Marshal(rescue{w.snapshot, w.links, h})
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, rescueName), text, 0o600)
}

// Rescue makes leftovers of the stray files of all programs whose folders an earlier run has left in root.
func Rescue(ctx context.Context, root string) (err error) {
	folders, _ := os.ReadDir(root) // it appears with the first program
	for _, folder := range folders {
		err = errors.Join(err, rescueFrom(ctx, root, folder.Name()))
	}
	return err
}

func rescueFrom(ctx context.Context, root, folder string) error {
	var r rescue
	text, err := os.ReadFile(filepath.Join(root, folder, rescueName))
	if cmp.Or(err, json.Unmarshal(text, &r)) != nil || r.Snapshot == nil { // it has not served, or only just
		return nil
	}
	if filepath.Dir(filepath.Dir(string(r.Handover.Leftovers))) != filepath.Dir(root) { // this is a copy of a data directory
		return nil
	}
	g := &Guest{files: &workDir{path: r.Snapshot.Dir, links: r.Links, snapshot: r.Snapshot}}
	fate, err := g.StrayFiles(ctx, r.Handover)
	if err != nil || !fate.Kept {
		return err
	}
	return g.keep(ctx, r.Handover.Leftovers, fate.lost)
}

// RescueContainers adds the stray files of one guest's stopped containers to leftovers, and returns them. It uses the
// folder scratch for its copies.
func RescueContainers(ctx context.Context, containers []engine.Container, scratch string, leftovers volume.Leftovers) (stray.Report, error) {
	l := layer{scratch: scratch, found: new(lastLook), images: make([]engine.Image, len(containers))}
	for n, c := range containers {
		l.containers = append(l.containers, c.ID)
		l.images[n].Config.WorkingDir = c.Config.WorkingDir
	}
	files, err := l.strayFiles(ctx)
	if err != nil || len(files) == 0 {
		return stray.Report{}, err
	}
	g := &Guest{files: l}
	return stray.Summarize(files), g.keep(ctx, leftovers, files)
}
