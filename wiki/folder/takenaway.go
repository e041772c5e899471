package folder

import (
	"context"
	"time"

	"github.com/erwik/erwik/wiki/merge/similar"
	"github.com/erwik/erwik/wiki/page"
)

// When a page is renamed in the wiki, its file goes away under an open editor, whose next save makes it again. As a new
// page, it would double the text, and publish it if the page has moved into a closed folder.

const (
	// An editor's save is recognised for takenAwayTime, for the last maxTakenAway files, until the node stops.
	takenAwayTime = 7 * 24 * time.Hour
	maxTakenAway  = 50_000
)

// takenAway is the file of a page that the node has removed.
type takenAway struct {
	baseline *baseline
	at       time.Time
}

func (f *Folder) noteTakenAway(c *compared) {
	if c.shown.isPage() {
		f.takenAway.Put(c.shown.git, takenAway{c.baseline, time.Now()}, 1)
	}
}

// recallTakenAway gives the new file of c the baseline of the one that a rename has taken from there, if their texts are
// alike. It is then a late edit. Unless it keeps every line, it may also be a new page from the same template, and
// becomes a second version.
func (f *Folder) recallTakenAway(ctx context.Context, c *compared) error {
	old, found := f.takenAway.Get(c.shown.git)
	if !found || time.Since(old.at) > takenAwayTime {
		return nil
	}
	name, _ := page.NameOfPath(c.shown.git)
	if f.cfg.Pages.RenamedTo(name) == "" || f.showsErased(old.baseline) {
		return nil
	}
	before, err := f.textAt(ctx, old.baseline.Heads)
	if err != nil {
		return err
	}
	text, err := c.disk.text()
	if err != nil {
		return err
	}
	keepsAll := before != "" && similar.Extends(string(text), before)
	if keepsAll || similar.Score(before, string(text)) >= similar.Threshold {
		c.baseline = &baseline{File: c.baseline.File, Heads: old.baseline.Heads, Older: old.baseline.Older, Erased: old.baseline.Erased}
		c.isDoubtful = !keepsAll
	}
	return nil
}
