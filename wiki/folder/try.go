package folder

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
)

// Preview counts the first changes that make a folder and the wiki equal.
type Preview struct {
	Dir      string   `json:"dir"`
	Equal    int      `json:"equal"`
	NewPages int      `json:"new_pages"`      // files that become pages or attachments
	NewFiles int      `json:"new_files"`      // pages and attachments that become files
	Updated  int      `json:"updated"`        // outdated files that get the text of their pages
	Removed  int      `json:"removed"`        // of files or pages, because the other side was deleted
	Differ   []string `json:"differ"`         // files that become a conflict, or are merged
	Unfit    []string `json:"unfit"`          // with the reason
	Held     string   `json:"held,omitempty"` // why nothing would be synced
}

// String returns the preview for people.
func (p *Preview) String() string {
	if p.Held != "" {
		return p.Dir + "\n  not synced: " + p.Held
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n", p.Dir)
	if p.Equal+p.NewPages+p.NewFiles+p.Updated+p.Removed+len(p.Differ)+len(p.Unfit) == 0 {
		b.WriteString("  the folder and the wiki are empty\n")
	}
	for _, line := range []struct {
		n    int
		what string
	}{
		{p.Equal, "equal"}, {p.NewPages, "from the folder into the wiki"}, {p.NewFiles, "from the wiki into the folder"},
		{p.Updated, "outdated in the folder, updated from the wiki"}, {p.Removed, "deleted, because the other side was"},
		{len(p.Differ), "different: the wiki will list them as conflicts, with both texts"}, {len(p.Unfit), "not synced"},
	} {
		if line.n > 0 {
			fmt.Fprintf(&b, "  %6d %s\n", line.n, line.what)
		}
	}
	for _, list := range [][]string{p.Differ, p.Unfit} {
		for _, one := range list[:min(len(list), maxNamed)] {
			fmt.Fprintf(&b, "    %s\n", one)
		}
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// maxNamed is how many files of a kind String names.
const maxNamed = 20

// Try compares a folder with the wiki and changes nothing. It waits until cfg.Ready.
func Try(ctx context.Context, cfg Config) (*Preview, error) {
	for cfg.Ready != nil && !cfg.Ready() {
		if !task.Sleep(ctx, 100*time.Millisecond) {
			return nil, ctx.Err()
		}
	}
	f, err := open(cfg)
	if err != nil {
		return nil, fmt.Errorf("open folder %s: %w", cfg.Dir, err)
	}
	defer f.watcher.Close()
	defer f.stop()
	f.preview = true
	p := &Preview{Dir: f.cfg.Dir, Differ: []string{}, Unfit: []string{}}
	paths, err := f.pagesBelow()
	if err != nil {
		return nil, err
	}
	root, err := os.OpenRoot(f.cfg.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		p.NewFiles = len(paths)
		return p, nil
	}
	if err != nil {
		return nil, err
	}
	defer root.Close()
	found, foreign, err := f.recognise(root)
	if hold, ok := errors.AsType[*holdError](err); ok {
		p.Held = hold.why
		return p, nil
	}
	if err == nil && (found == nil || found.ID != f.memory.get().ID || f.memory.restored()) {
		err = pageSearch{f, root, found != nil && !foreign}.pairAll()
	}
	if err == nil && f.inherits(found, foreign) {
		err = f.findBaselines(root)
	}
	if err != nil {
		return nil, err
	}
	err = fs.WalkDir(root.FS(), ".", func(file string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case file != "." && ignored(file):
			if d.IsDir() {
				return fs.SkipDir
			}
		case d.Type().IsRegular():
			if git, ok := f.place(file); ok {
				paths = append(paths, git)
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	slices.Sort(paths)
	for _, git := range slices.Compact(paths) {
		c, err := f.compare(ctx, root, git)
		if err == nil && c.do == takeIn && !c.baseline.known() {
			err = f.pairing.checkSpelling(git, c.baseline.File)
		}
		if err == nil && c.do == takeIn && !c.baseline.known() && !c.shown.live {
			err = f.checkStray(c, nil)
		}
		if err == nil && c.do == takeIn && !c.shown.isPage() {
			err = f.checkSize(c.disk.size)
		}
		if refused := (*unfitError)(nil); errors.As(err, &refused) || isSecret(err) {
			f.setUnfit(git, err)
			continue
		}
		if err != nil {
			return nil, err
		}
		p.count(c)
	}
	for what, why := range f.unfit {
		p.Unfit = append(p.Unfit, what+": "+why)
	}
	slices.Sort(p.Unfit)
	return p, nil
}

func (p *Preview) count(c *compared) {
	switch {
	case c.do == nothing && c.disk != nil && c.disk.there, c.do == accept:
		p.Equal++
	case c.do == takeIn && c.shown.live:
		p.Differ = append(p.Differ, c.baseline.File)
	case c.do == takeIn:
		p.NewPages++
	case c.do == writeOut && c.disk.there:
		p.Updated++
	case c.do == writeOut:
		p.NewFiles++
	case c.do == removeFile, c.do == deletePage:
		p.Removed++
	}
}
