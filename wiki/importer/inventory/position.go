package inventory

import (
	"errors"
	"fmt"
	"io"

	"github.com/erwik/erwik/internal/lib/geotag"
	"github.com/erwik/erwik/wiki/importer/filetree"
	"github.com/erwik/erwik/wiki/importer/report"
)

// removedPositions is what the report counts.
const removedPositions = "GPS positions, which --keep-gps keeps"

// cleanedFile reads a file without its position.
type cleanedFile struct {
	*io.SectionReader
	io.Closer
}

// OpenAttachment is Open for the bytes that the wiki gets: a photo or video lacks its position. They are the same each
// time, so a repeated import finds them unchanged. The error is a *report.Refusal if a position cannot be removed.
func (inv *Inventory) OpenAttachment(name string) (filetree.File, int64, error) {
	file, size, err := inv.Open(name)
	if err != nil || inv.keepGPS || inv.IsKeptAsItIs(name) {
		return file, size, err
	}
	patch, err := geotag.Find(file, size)
	if errors.Is(err, geotag.ErrStays) {
		err = report.NewRefusal(name, fmt.Errorf("skipped, because %w; to take it as it is, run erwik import with --keep-gps", err))
	}
	if err != nil {
		return nil, 0, errors.Join(err, file.Close())
	}
	if len(patch) == 0 {
		return file, size, nil
	}
	inv.Report.Drop(removedPositions, name, 1)
	return cleanedFile{io.NewSectionReader(patch.Over(file), 0, size), file}, size, nil
}
